---
- name: Read each node's status and takeover readiness
  cloudvip.ha.cluster_status:
    step: read
    cluster: "{{ cloudvip_cluster }}"
    nodes: "{{ cloudvip_nodes }}"
    present: "{{ cloudvip_present_nodes }}"
    fresh: "{{ verdict_strict | default(false) or verdict_fresh | default(false) }}"
    known: "{{ verdict_known | default({}) if not verdict_began else {} }}"
    # Skip the query in check mode, unless the check is strict: the run has not applied its changes, so the status would be misleading.
    ask: "{{ inventory_hostname in cloudvip_present_nodes and (verdict_strict | default(false) or not ansible_check_mode) }}"
  register: __verdict_status
  become: true

- name: Evaluate each cluster from its nodes' statuses
  cloudvip.ha.cluster_status:
    step: judge
    hosts: "{{ ansible_play_hosts }}"
    answers: __verdict_status
    cloud: __verdict_cloud
    expected: "{{ verdict_expected | default([]) }}"
    strict: "{{ verdict_strict | default(false) }}"
    timeout: "{{ verdict_timeout | default(vip_agent_verify_timeout | default(120)) }}"
    began: "{{ verdict_began }}"
  register: __verdict_found
  run_once: true

# The loop also reaches absent nodes, which are no longer in the play.
- name: Store each cluster's status as a fact of its nodes
  ansible.builtin.set_fact:
    cloudvip_status: "{{ verdict_entry.0.fact }}"
  delegate_to: "{{ verdict_entry.1 }}"
  delegate_facts: true
  loop: "{{ __verdict_found.statuses | default([]) | subelements('nodes') }}"
  loop_control:
    loop_var: verdict_entry
    label: "{{ verdict_entry.1 }}"
  run_once: true

- name: Show the status report
  ansible.builtin.debug:
    msg: "{{ __verdict_found.report }}"
  when: __verdict_found.report | length > 0
  run_once: true

- name: End the play for the clusters that have passed
  ansible.builtin.meta: end_host
  when: inventory_hostname in __verdict_found.passed

- name: Fail for each unhealthy cluster
  ansible.builtin.fail:
    msg: "{{ __verdict_found.failures[inventory_hostname] }}"
  when: inventory_hostname in __verdict_found.failures and verdict_fails | default(true) | bool
