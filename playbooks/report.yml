---
# Write one file to attach to a bug report, without secrets. Changes nothing on the nodes or in the cloud.
# No error ends the run: the file names each part that is missing, with the reason.
- name: Collect the state of the nodes and the cloud
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    # Connect in a separate task, because no_log makes the SSH plugin hide why a connection has failed.
    - name: Connect to the node
      cloudvip.ha.bug_report:
        step: connect
      register: report_connection
      become: true
      ignore_errors: true

    # With -vvv, Ansible would print the node's health checks and the cluster's model, which may contain secrets.
    - name: Collect the report's data with no_log
      no_log: true
      block:
        - name: Read the node's state, configuration and journal
          cloudvip.ha.bug_report:
            step: collect
          register: report_node
          become: true
          ignore_errors: true
          when: report_connection.is_reachable | default(false)

        - name: Check the inventory, and build the cluster's model
          cloudvip.ha.bug_report:
            step: review
          register: report_review
          ignore_errors: true
          # Override the connection variables: they may be in a locked vault, and Ansible evaluates them even for a task that never connects.
          vars: &without_connection
            ansible_connection: local
            ansible_become: false
            ansible_password: ""
            ansible_ssh_pass: ""
            ansible_ssh_password: ""
            ansible_become_pass: ""
            ansible_become_password: ""

        - name: Examine the cloud
          when: report_review.model is defined
          block:
            - name: Compare the model with the cloud
              ansible.builtin.include_role:
                name: cloudvip.ha.{{ report_review.role }}
                tasks_from: examine
                rolespec_validate: false
              vars:
                cloudvip_model: "{{ report_review.model }}"
          rescue:
            - name: Store the cloud's error for the report
              ansible.builtin.set_fact:
                report_cloud_error: "{{ ansible_failed_result.msg }}"

    - name: Write the bug report file
      cloudvip.ha.bug_report:
        step: write
        path: "{{ report_file | default('cloudvip-report.txt') }}"
        keep_addresses: "{{ report_keep_addresses | default(false) }}"
      register: report_written
      run_once: true
      vars: *without_connection

    - name: Show the path of the bug report
      ansible.builtin.debug:
        msg: "{{ report_written.summary }}"
      run_once: true
      vars: *without_connection
