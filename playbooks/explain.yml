---
# Show whether a connection passes now and after a failover, and what stops it: -e explain_from=ADDRESS -e explain_to=ADDRESS:PORT. Changes nothing.
- name: Check the cloud resources
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Read the route tables and security rules, which the nodes cannot see
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Explain a connection
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Skip the nodes that are listed as absent
      ansible.builtin.meta: end_host
      when: inventory_hostname not in cloudvip_present_nodes

    - name: Follow the connection through a copy of the node's network
      cloudvip.ha.cluster_status:
        step: follow_connection
        source: "{{ explain_from | default('') }}"
        target: "{{ explain_to | default('') }}"
        protocol: "{{ explain_protocol | default('') }}"
        interface: "{{ explain_interface | default('') }}"
      register: explain_of_node
      become: true

    - name: Report on all nodes
      run_once: true
      block:
        - name: Add the cloud's routes and security rules
          cloudvip.ha.cluster_status:
            step: join_explanations
            hosts: "{{ ansible_play_hosts }}"
            explained: explain_of_node
          register: explain_report

        - name: Show the connection's way
          ansible.builtin.debug:
            msg: "{{ explain_report.lines }}"

        - name: Fail unless the connection passes now and after a failover
          ansible.builtin.assert:
            that: explain_report.passes
            fail_msg: The report above has the reason.
            quiet: true
