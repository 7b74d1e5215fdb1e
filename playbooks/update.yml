---
# Update the packages of all nodes, one node of each cluster after the other, while the cluster serves. A node reboots if it has to.
# Nodes that serve least come first, and no group moves back, so a group moves once. A cluster that is not well is left as it is.
# Each node is in maintenance during its update. The next run goes on with a node that an interrupted one has left there.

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

- name: Find out whether the clusters are well
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    # A group that moved to an absent node would not be served.
    - name: Refuse a cluster with an absent node
      ansible.builtin.fail:
        msg: >-
          cloudvip_absent_nodes: expected no node of cluster '{{ cloudvip_cluster }}', as the others serve its VIPs while one is updated. Nothing was touched.
      when: cloudvip_present_nodes | length < cloudvip_nodes | length

    - name: Lock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: taken
        # The plan refuses a dead node, with the remedy.
        lock_despite_dead_nodes: true

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Ask which node serves what, and whether it would take over
      cloudvip.ha.call:
        function: read_node_status
        fresh: true
        # One call of the cloud that fails for a moment should not cost a cluster its update.
        wait: 60
      register: update_status

    - name: Plan the update, or refuse a cluster that cannot spare a node
      cloudvip.ha.call:
        function: plan_update
        cluster: "{{ cloudvip_cluster }}"
        nodes: "{{ cloudvip_present_nodes }}"
        answers: update_status
      register: update_planned

    - name: Group the nodes by their turns
      ansible.builtin.group_by:
        key: "{{ update_planned.turn }}"
      changed_when: false

- name: Update one node of each cluster after the other
  hosts: "{{ groups | select('match', 'cloudvip_turn_') | sort | join(':') or 'cloudvip_turn_00' }}"
  strategy: ansible.builtin.linear
  serial: "{{ groups | select('match', 'cloudvip_turn_') | sort | map('extract', groups) | map('length') | list or [1] }}"
  gather_facts: false
  become: true
  tasks:
    - name: Skip the node if the one before it is not back in service
      ansible.builtin.meta: end_host
      when:
        - update_planned.previous | length > 0
        - hostvars[update_planned.previous].update_done is undefined

    - name: Stop if the run has lost the cluster's lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: renewed

    - name: Find out whether there is anything to do
      ansible.builtin.import_tasks: tasks/update_needed.yml

    - name: Update the node
      ansible.builtin.include_tasks: tasks/update_node.yml
      when: update_planned.resumes or update_apt is changed or update_dnf is changed or update_reboot.stdout | default('') | length > 0

    - name: Let the next node have its turn
      ansible.builtin.set_fact:
        update_done:
          new_packages: "{{ update_apt is changed or update_dnf is changed }}"
          reboot_reason: "{{ update_reboot.stdout | default('') }}"

- name: Say what became of the clusters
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

    - name: Sum up the update
      cloudvip.ha.call:
        function: summarise_update
        nodes: "{{ update_planned.order }}"
        results: update_done
      register: update_report
      when: inventory_hostname == cloudvip_present_nodes | first

    - name: Say the result
      ansible.builtin.debug:
        msg: "{{ update_report.text }}"
      when: inventory_hostname == cloudvip_present_nodes | first

    - name: Say where the VIPs are, and whether the clusters would fail over
      ansible.builtin.import_tasks: tasks/verdict.yml
