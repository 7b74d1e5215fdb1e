---
# Update the packages of all nodes, one node of each cluster after the other, while the cluster serves. A node reboots if it has to.
# Nodes that serve least come first, and no group moves back, so a group moves once. A cluster that is not well is left as it is.

- name: Learn the nodes' interfaces
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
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
  gather_facts: false
  become: true
  tasks:
    - name: Go on with whole clusters
      ansible.builtin.import_tasks: tasks/whole.yml

    # Whatever moves to an absent node would be away.
    - name: Leave a cluster alone of which a node is absent
      ansible.builtin.fail:
        msg: >-
          cloudvip_absent_nodes: expected no node of cluster '{{ cloudvip_cluster }}', as the others serve its VIPs while one is updated. Nothing was touched.
      when: cloudvip_present_nodes | length < cloudvip_nodes | length

    - name: Examine the nodes
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: examine
      vars:
        # One call of the cloud that fails for a moment should not cost a cluster its update.
        vip_agent_prove_timeout: 60
        vip_agent_examine_cluster: true

    - name: Report what is wrong
      ansible.builtin.include_tasks: tasks/report.yml
      when: cloudvip_nodes | select('in', ansible_play_hosts) | map('extract', hostvars, 'vip_agent_failures') | flatten | length > 0

    - name: Go on with whole clusters
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Ask which node serves what
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, status, --json]
      register: update_status
      changed_when: false
      check_mode: false

    - name: Leave a cluster alone whose leader somebody else elects
      ansible.builtin.fail:
        msg: >-
          Cluster '{{ cloudvip_cluster }}' has the engine 'external'. Move its leader with the program that elects it, and update one node after the other by
          hand. Nothing was touched.
      when: (update_status.stdout | from_json).engine == 'external'

    - name: Leave a cluster alone that needs each node for its quorum
      ansible.builtin.fail:
        msg: >-
          Cluster '{{ cloudvip_cluster }}' cannot spare a node for an update: {{ (update_status.stdout | from_json).quorum_problem }}. Nothing was touched.
      when:
        - (update_status.stdout | from_json).engine == 'pacemaker'
        - (update_status.stdout | from_json).quorum_problem | default('') | length > 0

    - name: Go on with whole clusters
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Begin with the nodes that serve least
      ansible.builtin.set_fact:
        update_order: "{{ cloudvip_present_nodes | cloudvip.ha.update_order(hostvars, 'update_status') }}"

    - name: Group the nodes by their turns
      ansible.builtin.group_by:
        key: cloudvip_turn_{{ '%02d' | format(update_order.index(inventory_hostname)) }}
      changed_when: false

- name: Update one node of each cluster after the other
  hosts: "{{ groups | select('match', 'cloudvip_turn_') | sort | join(':') or 'cloudvip_turn_00' }}"
  serial: "{{ groups | select('match', 'cloudvip_turn_') | sort | map('extract', groups) | map('length') | list or [1] }}"
  gather_facts: false
  become: true
  vars_files: [vars/service.yml]
  tasks:
    - name: Leave a cluster as it is if the node before this one is not back
      ansible.builtin.meta: end_host
      when:
        - inventory_hostname != update_order | first
        - hostvars[update_order[update_order.index(inventory_hostname) - 1]].update_done is undefined

    - name: Update the node
      ansible.builtin.import_tasks: tasks/update_node.yml

    - name: Let the next node have its turn
      ansible.builtin.set_fact:
        update_done: true
        update_result: >-
          {{ inventory_hostname }}: {{ 'new packages' if update_apt is changed or update_dnf is changed else 'no new packages' }},
          {{ 'reboot (' ~ update_reboot.stdout ~ ')' if update_reboot.stdout | default('') else 'no reboot' }}

- name: Say what became of the clusters
  hosts: cloudvip
  gather_facts: false
  become: true
  tasks:
    - name: Go on with the nodes that are updated
      ansible.builtin.meta: end_host
      when: update_done is undefined

    - name: Go on with whole clusters
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Say the result
      ansible.builtin.debug:
        msg: |-
          Cluster '{{ cloudvip_cluster }}' {{ 'would be updated' if ansible_check_mode else 'is updated, and all its nodes are back in service' }}.
          {% for node in update_order %}
          - {{ hostvars[node].update_result }}
          {% endfor %}
      when: inventory_hostname == cloudvip_present_nodes | first

    - name: Say where the VIPs are, and whether the clusters would fail over
      ansible.builtin.import_tasks: tasks/verdict.yml
