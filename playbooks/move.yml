---
# Move a VIP group to another node, where it stays: -e move_group=NAME -e move_to=NODE. Both may be left out; see docs/moves.md.
- name: Move VIP groups
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check the inventory as a whole
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Ask the nodes
      cloudvip.ha.node_status:
      register: move_asked
      become: true

    - name: Move the groups
      run_once: true
      block:
        - name: Plan the move, or refuse one that would do harm
          cloudvip.ha.operation:
            step: plan_move
            nodes: "{{ ansible_play_hosts_all }}"
            answers: move_asked
            group: "{{ move_group | default('') }}"
            target: "{{ move_to | default('') }}"
            force: "{{ move_force | default(false) }}"
          register: move_planned

        # The status relies on what the cloud has answered in the last minutes.
        - name: Try all that a takeover needs on the targets
          ansible.builtin.command:
            argv: [/usr/sbin/cloudvip, doctor, --json]
          register: move_examined
          changed_when: false
          failed_when: move_examined.stdout | default('') | length == 0
          check_mode: false
          delegate_to: "{{ move_node }}"
          become: true
          loop: "{{ move_planned.targets }}"
          loop_control:
            loop_var: move_node

        - name: Refuse a target that would not take over
          ansible.builtin.fail:
            msg: "{{ move_answer.move_node }} would not take over. Nothing was moved.\n{{ move_failures | cloudvip.ha.doctor_report }}"
          vars:
            move_failures: "{{ move_answer.stdout | from_json | selectattr('level', 'eq', 'failure') | list }}"
          loop: "{{ move_examined.results | default([]) }}"
          loop_control:
            loop_var: move_answer
            label: "{{ move_answer.move_node }}"
          when: move_failures | length > 0

        - name: Say what moves
          ansible.builtin.debug:
            msg: "{{ move_planned.summary }}"

        - name: Move one group after the other
          ansible.builtin.include_tasks: tasks/move_group.yml
          loop: "{{ move_planned.moves }}"
          loop_control:
            loop_var: move_one
          when: not ansible_check_mode

    - name: Say where the VIPs are, and whether the cluster would fail over again
      ansible.builtin.import_tasks: tasks/verdict.yml
