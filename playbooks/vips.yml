---
# Apply changes of VIPs, PODs, their networks, services and notifications to clusters that run, without looking at anything else. If more has
# changed in the inventory, the run says so and changes nothing.

- name: Validate the inventory and learn the nodes' interfaces
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  gather_facts: false
  tasks:
    - name: Check the input
      ansible.builtin.import_tasks: tasks/input.yml

    - name: Refuse what needs the site playbook
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: only_vips
        rolespec_validate: false

    - name: Look for the programs of hooks
      ansible.builtin.import_tasks: tasks/hooks.yml

    - name: Build the model
      ansible.builtin.import_tasks: tasks/model.yml

    - name: Compare it with the nodes
      ansible.builtin.import_tasks: tasks/changes.yml

- name: Create what the cloud lacks
  hosts: cloudvip
  gather_facts: false
  tasks:
    - name: Reserve the addresses in the cloud
      ansible.builtin.import_tasks: tasks/cloud.yml

- name: Give the clusters their VIPs
  hosts: cloudvip
  gather_facts: false
  force_handlers: true
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    # VIPs of one group in several subnets make the nodes routers.
    - name: Let routers forward packets on the interfaces that have VIPs now
      ansible.builtin.include_tasks: tasks/forwarding.yml
      vars:
        vips_site: "{{ ansible_facts['cloudvip_vnic'].site }}"
      when:
        - cloudvip_model.router or vips_site.router
        - >-
          cloudvip_model.router != vips_site.router
          or cloudvip_model.has_routes | default(false) != vips_site.has_routes | default(false)
          or cloudvip_model | cloudvip.ha.vip_interfaces(node=inventory_hostname) != vips_site.interfaces

    - name: Set ARP up on the interfaces whose VIPs linger now
      ansible.builtin.include_role:
        name: cloudvip.ha.node
        tasks_from: forwarding
      when: cloudvip_model.strict_arp[inventory_hostname] != ansible_facts['cloudvip_vnic'].site.strict_arp

    - name: Remove routes, SNAT and isolation if the inventory has none any more
      ansible.builtin.import_tasks: tasks/no_routing.yml

    - name: Configure the program that moves VIPs
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: vips
        rolespec_validate: false

    - name: Set up routes, SNAT, isolation and the sharing of connections
      ansible.builtin.include_role:
        name: cloudvip.ha.router
        rolespec_validate: false
      when: cloudvip_model.routing is defined

    # With the old configuration, a holder would take a change of its group as done.
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    # A VIP may have changed its group, or something else may serve a new one.
    - name: Claim the VIPs that a node serves already
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: adopt
        rolespec_validate: false

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Change the groups of the engine
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ cloudvip_model.engine }}
        tasks_from: vips
        rolespec_validate: false

    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Verify that the cloud, the interfaces and the clusters agree
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: verify
        rolespec_validate: false

- name: Update public IPs and routes, and delete absent VIPs
  hosts: cloudvip
  gather_facts: false
  tasks:
    - name: Use only the first node of each cluster
      ansible.builtin.import_tasks: tasks/first_nodes.yml

    - name: Update the cloud's objects
      ansible.builtin.import_tasks: tasks/references.yml

- name: Say where the VIPs are, and whether they would fail over
  hosts: cloudvip
  gather_facts: false
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Give the verdict
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_expected: "{{ ansible_play_hosts_all }}"
