---
- name: Platform | Load the platform's names, the most specific file last
  ansible.builtin.include_vars:
    file: "{{ __pacemaker_platform }}"
  loop: "{{ __pacemaker_platforms | select('exists') }}"
  loop_control:
    loop_var: __pacemaker_platform
  vars:
    __pacemaker_platforms:
      - "{{ role_path }}/vars/{{ ansible_facts['os_family'] }}.yml"
      - "{{ role_path }}/vars/{{ ansible_facts['os_family'] }}_{{ ansible_facts['distribution_major_version'] }}.yml"
      - "{{ role_path }}/vars/{{ ansible_facts['distribution'] }}.yml"
      - "{{ role_path }}/vars/{{ ansible_facts['distribution'] }}_{{ ansible_facts['distribution_major_version'] }}.yml"
