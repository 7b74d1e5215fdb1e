---
- name: Ask all nodes what they serve
  cloudvip.ha.handover_info:
    has_cib: "{{ handover_planned.has_cib }}"
  register: handover_polls
  # The next task names a node that does not answer, and this node then returns to service.
  failed_when: false
  ignore_unreachable: true
  delegate_to: "{{ handover_node }}"
  loop: "{{ handover_planned.nodes }}"
  loop_control:
    loop_var: handover_node

- name: Wait as long as the cluster gives its services
  cloudvip.ha.call:
    function: await_handover
    before: "{{ handover_planned.groups }}"
    seen: "{{ handover_polls.results }}"
    clock: "{{ handover_found.clock | default({}) }}"
  register: handover_found
