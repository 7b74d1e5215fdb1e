---
# Tell whether every node could take the VIPs over, and what to do if not. Changes nothing.
- name: Learn the nodes' interfaces
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check the inventory as a whole
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Check the input
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: preflight

- name: Prove that a takeover would work
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Examine the nodes
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: examine
      vars:
        vip_agent_prove_timeout: 0
        vip_agent_examine_cluster: true

    - name: Report what is wrong
      ansible.builtin.include_tasks: tasks/report_failures.yml
      # In some clouds, only the controller can see what a standby lacks.
      when: >-
        __cloudvip_cloud.standby_is_blind
        or cloudvip_nodes | select('in', ansible_play_hosts) | map('extract', hostvars, 'vip_agent_failures') | flatten | length > 0

- name: Ask the cloud
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Look for all that clients and a failover need
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Compare the answers of the nodes
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Say whether all is well
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_strict: true
        verdict_timeout: 0
        verdict_expected: "{{ ansible_play_hosts_all }}"
