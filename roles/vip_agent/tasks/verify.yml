---
- name: Verify | Wait until the cloud and this node's interfaces agree on where each VIP is
  cloudvip.ha.agent:
    step: verify
    model: "{{ vip_agent_model }}"
    node: "{{ vip_agent_node }}"
    fact: "{{ vip_agent_vnic }}"
    timeout: "{{ vip_agent_verify_timeout }}"
  register: __vip_agent_status

# Removed VIPs needed their interfaces until the cluster had released them, so the cleanup comes only now.
- name: Verify | Remove the configuration of removed services, and of interfaces that no VIP needs
  ansible.builtin.include_tasks: leftovers.yml
  when: __vip_agent_status.has_leftovers

- name: Verify | Compare the status of all nodes, and fail if a VIP group has several holders
  cloudvip.ha.agent:
    step: compare_holders
    model: "{{ vip_agent_model }}"
    registered: __vip_agent_status

- name: Verify | Test new service checks, and enable them
  ansible.builtin.include_tasks: service_checks.yml
  when:
    - vip_agent_model.services | default([]) | selectattr('check', 'defined') | list | length > 0
    - __vip_agent_reviewed.pending | default(true)
