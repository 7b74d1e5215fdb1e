---
# Build or extend every cluster of the inventory. The playbook is idempotent, and moves no VIP. If one cluster fails, the
# others continue; only errors in the inventory stop all clusters. The nodes of a cluster must run each task in lockstep, so every play sets the linear
# strategy, overriding ansible.cfg. The first play validates the inputs of all roles, so later plays set `rolespec_validate: false`.

- name: Cloudvip 1/7 | Validate the inventory, and run the preflight checks
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Validate the input, and build the cluster's model
      ansible.builtin.import_tasks: tasks/input.yml

    - name: In a run of vips.yml, refuse changes that are not about VIPs
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: only_vips
        rolespec_validate: false
      when: site_only_vips | default(false)

    - name: Lock the cluster, and run the preflight checks
      ansible.builtin.import_tasks: tasks/preflight.yml

    - name: Skip clusters without PODs, and clusters with a failed node
      ansible.builtin.meta: end_host
      when: (cloudvip_pods | default([]) is falsy and cloudvip_generated_pods | default([]) is falsy) or not __cloudvip_all_nodes_in_play

    # This task comes after all checks, because it changes the cloud. Until here, the model contains predicted interfaces for new PODs.
    - name: Attach network interfaces for new PODs
      ansible.builtin.include_tasks: tasks/pods.yml

- name: Cloudvip 2/7 | Create the missing cloud resources
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    # Ending the other hosts is faster than a `when` on each task: Ansible forks a worker for every skipped task, but none for `meta`.
    - name: Use only the first node of each cluster that has a cloud API and no failed node
      ansible.builtin.meta: end_host
      when: inventory_hostname != cloudvip_present_nodes | first or not __cloudvip_cloud.role or not __cloudvip_all_nodes_in_play

    # The role checks the cloud first, and fails before creating anything if another resource uses a VIP's address.
    - name: Reserve the VIPs in the cloud, and permit the nodes to move them
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        rolespec_validate: false
      vars:
        site_routes_later: true

    - name: Store the model, now with the cloud's IDs, as a fact of each node
      ansible.builtin.set_fact:
        cloudvip_model: "{{ lookup('ansible.builtin.vars', __cloudvip_cloud.role ~ '_completed_model') }}"
      delegate_to: "{{ cloud_node }}"
      delegate_facts: true
      loop: "{{ cloudvip_present_nodes }}"
      loop_control:
        loop_var: cloud_node

- name: Cloudvip 3/7 | Configure the nodes of the clusters that need changes
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  # Run the handlers even if a later task fails: the next run would find the files unchanged and notify no handler.
  force_handlers: true
  become: true
  # Keep the old configuration's kernel settings and open ports until tasks/clean_up.yml removes them.
  vars:
    node_keep_settings: true
    firewall_keep_open: true
  tasks:
    - name: Detect each role's drift on the node
      cloudvip.ha.run_plan:
        step: survey
        model: "{{ cloudvip_model }}"
      register: __run_survey
      when: __cloudvip_all_nodes_in_play

    - name: Choose the roles to run for each cluster that has no failed node
      cloudvip.ha.run_plan:
        step: choose
      register: __run_plan
      run_once: true

    - name: Skip clusters that have no role to run
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __run_plan.roles

    - name: Apply the new configuration, verify it, and clean up the old one
      ansible.builtin.include_tasks: tasks/change.yml

- name: Cloudvip 4/7 | Update public IPs and routes, and delete absent VIPs
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Use only the first node of each cluster that has no failed node
      ansible.builtin.meta: end_host
      when: inventory_hostname != cloudvip_present_nodes | first or not __cloudvip_all_nodes_in_play

    # The cloud accepts public IPs and routes only for addresses that are assigned to an interface, so this comes after the engine has started.
    - name: Create the VIPs' public IPs and routes
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: references
        rolespec_validate: false
      when: __cloudvip_cloud.role is truthy and not existing_pacemaker_awaits_holder | default(false)

    # The previous play has released the absent VIPs on the nodes, so deleting them is safe.
    - name: Delete absent VIPs from the cloud
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: absent
        rolespec_validate: false
      when: __cloudvip_cloud.role is truthy

    - name: Store the cloud's security rules for the status report
      ansible.builtin.set_fact:
        __verdict_cloud: "{{ lookup('ansible.builtin.vars', __cloudvip_cloud.role ~ '_examined', default={}) }}"
      when: __cloudvip_cloud.role is truthy

    - name: Unlock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: released

# Only the emergency procedure needs the CLI. So it is installed last, and a failure neither fails the run nor suppresses the verdict.
- name: Cloudvip 5/7 | Install Oracle's CLI on nodes with cloudvip_oci_cli
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Skip nodes without cloudvip_oci_cli, nodes in other clouds, and clusters with a failed node
      ansible.builtin.meta: end_host
      when: not cloudvip_oci_cli | default(false) | bool or 'oci_cli' not in __cloudvip_cloud.switches or not __cloudvip_all_nodes_in_play

    - name: Install the CLI, or warn of the failure
      block:
        - name: Play the CLI's role
          ansible.builtin.include_role:
            name: cloudvip.ha.oci_cli
      rescue:
        - name: Warn that the CLI does not work
          ansible.builtin.debug:
            msg:
              - "WARNING: Oracle's CLI is not ready for an emergency. The cluster does not need it to fail over."
              - "The task '{{ ansible_failed_task.name }}' has failed: its error is above."
              - >-
                A node without a route to the package source needs oci_cli_index_url (a package index that it reaches) or oci_cli_wheel_dir (wheels
                on the controller): see roles/oci_cli/README.md. To do without the CLI, set cloudvip_oci_cli: false.

- name: Cloudvip 6/7 | Report the VIPs' holders and the failover readiness
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Store the status of clusters with a failed node
      ansible.builtin.set_fact:
        cloudvip_status: {well: false, problems: [The run has failed for this cluster.], vips: {}}
      when: not __cloudvip_all_nodes_in_play

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Show each cluster's status, and fail if it does not serve its VIPs or could not fail over
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_expected: "{{ ansible_play_hosts_all }}"
        # If no cluster has had a role to run, the survey has just read the nodes' status. Only a change in the cloud can have outdated it.
        verdict_cloud_changes: "{{ hostvars[cloudvip_present_nodes | first][__cloudvip_cloud.role ~ '_changes'] | default([]) }}"
        verdict_known: "{{ {} if __run_plan.roles is truthy or verdict_cloud_changes is truthy else __run_survey.answer }}"
        # The nodes have tested their permission to fence while the old one was still there, which the fourth play may have removed.
        verdict_fresh: "{{ cloudvip_model.instances is defined and inventory_hostname in __run_plan.roles }}"

- name: Cloudvip 7/7 | List the changes
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  run_once: true
  tasks:
    - name: Collect the changes in the inventory, in the cloud and on the nodes
      cloudvip.ha.run_plan:
        step: list_changes
        plan: "{{ __run_plan }}"
      register: __run_listed

    - name: Store the list as a fact of each node
      ansible.builtin.set_fact:
        cloudvip_changes: "{{ __run_listed.changes }}"

    - name: Store the list in the run's statistics, for AWX and for programs
      ansible.builtin.set_stats:
        data:
          cloudvip_changes: "{{ __run_listed.changes }}"

    - name: Show what {{ 'a run would change' if ansible_check_mode else 'the run has changed' }}
      ansible.builtin.debug:
        var: cloudvip_changes
