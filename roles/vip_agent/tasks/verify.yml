---
- name: Verify | Wait until every VIP is on one node
  cloudvip.ha.call:
    function: verify_node
    model: "{{ vip_agent_model }}"
    node: "{{ vip_agent_node }}"
    vnic: "{{ vip_agent_vnic }}"
    timeout: "{{ vip_agent_verify_timeout }}"
  register: __vip_agent_status

# Removed VIPs needed them until the cluster released these.
- name: Verify | Remove the configuration of interfaces that no VIP needs
  ansible.builtin.include_tasks: leftovers.yml
  when: __vip_agent_status.has_leftovers

- name: Verify | Compare the answers of all nodes
  cloudvip.ha.call:
    function: compare_statuses
    model: "{{ vip_agent_model }}"
    registered: __vip_agent_status

- name: Verify | Prove new checks of services, and put them into force
  ansible.builtin.include_tasks: service_checks.yml
  when:
    - vip_agent_model.services | default([]) | selectattr('check', 'defined') | list | length > 0
    - __vip_agent_reviewed.pending | default(true)
