---
# Take a node out of service, or return it: -e maintenance_node=NAME -e maintenance_state=on|off, optionally with -e maintenance_reason=TEXT.
- name: Check the cloud resources
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Skip the other clusters
      ansible.builtin.meta: end_host
      when: maintenance_node | default('') | trim not in cloudvip_nodes

    - name: Read the security rules, which the nodes cannot see, and check the other cloud resources
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Change the maintenance state of a node
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Validate the maintenance variables
      cloudvip.ha.maintenance_plan:
        step: read_maintenance
        nodes: "{{ ansible_play_hosts_all }}"
      register: maintenance_request
      run_once: true

    - name: Skip the other clusters
      ansible.builtin.meta: end_host
      when: maintenance_request.node not in cloudvip_nodes

    - name: Lock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: taken
        lock_despite_dead_nodes: true

    - name: Switch the node's maintenance on or off
      block:
        - name: Read the nodes' status
          cloudvip.ha.cluster_status:
            step: read
          register: maintenance_status
          become: true

        - name: Refuse a node that the cluster cannot spare, or whose agent is too old
          cloudvip.ha.maintenance_plan:
            step: plan_maintenance
            nodes: "{{ cloudvip_nodes | intersect(ansible_play_hosts) }}"
            answers: maintenance_status
            is_on: "{{ maintenance_request.is_on }}"
          when: inventory_hostname == maintenance_request.node

        # This task also runs in check mode, because the command then includes --check and changes nothing.
        - name: Run cloudvip maintenance
          ansible.builtin.command:
            argv: "{{ maintenance_request.command }}"
            expand_argument_vars: false
          register: maintenance_done
          changed_when: "not maintenance_done.stdout | default('') is search('Nothing was changed[.]$') and maintenance_done.rc != 4"
          check_mode: false
          become: true
          when: inventory_hostname == maintenance_request.node
      always:
        - name: Unlock the cluster
          ansible.builtin.import_tasks: tasks/lock.yml
          vars:
            lock_state: released

    - name: Show the output of cloudvip maintenance
      ansible.builtin.debug:
        msg: "{{ maintenance_done.stdout }}"
      when: inventory_hostname == maintenance_request.node

    - name: Report the VIPs' holders and the failover readiness
      ansible.builtin.import_tasks: tasks/verdict.yml
