---
# Build or extend every cluster of the inventory. A second run changes nothing, and no run moves a VIP.
# If a cluster fails, the others go on. Only mistakes in the inventory stop all of them.
# The first play checks the inputs of all roles, so those on the nodes need not do it again (`rolespec_validate`).

- name: Validate the inventory and learn the nodes' interfaces
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  gather_facts: false
  tasks:
    - name: Check the input
      ansible.builtin.import_tasks: tasks/input.yml

    - name: Look for the programs of hooks
      ansible.builtin.import_tasks: tasks/hooks.yml

    - name: Build the model
      ansible.builtin.import_tasks: tasks/model.yml

    - name: Compare it with the nodes
      ansible.builtin.import_tasks: tasks/changes.yml

- name: Create what the cloud lacks
  hosts: cloudvip
  gather_facts: false
  tasks:
    - name: Reserve the addresses in the cloud
      ansible.builtin.import_tasks: tasks/cloud.yml

- name: Prepare the nodes
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    # First, because such a node is about to get the program and the open ports with which it could claim VIPs.
    - name: Stop the old cluster on nodes that were removed and come back
      ansible.builtin.import_role:
        name: cloudvip.ha.pacemaker
        tasks_from: rejoin
        rolespec_validate: false

    - name: Set up what the other roles need
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        rolespec_validate: false

    - name: Let the nodes reach each other
      ansible.builtin.import_role:
        name: cloudvip.ha.firewall
        rolespec_validate: false

- name: Install the program that moves VIPs
  hosts: cloudvip
  gather_facts: false
  # Run the handlers even if a later task fails: the next run would find the files unchanged and notify no handler.
  force_handlers: true
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Remove routes, SNAT and isolation if the inventory has none any more
      ansible.builtin.import_tasks: tasks/no_routing.yml

    - name: Install and configure it
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        rolespec_validate: false

    - name: Set up routes, SNAT, isolation and the sharing of connections
      ansible.builtin.include_role:
        name: cloudvip.ha.router
        rolespec_validate: false
      when: cloudvip_model.routing is defined

# If a takeover could not work, the first claim would fail on every node. So look before the cluster starts.
- name: Prove that a takeover would work
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Examine the nodes
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: examine
        rolespec_validate: false

    - name: Skip clusters in which nothing is wrong
      ansible.builtin.meta: end_host
      when: cloudvip_nodes | intersect(ansible_play_hosts) | map('extract', hostvars, 'vip_agent_failures') | flatten | length == 0

    - name: Report what is wrong
      ansible.builtin.include_tasks: tasks/report.yml

- name: Form the clusters and give them their VIPs
  hosts: cloudvip
  gather_facts: false
  force_handlers: true
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Claim the VIPs that a node serves already
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: adopt
        rolespec_validate: false

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    # Each role first stops the other engine. No VIP moves.
    - name: Let the engine of the inventory serve the VIPs
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ cloudvip_model.engine }}
        rolespec_validate: false

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Close the ports that only the stopped engine needed
      ansible.builtin.import_role:
        name: cloudvip.ha.firewall
        tasks_from: close
        rolespec_validate: false

- name: Verify that the cloud, the interfaces and the clusters agree
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Verify
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: verify
        rolespec_validate: false

- name: Update public IPs and routes, and delete absent VIPs
  hosts: cloudvip
  gather_facts: false
  tasks:
    - name: Use only the first node of each cluster
      ansible.builtin.import_tasks: tasks/first_nodes.yml

    - name: Update the cloud's objects
      ansible.builtin.import_tasks: tasks/references.yml

# For operators: nothing that moves a VIP waits for it.
- name: Install Oracle's CLI where the inventory asks for it
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Skip nodes without cloudvip_oci_cli
      ansible.builtin.meta: end_host
      when: not cloudvip_oci_cli | default(false) | bool

    - name: Install the CLI
      ansible.builtin.include_role:
        name: cloudvip.ha.oci_cli

- name: Say where the VIPs are, and whether they would fail over
  hosts: cloudvip
  gather_facts: false
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Give the verdict
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_expected: "{{ ansible_play_hosts_all }}"
