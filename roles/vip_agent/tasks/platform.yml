---
- name: Platform | Learn the distribution
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Platform | Load the platform's settings, the most specific file last
  ansible.builtin.include_vars:
    file: "{{ __vip_agent_platform }}"
  loop: "{{ __vip_agent_platforms | select('exists') }}"
  loop_control:
    loop_var: __vip_agent_platform
