---
- name: Read the state of the VIP groups and services on all nodes
  cloudvip.ha.handover_info:
    has_cib: "{{ handover_planned.has_cib }}"
  register: handover_polls
  # The next task reports unreachable nodes. If it fails, hand_over.yml returns the leaving node to service.
  failed_when: false
  ignore_unreachable: true
  delegate_to: "{{ handover_node }}"
  loop: "{{ handover_planned.nodes }}"
  loop_control:
    loop_var: handover_node

- name: Check the handover's progress, and pause or time out if it is incomplete
  cloudvip.ha.handover:
    step: await_handover
    before: "{{ handover_planned.groups }}"
    seen: "{{ handover_polls.results }}"
    clock: "{{ handover_found.clock | default({}) }}"
  register: handover_found
