---
- name: Plan | Gather the facts of the platform
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Plan | Work out the node's configuration
  cloudvip.ha.agent_plan:
    model: "{{ vip_agent_model }}"
    node: "{{ vip_agent_node }}"
    vnic: "{{ vip_agent_vnic }}"
    private_ips: "{{ vip_agent_private_ips }}"
  register: __vip_agent_plan

- name: Plan | Compare the node with what the role declares
  cloudvip.ha.drift:
    role: vip_agent
    program: "{{ __vip_agent_program }}"
    files: >-
      {{ __vip_agent_entry_points + __vip_agent_system_files + __vip_agent_plan.cloud_files + __vip_agent_config_files
         + __vip_agent_fencing_files + __vip_agent_notify_files + __vip_agent_service_files + __vip_agent_network_files }}
    users: "{{ __vip_agent_users }}"
    units: "{{ __vip_agent_units + __vip_agent_optional_units | selectattr('runs') | map(attribute='name') | list }}"
    stopped_units: "{{ __vip_agent_optional_units | rejectattr('runs') | map(attribute='name') | list }}"
  register: __vip_agent_drift

- name: Plan | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __vip_agent_present_nodes is not subset(ansible_play_hosts)
