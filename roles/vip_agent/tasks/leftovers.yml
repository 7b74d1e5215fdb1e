---
- name: Leftovers | Work out the node's interfaces without the VIPs that have gone
  cloudvip.ha.agent_plan:
    model: "{{ vip_agent_model }}"
    node: "{{ vip_agent_node }}"
    vnic: "{{ vip_agent_vnic }}"
    private_ips: "{{ vip_agent_private_ips }}"
    released: true
  register: __vip_agent_plan

- name: Leftovers | Give the others back to the network managers
  ansible.builtin.import_tasks: interfaces.yml
