---
# Remove a node from its cluster for good: -e cloudvip_removed_node=NAME. It may be dead. Its VIP groups move to other nodes, it loses all that
# site.yml has made on it, and site.yml then runs without it, so that the others forget it.

- name: Find out whether the cluster can do without the node
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    # The node answers for the VIPs as long as it serves them.
    model_ask_neighbours: false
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

    - name: Leave the other clusters to site.yml
      ansible.builtin.meta: end_host
      when: cloudvip_removed_node not in cloudvip_nodes

    - name: Ask which node serves what
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, status, --json]
      register: update_status
      # A node whose claim has just failed would take over again within a minute. After that, the plan says what is wrong with it.
      until: >-
        inventory_hostname == cloudvip_removed_node
        or (update_status.stdout | default('{}', true) | from_json).would_take_over | default(true)
        or update_status.attempts == 12
      retries: 12
      delay: 5
      changed_when: false
      check_mode: false
      # A new node does not have the program, and the one to remove may be dead.
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      become: true

    - name: Plan the removal
      ansible.builtin.set_fact:
        remove_plan: "{{ cloudvip_nodes | cloudvip.ha.removal_plan(cloudvip_removed_node, cloudvip_present_nodes, hostvars, 'update_status') }}"

    - name: Refuse a removal that would do harm
      ansible.builtin.fail:
        msg: "{{ (['No node was removed, and nothing was touched.'] + remove_plan.problems) | join('\n- ') }}"
      when: remove_plan.problems | length > 0
      run_once: true

    - name: Go on as if the inventory did not have the node
      ansible.builtin.set_fact:
        # Not `difference`, which loses the order.
        cloudvip_nodes: "{{ cloudvip_nodes | reject('eq', cloudvip_removed_node) | list }}"

    # site.yml checks the rest, and nothing is to be done before.
    - name: Go on at once if the node does not answer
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
      ansible.builtin.import_tasks: tasks/model.yml

    - name: Go on with a whole cluster
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Group the node
      ansible.builtin.add_host:
        name: "{{ cloudvip_removed_node }}"
        groups: cloudvip_leaving
      changed_when: false

- name: Remove the cluster from the node
  hosts: cloudvip_leaving
  gather_facts: false
  any_errors_fatal: true
  force_handlers: true
  become: true
  vars_files: [vars/service.yml]
  vars:
    update_order: "{{ remove_plan.others + [inventory_hostname] }}"
    keepalived_nodes: "{{ cloudvip_present_nodes }}"
  tasks:
    # Facts, because site.yml may have set them earlier in this run.
    - name: Show the roles a cluster of one node without VIPs
      ansible.builtin.set_fact:
        cloudvip_present_nodes: ["{{ inventory_hostname }}"]
        cloudvip_model: "{{ hostvars[cloudvip_nodes | first].node_built_model | cloudvip.ha.without_vips(node=inventory_hostname) }}"

    - name: Hand over what it serves
      ansible.builtin.include_tasks: tasks/hand_over.yml
      when: remove_plan.serves

    # The entry point `remove` would leave the VIPs on a node whose Pacemaker still runs.
    - name: Stop Pacemaker for good
      ansible.builtin.import_role:
        name: cloudvip.ha.pacemaker
        tasks_from: leave

    - name: Remove all that site.yml has made there
      ansible.builtin.import_tasks: tasks/strip_node.yml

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
  gather_facts: false
  tasks:
    - name: Go on with the first node of each cluster
      ansible.builtin.import_tasks: tasks/first_nodes.yml

    - name: Say what became of the node, and what is left to do
      ansible.builtin.debug:
        msg: >-
          {{ cloudvip_removed_node }} {{ 'would leave' if ansible_check_mode else 'has left' }} cluster '{{ cloudvip_cluster }}', which goes on with
          {{ cloudvip_nodes | join(', ') }}.{{
            '' if remove_plan.answers else ' ' ~ cloudvip_removed_node ~ ' does not answer, so cloudvip stays on it: keep it switched off.' }}
          {{ '' if ansible_check_mode else 'Delete ' ~ cloudvip_removed_node ~ ' from hosts.yml now, or the next run of site.yml sets it up again.' }}
      when: cloudvip_cluster == hostvars[cloudvip_removed_node].cloudvip_cluster
