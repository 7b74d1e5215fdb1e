---
- name: Ask each node whether it would take over
  cloudvip.ha.node_status:
    cluster: "{{ cloudvip_cluster }}"
    nodes: "{{ cloudvip_nodes }}"
    present: "{{ cloudvip_present_nodes }}"
  register: verdict_asked
  become: true

- name: Compare the answers
  cloudvip.ha.verdict:
    hosts: "{{ ansible_play_hosts }}"
    answers: verdict_asked
    expected: "{{ verdict_expected | default([]) }}"
    strict: "{{ verdict_strict | default(false) }}"
    timeout: "{{ verdict_timeout | default(vip_agent_verify_timeout | default(120)) }}"
    began: "{{ verdict_began }}"
  register: verdict_found
  run_once: true
