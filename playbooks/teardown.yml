---
# Remove a cluster: everything that site.yml has created on its nodes and in the cloud. Lists these items first, and asks for the cluster's name.

- name: Confirm which cluster to remove, and run the preflight checks
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    teardown_name: "{{ teardown_clusters.name | default(teardown_choice.user_input | default('')) | trim }}"
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: List the clusters, and read the command line's answer
      cloudvip.ha.teardown_plan:
        step: choose_teardown
        nodes: "{{ ansible_play_hosts_all }}"
      register: teardown_clusters
      run_once: true

    - name: Ask which of several clusters to remove
      ansible.builtin.pause:
        prompt: |-
          {{ teardown_clusters.text }}

          To see what the removal of a cluster would delete, type its name
      register: teardown_choice
      run_once: true
      when: teardown_clusters.name is undefined

    - name: Fail unless the given name is a cluster's
      ansible.builtin.fail:
        msg: |-
          {{ teardown_clusters.text }}
          cloudvip_teardown = '{{ teardown_name }}': expected the name of the cluster to remove, {{ teardown_clusters.names | join(' or ') }}, at the prompt
          or with -e. Nothing was touched.
      when: teardown_name not in teardown_clusters.names
      any_errors_fatal: true
      run_once: true

    - name: Skip the other clusters
      ansible.builtin.meta: end_host
      when: cloudvip_cluster != teardown_name

    - name: Gather the nodes' interfaces
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: preflight
        rolespec_validate: false
      vars:
        node_applies_settings: false

    - name: Match the VIPs to the nodes' interfaces, and build the model
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: fit
        rolespec_validate: false
      vars:
        node_tears_down: true

    - name: Set the facts of absent nodes from the copies stored on the other nodes
      ansible.builtin.import_tasks: tasks/absent_node_facts.yml

    - name: Build a model without VIPs
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: without_vips
        rolespec_validate: false

    - name: Lock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: taken

    - name: Stop if a node of the cluster has failed
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Store the model without VIPs as a fact of each node
      ansible.builtin.import_tasks: tasks/store_model.yml

    - name: Refuse to stop the user's own keepalived instances, or to remove agents that the user's Pacemaker needs
      cloudvip.ha.preflight:
        step: teardown
        model: "{{ cloudvip_model }}"
      become: true

    - name: Stop if a node of the cluster has failed
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Refuse to stop a Pacemaker that runs foreign resources
      ansible.builtin.import_role:
        name: cloudvip.ha.pacemaker
        tasks_from: preflight
      vars:
        pacemaker_model: "{{ cloudvip_model | combine({'engine': 'none'}) }}"

    - name: Refuse to delete cloud resources that other resources depend on
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: removable
      when: __cloudvip_cloud.checks_removal

    - name: Stop if a node of the cluster has failed
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    # The run holds the lock, so no other run changes the cluster between the question and the answer.
    - name: List the items that the teardown will delete on the nodes and in the cloud
      cloudvip.ha.teardown_plan:
        step: plan_teardown
        model: "{{ cloudvip_model }}"
        nodes: "{{ cloudvip_present_nodes }}"
        is_shown: "{{ teardown_clusters.is_confirmed }}"
      register: teardown_plan
      any_errors_fatal: true
      run_once: true

    - name: Ask for confirmation
      ansible.builtin.pause:
        prompt: |-
          {{ teardown_plan.text }}

          Packages stay, and so does what others have made. To remove the cluster with all of the above, type its name
      register: teardown_answer
      run_once: true
      when: not teardown_clusters.is_confirmed

    - name: Fail unless the teardown is confirmed
      ansible.builtin.fail:
        msg: |-
          {{ teardown_plan.text }}
          Nothing was touched. To remove all of the above, type {{ teardown_name }} at the prompt, or add -e cloudvip_teardown={{ teardown_name }} to the
          command. That variable counts only on the command line.
      when:
        - not teardown_clusters.is_confirmed
        - teardown_answer.user_input | default('') | trim != teardown_name

    - name: Add the cluster's nodes to the host group cloudvip_leaving
      ansible.builtin.group_by:
        key: cloudvip_leaving
      changed_when: false

- name: Uninstall the cluster's nodes
  hosts: "{{ groups.cloudvip_leaving | default('!all') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  force_handlers: true
  become: true
  tasks:
    - name: Renew the lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: renewed

    - name: Stop if the run has lost the lock
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Remove everything that site.yml has set up on the node
      ansible.builtin.import_tasks: tasks/uninstall.yml

- name: Remove the cluster from the cloud
  hosts: "{{ groups.cloudvip_leaving | default('!all') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Stop if a node of the cluster has failed
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    # Unlock first: the next task may delete a security group or an address that SSH needs.
    - name: Unlock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: released

    - name: Delete the cluster's cloud resources
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: remove
      when: __cloudvip_cloud.role | length > 0

    - name: Stop if deleting the cloud resources has failed
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Summarize the items that remain after the teardown
      cloudvip.ha.teardown_plan:
        step: summarise_teardown
        nodes: "{{ cloudvip_nodes }}"
        results: uninstall_leftovers
      register: teardown_report
      run_once: true

    - name: Show the teardown's summary
      ansible.builtin.debug:
        msg: "{{ teardown_report.text }}"
      run_once: true
