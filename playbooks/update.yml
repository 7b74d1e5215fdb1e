---
# Update the packages of one node of each cluster at a time, and reboot the node if needed, while the VIPs stay served. The nodes that
# serve least go first and there is no failback, so each VIP group moves once. An unhealthy cluster is not updated. Each node is in maintenance during
# its update. After an interruption, the next run resumes with the node that was left in maintenance.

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

- name: Check the cloud resources
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read the security rules, which the nodes cannot see, and check the other cloud resources
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Check the clusters' health, and plan the update
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    # The update moves VIP groups between all nodes, and an absent node could not serve them.
    - name: Refuse a cluster with an absent node
      ansible.builtin.fail:
        msg: >-
          cloudvip_absent_nodes: expected no node of cluster '{{ cloudvip_cluster }}', as the others serve its VIPs while one is updated. Nothing was touched.
      when: cloudvip_present_nodes | length < cloudvip_nodes | length

    - name: Lock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: taken
        # Do not fail here for a dead node: `plan_update` refuses it with a message that names the remedy.
        lock_despite_dead_nodes: true

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Read the nodes' status and takeover readiness
      cloudvip.ha.cluster_status:
        step: read
        fresh: true
        # Retry for a minute, so that a transient error of the cloud's API does not cancel the cluster's update.
        wait: 60
      register: update_status

    - name: Plan the update, or refuse a cluster that cannot spare a node
      cloudvip.ha.update_plan:
        step: plan_update
        cluster: "{{ cloudvip_cluster }}"
        nodes: "{{ cloudvip_present_nodes }}"
        answers: update_status
      register: update_planned

    - name: Group the nodes by their position in the update order
      ansible.builtin.group_by:
        key: "{{ update_planned.turn }}"
      changed_when: false

- name: Update one node of each cluster at a time
  hosts: "{{ groups | select('match', 'cloudvip_turn_') | sort | join(':') or 'cloudvip_turn_00' }}"
  strategy: ansible.builtin.linear
  serial: "{{ groups | select('match', 'cloudvip_turn_') | sort | map('extract', groups) | map('length') | list or [1] }}"
  gather_facts: false
  become: true
  tasks:
    - name: Skip the node if the previous node is not back in service
      ansible.builtin.meta: end_host
      when:
        - update_planned.previous | length > 0
        - hostvars[update_planned.previous].update_done is undefined

    - name: Stop if the run has lost the cluster's lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: renewed

    - name: Check whether the node needs package updates or a reboot
      ansible.builtin.import_tasks: tasks/update_needed.yml

    - name: Update the node
      ansible.builtin.include_tasks: tasks/update_node.yml
      when: update_planned.resumes or update_apt is changed or update_dnf is changed or update_reboot.stdout | default('') | length > 0

    - name: Record the node's update as done, which allows the next node to start
      ansible.builtin.set_fact:
        update_done:
          new_packages: "{{ update_apt is changed or update_dnf is changed }}"
          reboot_reason: "{{ update_reboot.stdout | default('') }}"

- name: Report the result of the update
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Skip the nodes that were not updated
      ansible.builtin.meta: end_host
      when: update_done is undefined

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Unlock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: released

    - name: Summarize the update
      cloudvip.ha.update_plan:
        step: summarise_update
        nodes: "{{ update_planned.order }}"
        results: update_done
      register: update_report
      when: inventory_hostname == cloudvip_present_nodes | first

    - name: Show the update's summary
      ansible.builtin.debug:
        msg: "{{ update_report.text }}"
      when: inventory_hostname == cloudvip_present_nodes | first

    - name: Report the VIPs' holders and the failover readiness
      ansible.builtin.import_tasks: tasks/verdict.yml
