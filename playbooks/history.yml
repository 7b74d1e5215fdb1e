---
# Show which VIP groups have moved, when and why. Changes nothing.
- name: Show the history of VIP moves
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Read the node's history of VIP moves
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, history, --json]
      register: history_of_node
      changed_when: false
      check_mode: false
      # Do not fail yet, so that the other nodes' history is shown. The last task fails for the nodes that did not respond.
      failed_when: false
      ignore_unreachable: true

    - name: Merge the nodes' histories
      cloudvip.ha.cluster_status:
        step: merge_histories
        nodes: "{{ ansible_play_hosts_all }}"
        results: history_of_node
      register: history_report
      run_once: true

    - name: Show the merged history
      ansible.builtin.debug:
        msg: "{{ history_report.lines }}"
      run_once: true

    - name: Fail for the nodes whose history could not be read
      ansible.builtin.assert:
        that: history_of_node.rc | default(1) == 0
        fail_msg: The history of this node could not be read. The table above has the reason.
        quiet: true
