---
- name: Fence | Gather the facts of the platform
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Fence | Install the program with the fence agent alone
  cloudvip.ha.templates:
    record: vip_agent
    program: "{{ __vip_agent_program }}"
    files: "{{ [__vip_agent_runtime_directory, __vip_agent_fence_agent] }}"
  notify:
    - Vip_agent | Create the runtime directory
    - Vip_agent | Reload systemd
    - Vip_agent | Reload cloudvip-vrrp.service

- name: Fence | Reload what has changed
  ansible.builtin.meta: flush_handlers
