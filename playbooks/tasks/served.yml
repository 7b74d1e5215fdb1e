---
# The groups may be on any of the other nodes, so this file includes itself until one has each.
- name: Ask all nodes what they serve
  cloudvip.ha.handover_info:
  register: update_seen
  # The next task names a node that does not answer, and this node then returns to service.
  failed_when: false
  ignore_unreachable: true
  delegate_to: "{{ update_asked }}"
  loop: "{{ update_order }}"
  loop_control:
    loop_var: update_asked

- name: Wait as long as the cluster gives its services
  cloudvip.ha.handover_wait:
    before: "{{ (update_status.stdout | from_json).groups }}"
    seen: "{{ dict(update_order | zip(update_seen.results)) }}"
    clock: "{{ update_handover.clock | default({}) }}"
  register: update_handover

- name: Ask again
  ansible.builtin.include_tasks: served.yml
  when: update_handover.awaited | length > 0
