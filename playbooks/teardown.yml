---
# Remove a cluster: all that site.yml has made on its nodes and in the cloud. Says what, and asks for the cluster's name.

- name: Ask which cluster to remove
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    teardown_name: "{{ cloudvip_teardown | default(teardown_prompt.user_input | default('')) | trim }}"
    teardown_names: "{{ ansible_play_hosts_all | map('extract', hostvars, 'cloudvip_cluster') | unique | list }}"
  tasks:
    - name: Check the inventory as a whole
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: List what belongs to each cluster
      cloudvip.ha.call:
        function: list_belongings
        nodes: "{{ ansible_play_hosts_all }}"
      register: teardown_clusters
      run_once: true

    - name: Ask for its name
      ansible.builtin.pause:
        prompt: |-
          {{ teardown_clusters.text }}

          Packages stay, and so does what others have made. To remove a cluster with all of the above, type its name
      register: teardown_prompt
      run_once: true
      when: cloudvip_teardown is undefined

    - name: Refuse anything but the name of a cluster
      ansible.builtin.fail:
        msg: |-
          {{ teardown_clusters.text }}
          cloudvip_teardown = '{{ teardown_name }}': expected the name of the cluster to remove, {{ teardown_names | join(' or ') }}. Nothing was touched.
      when: teardown_name not in teardown_names
      any_errors_fatal: true
      run_once: true

    - name: Skip the other clusters
      ansible.builtin.meta: end_host
      when: cloudvip_cluster != teardown_name

    - name: Check the input
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: preflight

    - name: Check the VIPs against the nodes' interfaces
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: fit
        rolespec_validate: false

    - name: Give absent nodes the facts that the others remember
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

    - name: Keep that model
      ansible.builtin.import_tasks: tasks/store_model.yml

    - name: Refuse to stop a Pacemaker that has other work
      ansible.builtin.import_role:
        name: cloudvip.ha.pacemaker
        tasks_from: preflight
      vars:
        pacemaker_model: "{{ cloudvip_model | combine({'engine': 'none'}) }}"

    - name: Refuse to delete what something else in the cloud needs
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: removable
      when: __cloudvip_cloud.checks_removal

    - name: Stop if a node of the cluster has failed
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Group its nodes
      ansible.builtin.group_by:
        key: cloudvip_leaving
      changed_when: false

- name: Remove the cluster from its nodes
  hosts: "{{ groups.cloudvip_leaving | default('!all') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  force_handlers: true
  become: true
  tasks:
    - name: Go on if the run still has the lock
      ansible.builtin.import_tasks: tasks/next_phase.yml

    - name: Remove all that site.yml has made there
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

    - name: Delete its objects
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: remove
      when: __cloudvip_cloud.role | length > 0

    - name: Stop if the cloud has kept something
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Sum up what stays
      cloudvip.ha.call:
        function: summarise_teardown
        nodes: "{{ cloudvip_nodes }}"
        results: strip_left
      register: teardown_report
      run_once: true

    - name: Say what is left
      ansible.builtin.debug:
        msg: "{{ teardown_report.text }}"
      run_once: true
