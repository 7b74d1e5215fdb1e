---
- name: Ask each node whether it would take over
  cloudvip.ha.call:
    function: read_node_status
    cluster: "{{ cloudvip_cluster }}"
    nodes: "{{ cloudvip_nodes }}"
    present: "{{ cloudvip_present_nodes }}"
    # In check mode, a run has not made the changes that it would be judged by.
    ask: "{{ inventory_hostname in cloudvip_present_nodes and (verdict_strict | default(false) or not ansible_check_mode) }}"
  register: verdict_status
  become: true

- name: Compare the answers
  cloudvip.ha.call:
    function: judge_clusters
    hosts: "{{ ansible_play_hosts }}"
    answers: verdict_status
    cloud: verdict_cloud
    expected: "{{ verdict_expected | default([]) }}"
    strict: "{{ verdict_strict | default(false) }}"
    timeout: "{{ verdict_timeout | default(vip_agent_verify_timeout | default(120)) }}"
    began: "{{ verdict_began }}"
  register: verdict_found
  run_once: true

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ verdict_found.report }}"
  when: verdict_found.report | length > 0
  run_once: true

- name: End the play for the clusters that have passed
  ansible.builtin.meta: end_host
  when: inventory_hostname in verdict_found.passed

- name: Fail for a cluster that is not well
  ansible.builtin.fail:
    msg: "{{ verdict_found.failures[inventory_hostname] }}"
  when: inventory_hostname in verdict_found.failures
