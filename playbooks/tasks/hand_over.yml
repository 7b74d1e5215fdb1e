---
# Take a node out of service, and wait until others serve its groups. Needs `handover_order`: the nodes of its cluster, in the order
# in which they leave service. Registers `handover_planned`, which says how the node returns.
- name: Plan the handover
  cloudvip.ha.handover_plan:
    order: "{{ handover_order }}"
  register: handover_planned

- name: Hand over what the node serves
  when: not ansible_check_mode
  block:
    - name: Move its groups to a node that is up to date
      ansible.builtin.command:
        argv: "{{ handover_command }}"
      changed_when: true
      loop: "{{ handover_planned.steer }}"
      loop_control:
        loop_var: handover_command

    - name: Take the node out of service
      ansible.builtin.command:
        argv: "{{ handover_planned.leave }}"
      changed_when: true

    - name: See whether other nodes serve all groups
      ansible.builtin.import_tasks: handover_round.yml

    - name: Wait until they do
      ansible.builtin.include_tasks:
        file: handover_round.yml
        apply:
          # A round that is skipped leaves no list.
          when: handover_found.awaited | default([]) | length > 0
      loop: "{{ handover_found.rounds[:8] }}"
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
          {{ ansible_failed_result.msg | default('The node could not be taken out of service') }}. {{ inventory_hostname }} may serve again, and was
          not changed. playbooks/status.yml shows where the VIPs are now.
  always:
    - name: Let the cluster place the groups again
      ansible.builtin.command:
        argv: "{{ handover_command }}"
      changed_when: true
      loop: "{{ handover_planned.unpin }}"
      loop_control:
        loop_var: handover_command
