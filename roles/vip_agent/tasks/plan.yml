---
- name: Plan | Check the node for drift from the role's declared state
  cloudvip.ha.role_plan:
    role: vip_agent
    model: "{{ vip_agent_model }}"
  register: __vip_agent_plan

- name: Plan | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __vip_agent_present_nodes is not subset(ansible_play_hosts)
