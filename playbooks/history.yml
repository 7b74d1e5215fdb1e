---
# Show which VIP groups have moved, when and why. Changes nothing.
- name: Show what has moved, when and why
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the inventory as a whole
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Ask the node
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, history, --json]
      register: history_of_node
      changed_when: false
      check_mode: false
      # The table comes first. The last task fails for the nodes that did not answer.
      failed_when: false
      ignore_unreachable: true

    - name: Merge the answers
      cloudvip.ha.call:
        function: merge_histories
        nodes: "{{ ansible_play_hosts_all }}"
        results: history_of_node
      register: history_report
      run_once: true

    - name: Show the answers
      ansible.builtin.debug:
        msg: "{{ history_report.lines }}"
      run_once: true

    - name: Fail for the nodes that did not answer
      ansible.builtin.assert:
        that: history_of_node.rc | default(1) == 0
        fail_msg: This node did not say what has moved. The table above has the reason.
        quiet: true
