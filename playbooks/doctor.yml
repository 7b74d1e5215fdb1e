---
# Check whether every node could take over the VIPs, and report the remedy for each problem. Changes nothing.
- name: Gather the nodes' network interfaces
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Gather the nodes' interfaces
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: preflight
        rolespec_validate: false
      vars:
        node_applies_settings: false

- name: Check that every node could take over the VIPs
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Run cloudvip doctor on the nodes
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: examine
      vars:
        vip_agent_prove_timeout: 0
        vip_agent_examine_cluster: true

    - name: Report the problems that would prevent a takeover
      ansible.builtin.include_tasks: tasks/report_failures.yml
      # In some clouds, a standby cannot detect its own missing permissions, so the controller always has to check them.
      when: >-
        __cloudvip_cloud.standby_is_blind
        or cloudvip_nodes | select('in', ansible_play_hosts) | map('extract', hostvars, 'vip_agent_failures') | flatten | length > 0

- name: Check the cloud resources
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check the cloud resources and permissions that the VIPs and a failover need
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Report the status of each cluster
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Show each cluster's status, and fail for any problem
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_strict: true
        verdict_timeout: 0
        verdict_expected: "{{ ansible_play_hosts_all }}"
