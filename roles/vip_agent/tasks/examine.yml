---
# A new IAM policy or dynamic group takes a while to propagate. Wait for it before the cluster starts, or the first claim would fail on every node.
- name: Examine | Check whether this node could take the VIPs over
  cloudvip.ha.agent:
    step: doctor
    cluster: "{{ vip_agent_examine_cluster | bool }}"
    timeout: "{{ vip_agent_prove_timeout }}"
  register: __vip_agent_examined

- name: Examine | Store the failures that cloudvip doctor has found
  ansible.builtin.set_fact:
    vip_agent_failures: "{{ __vip_agent_examined.failures }}"
