---
# Take a node out of service, and wait until other nodes serve its VIP groups. The inputs are `handover_order` (the cluster's nodes, in the order in
# which they leave service) and `handover_reason` (the maintenance reason). Registers `handover_planned`, which has the commands that return the node
# to service.
- name: Plan the commands that take the node out of service and return it
  cloudvip.ha.handover:
    step: plan_handover
    order: "{{ handover_order }}"
    reason: "{{ handover_reason }}"
  register: handover_planned

- name: Hand over the node's VIP groups and services to other nodes
  when: not ansible_check_mode
  block:
    - name: Take the node out of service
      ansible.builtin.command:
        argv: "{{ handover_planned.leave }}"
      changed_when: true

    - name: Check whether other nodes serve all VIP groups
      ansible.builtin.import_tasks: handover_round.yml
      when: handover_planned.awaits

    - name: Poll until other nodes serve all VIP groups
      ansible.builtin.include_tasks:
        file: handover_round.yml
        apply:
          # A skipped round overwrites `handover_found` with a result that has no `awaited`, hence the default.
          when: handover_found.awaited | default([]) | length > 0
      loop: "{{ (handover_found.rounds | default([]))[:8] }}"
      loop_control:
        loop_var: handover_round

    # The later polling rounds are a separate task, because skipping them one by one would take longer than most handovers.
    - name: Keep polling while slow services stop and start
      ansible.builtin.include_tasks:
        file: handover_round.yml
        apply:
          when: handover_found.awaited | default([]) | length > 0
      loop: "{{ (handover_found.rounds | default([]))[8:] }}"
      loop_control:
        loop_var: handover_round
  rescue:
    - name: Return the node to service after the failed handover
      ansible.builtin.command:
        argv: "{{ handover_planned.resume }}"
      changed_when: true

    - name: Fail with the cause of the failed handover
      ansible.builtin.fail:
        msg: >-
          {{ handover_cause | trim('.') }}. {{ inventory_hostname }} may serve again, and was not changed.
          playbooks/status.yml shows where the VIPs are now.
      vars:
        handover_cause: >-
          {{ ansible_failed_result.stderr | default('') or ansible_failed_result.msg | default('The node could not be taken out of service') }}
