---
# Move a VIP group to another node, where it stays: -e move_group=NAME -e move_to=NODE. Both variables are optional; see docs/moves.md.
- name: Check the cloud resources
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Read the security rules, which the nodes cannot see, and check the other cloud resources
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Move VIP groups
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Lock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: taken
        lock_despite_dead_nodes: true
      any_errors_fatal: true

    - name: Read the nodes' status
      cloudvip.ha.cluster_status:
        step: read
        fresh: true
      register: move_status
      become: true

    - name: Plan and perform the moves
      run_once: true
      block:
        - name: Plan the move, and refuse an unsafe one
          cloudvip.ha.move_plan:
            nodes: "{{ ansible_play_hosts_all }}"
            answers: move_status
            group: "{{ move_group | default('') }}"
            target: "{{ move_to | default('') }}"
            force: "{{ move_force | default(false) }}"
          register: move_planned

        - name: Show the planned moves
          ansible.builtin.debug:
            msg: "{{ move_planned.summary }}"

        - name: Move the VIP groups one at a time
          ansible.builtin.include_tasks: tasks/move_group.yml
          loop: "{{ move_planned.moves }}"
          loop_control:
            loop_var: move_step
          when: not ansible_check_mode

    - name: Unlock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: released

    - name: Report the VIPs' holders and the failover readiness
      ansible.builtin.import_tasks: tasks/verdict.yml
