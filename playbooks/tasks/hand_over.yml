---
# Take a node out of service, and wait until other nodes serve its VIP groups. The inputs are `handover_order` (the cluster's nodes, in the order in
# which they leave service) and `handover_reason` (the maintenance reason). Registers `handover_planned`, which has the commands that return the node
# to service.
- name: Plan the commands that take the node out of service and return it
  cloudvip.ha.call:
    function: plan_handover
    order: "{{ handover_order }}"
    reason: "{{ handover_reason }}"
  register: handover_planned

- name: Hand over the node's VIP groups and services to other nodes
  when: not ansible_check_mode
  block:
    # Only needed if the node's agent is too old to have `cloudvip maintenance`, which moves the groups itself.
    - name: Move the node's VIP groups to other nodes
      ansible.builtin.command:
        argv: "{{ handover_planned.move }}"
      register: handover_moved
      changed_when: handover_moved.rc != 4
      # Exit status 3 means that the move is still in progress, and 4 that it was refused.
      failed_when: handover_moved.rc not in [0, 3, 4]
      when: handover_planned.move | length > 0

    # The refusal may be due to a problem of this node, or to a constraint that applies only while this node is in service.
    - name: Continue after a refused move only if another node could take over
      when: handover_moved.rc | default(0) == 4
      block:
        - name: Read the other nodes' status
          cloudvip.ha.call:
            function: read_node_status
            wait: 1
          register: handover_obstacles
          delegate_to: "{{ handover_node }}"
          loop: "{{ handover_planned.nodes | difference([inventory_hostname]) }}"
          loop_control:
            loop_var: handover_node

        - name: Fail if no other node could take over
          ansible.builtin.fail:
            msg: "{{ handover_moved.stderr }}"
          when: handover_obstacles.results | rejectattr('obstacle') | list | length == 0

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
