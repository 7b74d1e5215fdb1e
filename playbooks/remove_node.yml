---
# Permanently remove a node, which may be dead, from its cluster: -e cloudvip_removed_node=NAME. Its VIP groups move to other nodes, and cloudvip is
# uninstalled from it. Then site.yml runs without the node, which deletes it from the other nodes' configuration.

- name: Check the cloud resources
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Skip the other clusters
      ansible.builtin.meta: end_host
      when: cloudvip_removed_node | default('') | trim not in cloudvip_nodes

    - name: Read the security rules, which the nodes cannot see, and check the other cloud resources
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Check that the node can be removed safely
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    # Skip the check for duplicate addresses: the leaving node is not in the new model, but still replies for the VIPs that it serves.
    preflight_probes_neighbours: false
    node_leaving_node: "{{ cloudvip_removed_node | default('') }}"
    pacemaker_leaving_node: "{{ cloudvip_removed_node | default('') }}"
  tasks:
    - name: Fail unless cloudvip_removed_node names a cluster node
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

    # This task tolerates errors: a new node has no agent yet, and the node to remove may be dead.
    - name: Read the nodes' status
      cloudvip.ha.cluster_status:
        step: read
        fresh: true
        # A node whose claim has just failed is ready for a takeover again within a minute. If it is not, `plan_removal` reports why.
        wait: "{{ 0 if inventory_hostname == cloudvip_removed_node else 70 }}"
      register: remove_status
      become: true

    - name: Plan the removal, and refuse an unsafe one
      cloudvip.ha.removal_plan:
        step: plan_removal
        node: "{{ cloudvip_removed_node }}"
        cluster: "{{ cloudvip_cluster }}"
        nodes: "{{ cloudvip_nodes }}"
        present: "{{ cloudvip_present_nodes }}"
        answers: remove_status
      register: remove_plan
      run_once: true

    - name: Drop the leaving node from cloudvip_nodes
      ansible.builtin.set_fact:
        cloudvip_nodes: "{{ remove_plan.remaining }}"
        # site.yml releases the lock, also on the removed node.
        lock_nodes: "{{ cloudvip_nodes }}"
        # Clear the status left by an earlier playbook of the same command: the last play uses it to detect that site.yml got to its end.
        __verdict_status: {}

    - name: Keep the nodes' health checks, services and hooks if the inventory has a mistake in them
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: installed
        rolespec_validate: false

    # An unreachable node cannot be uninstalled, and site.yml runs the remaining checks itself.
    - name: Skip to site.yml if the leaving node is unreachable
      ansible.builtin.meta: end_play
      when: not remove_plan.answers

    - name: Gather the leaving node's network interfaces
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: preflight
      when: inventory_hostname == cloudvip_removed_node

    - name: Validate the input, and build the model of the remaining cluster
      ansible.builtin.import_tasks: tasks/input.yml

    - name: Run the preflight checks for the remaining cluster
      ansible.builtin.import_tasks: tasks/preflight.yml

    - name: Stop if a node of the cluster has failed
      ansible.builtin.import_tasks: tasks/skip_failed_clusters.yml

    - name: Add the node to the host group cloudvip_leaving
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
      cloudvip.ha.removal_plan:
        step: model_of_leaving
        model: "{{ hostvars[cloudvip_nodes | first].node_built_model }}"
      register: remove_leaving

    # Use facts instead of play variables, to override the facts that site.yml may have set earlier in this run.
    - name: Store the single-node model for the roles
      ansible.builtin.set_fact:
        cloudvip_present_nodes: ["{{ inventory_hostname }}"]
        cloudvip_model: "{{ remove_leaving.model }}"

    - name: Hand over the node's VIP groups and services to other nodes
      ansible.builtin.include_tasks: tasks/hand_over.yml
      when: remove_plan.serves

    # Use the entry point `leave`: `remove` would keep the VIPs on the node if its Pacemaker were still running.
    - name: Stop Pacemaker permanently on the leaving node
      ansible.builtin.import_role:
        name: cloudvip.ha.pacemaker
        tasks_from: leave

# Do this right after the node has stopped: while corosync still counts its vote, neither of two remaining nodes has quorum alone.
- name: Remove the leaving node's vote from the quorum
  hosts: "{{ 'cloudvip:!cloudvip_leaving' if 'cloudvip_leaving' in groups else '!all' }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  become: true
  vars:
    pacemaker_leaving_node: "{{ cloudvip_removed_node }}"
  tasks:
    - name: Remove the leaving node from corosync on the remaining nodes
      ansible.builtin.include_role:
        name: cloudvip.ha.pacemaker
        tasks_from: forget
        rolespec_validate: false
      when: inventory_hostname in hostvars[cloudvip_removed_node].remove_plan.remaining

- name: Uninstall the leaving node
  hosts: "{{ groups.cloudvip_leaving | default('!all') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  force_handlers: true
  become: true
  vars:
    keepalived_nodes: "{{ cloudvip_present_nodes }}"
  tasks:
    - name: Remove everything that site.yml has set up on the node
      ansible.builtin.import_tasks: tasks/uninstall.yml

    - name: List the items that remain on the node
      ansible.builtin.debug:
        msg: "{{ (['These stay on ' ~ inventory_hostname ~ ':', 'the packages'] + uninstall_leftovers) | join('\n- ') }}"

- name: Reconfigure the remaining nodes without the removed node
  ansible.builtin.import_playbook: site.yml
  vars:
    node_leaving_node: "{{ cloudvip_removed_node }}"
    pacemaker_leaving_node: "{{ cloudvip_removed_node }}"

- name: Report the result of the removal
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    # Report from the removed node: the others may have failed site.yml's final status check, although the removal is complete by then.
    - name: Skip all but the removed node
      ansible.builtin.meta: end_host
      when: inventory_hostname != cloudvip_removed_node

    - name: Show the summary of the removal, and the remaining manual steps
      ansible.builtin.debug:
        msg: "{{ remove_plan.summary }}"
      when: hostvars[remove_plan.remaining | first]['__verdict_status'] | length > 0
      run_once: true
