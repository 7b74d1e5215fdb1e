---
# Take a node out of service, and wait until others serve its groups. Needs `handover_order`: the nodes of its cluster, in the order
# in which they leave service, and `handover_reason` for its maintenance. Registers `handover_planned`, which says how the node returns.
- name: Plan the handover
  cloudvip.ha.call:
    function: plan_handover
    order: "{{ handover_order }}"
    reason: "{{ handover_reason }}"
  register: handover_planned

- name: Hand over what the node serves
  when: not ansible_check_mode
  block:
    # Only for a node whose program is older than `cloudvip maintenance`.
    - name: Move its groups away
      ansible.builtin.command:
        argv: "{{ handover_planned.move }}"
      register: handover_moved
      changed_when: handover_moved.rc != 4
      # 3: the move goes on; 4: it was refused
      failed_when: handover_moved.rc not in [0, 3, 4]
      when: handover_planned.move | length > 0

    # The cause may be this node's own, or a constraint that only counts while the node is in service.
    - name: Go on after a refused move only if another node would take over
      when: handover_moved.rc | default(0) == 4
      block:
        - name: Ask the other nodes
          cloudvip.ha.call:
            function: read_node_status
            wait: 1
          register: handover_obstacles
          delegate_to: "{{ handover_node }}"
          loop: "{{ handover_planned.nodes | difference([inventory_hostname]) }}"
          loop_control:
            loop_var: handover_node

        - name: Fail if none would
          ansible.builtin.fail:
            msg: "{{ handover_moved.stderr }}"
          when: handover_obstacles.results | rejectattr('obstacle') | list | length == 0

    - name: Take the node out of service
      ansible.builtin.command:
        argv: "{{ handover_planned.leave }}"
      changed_when: true

    - name: See whether other nodes serve all groups
      ansible.builtin.import_tasks: handover_round.yml
      when: handover_planned.awaits

    - name: Wait until they do
      ansible.builtin.include_tasks:
        file: handover_round.yml
        apply:
          # A round that is skipped leaves no list.
          when: handover_found.awaited | default([]) | length > 0
      loop: "{{ (handover_found.rounds | default([]))[:8] }}"
      loop_control:
        loop_var: handover_round

    # A task of its own, because skipping all these rounds would take longer than most handovers.
    - name: Wait for slow services
      ansible.builtin.include_tasks:
        file: handover_round.yml
        apply:
          when: handover_found.awaited | default([]) | length > 0
      loop: "{{ (handover_found.rounds | default([]))[8:] }}"
      loop_control:
        loop_var: handover_round
  rescue:
    - name: Put it back into service
      ansible.builtin.command:
        argv: "{{ handover_planned.resume }}"
      changed_when: true

    - name: Say that the node may serve again
      ansible.builtin.fail:
        msg: >-
          {{ handover_cause | trim('.') }}. {{ inventory_hostname }} may serve again, and was not changed.
          playbooks/status.yml shows where the VIPs are now.
      vars:
        handover_cause: >-
          {{ ansible_failed_result.stderr | default('') or ansible_failed_result.msg | default('The node could not be taken out of service') }}
