---
# Build or extend every cluster of the inventory. A second run changes nothing, and no run moves a VIP.
# If a cluster fails, the others go on. Only mistakes in the inventory stop all of them.
# The nodes of a cluster take each step together, so every play names its strategy, whatever ansible.cfg says.
# The first play checks the inputs of all roles, so those on the nodes need not do it again (`rolespec_validate`).

- name: Validate the inventory and learn the nodes' interfaces
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check the input
      ansible.builtin.import_tasks: tasks/input.yml

    - name: In a run of vips.yml, refuse changes that are not about VIPs
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: only_vips
        rolespec_validate: false
      when: site_only_vips | default(false)

    - name: Lock the cluster, and run the preflight checks
      ansible.builtin.import_tasks: tasks/preflight.yml

    - name: Skip clusters without PODs
      ansible.builtin.meta: end_host
      when: cloudvip_pods | default([]) is falsy and cloudvip_generated_pods | default([]) is falsy

    # Last, because it changes the cloud. Until here, the model predicts these interfaces.
    - name: Give new PODs their interfaces
      ansible.builtin.include_tasks: tasks/pods.yml

- name: Create what the cloud lacks
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Use only the first node of each cluster
      ansible.builtin.import_tasks: tasks/first_node_only.yml

    - name: Skip clusters in a plain network
      ansible.builtin.meta: end_host
      when: not __cloudvip_cloud.role

    # The role first checks the cloud. If something else uses an address, it refuses the cluster before it creates anything.
    - name: Reserve the addresses and permit the nodes to move them
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        rolespec_validate: false

    - name: Keep the completed model on each node
      ansible.builtin.set_fact:
        cloudvip_model: "{{ cloudvip_newest_model }}"
      delegate_to: "{{ cloud_node }}"
      delegate_facts: true
      loop: "{{ cloudvip_present_nodes }}"
      loop_control:
        loop_var: cloud_node

- name: Change the nodes of the clusters that have work
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  # Run the handlers even if a later task fails: the next run would find the files unchanged and notify no handler.
  force_handlers: true
  become: true
  # Until tasks/clean_up.yml, the roles only add.
  vars:
    node_keep_settings: true
    firewall_keep_open: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Find out which roles have work
      cloudvip.ha.call:
        function: survey_node
        model: "{{ cloudvip_model }}"
      register: run_survey

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Plan the run
      cloudvip.ha.call:
        function: plan_run
      register: run_plan
      run_once: true

    - name: Skip clusters without work
      ansible.builtin.meta: end_host
      when: inventory_hostname not in run_plan.roles

    - name: Add, prove, switch, and take away
      ansible.builtin.include_tasks: tasks/change.yml

- name: Update public IPs and routes, and delete absent VIPs
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Use only the first node of each cluster
      ansible.builtin.import_tasks: tasks/first_node_only.yml

    # The cloud accepts both only for addresses that are on an interface, which they are by this point.
    - name: Give the VIPs public IPs and routes
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: references
        rolespec_validate: false
      when: __cloudvip_cloud.role is truthy

    # The cluster has released them.
    - name: Remove absent VIPs
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: absent
        rolespec_validate: false
      when: __cloudvip_cloud.role is truthy

    - name: Unlock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: released

# For operators: nothing that moves a VIP waits for it.
- name: Install Oracle's CLI where the inventory asks for it
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Skip nodes without cloudvip_oci_cli
      ansible.builtin.meta: end_host
      when: not cloudvip_oci_cli | default(false) | bool

    - name: Install the CLI
      ansible.builtin.include_role:
        name: cloudvip.ha.oci_cli

- name: Say where the VIPs are, and whether they would fail over
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Give the verdict
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_expected: "{{ ansible_play_hosts_all }}"
