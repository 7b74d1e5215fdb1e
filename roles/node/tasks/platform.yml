---
- name: Platform | Learn the distribution
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Platform | Load the platform's names, the most specific file last
  ansible.builtin.include_vars:
    file: "{{ __node_platform }}"
  loop: "{{ __node_platforms | select('exists') }}"
  loop_control:
    loop_var: __node_platform
  vars:
    __node_platforms:
      - "{{ role_path }}/vars/{{ ansible_facts['os_family'] }}.yml"
      - "{{ role_path }}/vars/{{ ansible_facts['os_family'] }}_{{ ansible_facts['distribution_major_version'] }}.yml"
      - "{{ role_path }}/vars/{{ ansible_facts['distribution'] }}.yml"
      - "{{ role_path }}/vars/{{ ansible_facts['distribution'] }}_{{ ansible_facts['distribution_major_version'] }}.yml"
