---
- name: Fence | Gather the facts of the platform
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Fence | Look for the configuration of a cluster
  ansible.builtin.stat:
    path: /etc/cloudvip/config.json
    get_checksum: false
  register: __vip_agent_configured

# It would get another version of its program without a trial.
- name: Fence | Refuse a node of a cloudvip cluster
  ansible.builtin.fail:
    msg: >-
      This node has /etc/cloudvip/config.json: expected a node of a cluster that another program has built. Set cloudvip_fencing and run site.yml
      instead, or leave the node out with --limit. Nothing was touched on it.
  when: __vip_agent_configured.stat.exists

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
