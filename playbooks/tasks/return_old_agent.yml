---
# Return a node to service if its agent is too old to have `cloudvip maintenance off`.
- name: Run cloudvip doctor before the node's engine starts
  ansible.builtin.include_role:
    name: cloudvip.ha.vip_agent
    tasks_from: examine
  vars:
    vip_agent_prove_timeout: 60

- name: Fail if a takeover would not work
  ansible.builtin.fail:
    msg: "{{ vip_agent_failures | cloudvip.ha.doctor_report }}"
  when: vip_agent_failures | length > 0

- name: Enable and start the engine
  ansible.builtin.command:
    argv: "{{ update_command }}"
  changed_when: true
  loop: "{{ handover_planned.start }}"
  loop_control:
    loop_var: update_command

- name: Wait until the node has joined the cluster
  ansible.builtin.command:
    argv: "{{ handover_planned.joined }}"
  register: update_joined
  changed_when: false
  until: update_joined.rc == 0
  retries: 60
  delay: 2
  when: handover_planned.joined | length > 0
