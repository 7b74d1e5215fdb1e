---
# Remove a node from its cluster for good: -e cloudvip_removed_node=NAME. It may be dead. Its VIP groups move to other nodes, it loses all that
# site.yml has made on it, and site.yml then runs without it, so that the others forget it.

- name: Find out whether the cluster can do without the node
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    # The node answers for the VIPs as long as it serves them.
    preflight_probes_neighbours: false
    node_leaving_node: "{{ cloudvip_removed_node | default('') }}"
    pacemaker_leaving_node: "{{ cloudvip_removed_node | default('') }}"
  tasks:
    - name: Check the inventory as a whole
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Refuse anything but a node
      ansible.builtin.fail:
        msg: >-
          cloudvip_removed_node = '{{ cloudvip_removed_node | default('') }}': expected the node to remove, one of {{ groups.cloudvip | join(', ') }}.
          Nothing was touched.
      when: cloudvip_removed_node | default('') not in groups.cloudvip
      run_once: true

    - name: Skip the other clusters until site.yml runs
      ansible.builtin.meta: end_host
      when: cloudvip_removed_node not in cloudvip_nodes

    - name: Lock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: taken
        lock_despite_dead_nodes: true

    # A new node does not have the program, and the one to remove may be dead.
    - name: Ask which node serves what
      cloudvip.ha.call:
        function: read_node_status
        fresh: true
        # A node whose claim has just failed would take over again within a minute. After that, the plan says what is wrong with it.
        wait: "{{ 0 if inventory_hostname == cloudvip_removed_node else 70 }}"
      register: remove_status
      become: true

    - name: Plan the removal, or refuse one that would do harm
      cloudvip.ha.call:
        function: plan_removal
        node: "{{ cloudvip_removed_node }}"
        cluster: "{{ cloudvip_cluster }}"
        nodes: "{{ cloudvip_nodes }}"
        present: "{{ cloudvip_present_nodes }}"
        answers: remove_status
      register: remove_plan
      run_once: true

    - name: Take the node off the list of the cluster's nodes
      ansible.builtin.set_fact:
        cloudvip_nodes: "{{ remove_plan.remaining }}"
        # site.yml releases the lock, also on the removed node.
        lock_nodes: "{{ cloudvip_nodes }}"
        # The last play must not see the verdict of an earlier playbook of the same command.
        verdict_status: {}

    # site.yml checks the rest, and nothing is to be done before.
    - name: Skip to site.yml if the node does not answer
      ansible.builtin.meta: end_play
      when: not remove_plan.answers

    - name: Learn the interfaces of the node
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: preflight
      when: inventory_hostname == cloudvip_removed_node

    - name: Check the input
      ansible.builtin.import_tasks: tasks/input.yml

    - name: Build the model
      ansible.builtin.import_tasks: tasks/preflight.yml

    - name: Stop if a node of the cluster has failed
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Group the node
      ansible.builtin.add_host:
        name: "{{ cloudvip_removed_node }}"
        groups: cloudvip_leaving
      changed_when: false

- name: Take the node out of service
  hosts: "{{ groups.cloudvip_leaving | default('!all') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  become: true
  vars:
    handover_order: "{{ remove_plan.others + [inventory_hostname] }}"
    handover_reason: remove_node.yml
  tasks:
    - name: Build the model of a cluster of one node without VIPs
      cloudvip.ha.call:
        function: model_of_leaving
        model: "{{ hostvars[cloudvip_nodes | first].node_built_model }}"
      register: remove_leaving

    # Facts, because site.yml may have set them earlier in this run.
    - name: Give the roles that model
      ansible.builtin.set_fact:
        cloudvip_present_nodes: ["{{ inventory_hostname }}"]
        cloudvip_model: "{{ remove_leaving.model }}"

    - name: Hand over what it serves
      ansible.builtin.include_tasks: tasks/hand_over.yml
      when: remove_plan.serves

    # The entry point `remove` would leave the VIPs on a node whose Pacemaker still runs.
    - name: Stop Pacemaker for good
      ansible.builtin.import_role:
        name: cloudvip.ha.pacemaker
        tasks_from: leave

# At once: while corosync counts the node as down, neither of two remaining nodes has a majority alone.
- name: Take the node's vote out of the quorum
  hosts: "{{ 'cloudvip:!cloudvip_leaving' if 'cloudvip_leaving' in groups else '!all' }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  become: true
  vars:
    pacemaker_leaving_node: "{{ cloudvip_removed_node }}"
  tasks:
    - name: Let corosync forget the node
      ansible.builtin.include_role:
        name: cloudvip.ha.pacemaker
        tasks_from: forget
        rolespec_validate: false
      when: inventory_hostname in hostvars[cloudvip_removed_node].remove_plan.remaining

- name: Remove the cluster from the node
  hosts: "{{ groups.cloudvip_leaving | default('!all') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  force_handlers: true
  become: true
  vars:
    keepalived_nodes: "{{ cloudvip_present_nodes }}"
  tasks:
    - name: Remove all that site.yml has made there
      ansible.builtin.import_tasks: tasks/uninstall.yml

    - name: Say what stays on the node
      ansible.builtin.debug:
        msg: "{{ (['These stay on ' ~ inventory_hostname ~ ':', 'the packages'] + strip_left) | join('\n- ') }}"

- name: Let the others forget the node
  ansible.builtin.import_playbook: site.yml
  vars:
    node_leaving_node: "{{ cloudvip_removed_node }}"
    pacemaker_leaving_node: "{{ cloudvip_removed_node }}"

- name: Say the result
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    # The other nodes may have failed the verdict, which comes after they have forgotten this one.
    - name: Skip all but the removed node
      ansible.builtin.meta: end_host
      when: inventory_hostname != cloudvip_removed_node

    - name: Say what became of the node, and what is left to do
      ansible.builtin.debug:
        msg: "{{ remove_plan.summary }}"
      when: hostvars[remove_plan.remaining | first].verdict_status | length > 0
      run_once: true
