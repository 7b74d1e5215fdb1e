---
- name: Fence | Gather facts about the distribution
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Fence | Check whether the node belongs to a cloudvip cluster
  ansible.builtin.stat:
    path: /etc/cloudvip/config.json
    get_checksum: false
  register: __vip_agent_configured

# On a node of a cloudvip cluster, this entry point would replace the agent without testing the new version first.
- name: Fence | Refuse a node of a cloudvip cluster
  ansible.builtin.fail:
    msg: >-
      This node has /etc/cloudvip/config.json: expected a node of a cluster that another program has built. Set cloudvip_fencing and run site.yml
      instead, or leave the node out with --limit. Nothing was touched on it.
  when: __vip_agent_configured.stat.exists

- name: Fence | Install the agent's archive with fence_cloudvip as its only entry point
  cloudvip.ha.templates:
    record: vip_agent
    program: "{{ __vip_agent_program }}"
    files: "{{ [__vip_agent_runtime_directory, __vip_agent_fence_agent] }}"
  notify:
    - Vip_agent | Create the runtime directory
    - Vip_agent | Reload systemd
    - Vip_agent | Reload cloudvip-vrrp.service

- name: Fence | Reload systemd and the agent's services if their files have changed
  ansible.builtin.meta: flush_handlers
