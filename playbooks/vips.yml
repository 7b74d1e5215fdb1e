---
# Apply changes of VIPs, PODs, their networks, services and notifications to clusters that run, without looking at anything else. If more has
# changed in the inventory, the run says so and changes nothing.

- name: Validate the inventory and learn the nodes' interfaces
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check the input
      ansible.builtin.import_tasks: tasks/input.yml

    - name: Refuse what needs the site playbook
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: only_vips
        rolespec_validate: false

    - name: Build the model, and refuse what cannot work
      ansible.builtin.import_tasks: tasks/model.yml

- name: Create what the cloud lacks
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Reserve the addresses in the cloud
      ansible.builtin.import_tasks: tasks/cloud.yml

- name: Give the clusters their VIPs
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  force_handlers: true
  become: true
  # Until switch.yml, the roles only add.
  vars:
    node_keep_settings: true
    firewall_keep_open: true
  tasks:
    - name: Prove the engine's new configuration, and list what changes
      ansible.builtin.import_tasks: tasks/plan.yml
      vars:
        plan_only_vips: true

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

    - name: Install the programs with which the trial checks a new router's rules
      ansible.builtin.include_role:
        name: cloudvip.ha.router
        tasks_from: prepare
        rolespec_validate: false
      when: cloudvip_model.routing is defined and not ansible_facts['cloudvip_vnic'].site.routing | default(false)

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

    - name: Go on when all nodes have the new configuration
      ansible.builtin.import_tasks: tasks/next_phase.yml

    - name: Switch the engine to the new groups, and take away what only the old ones needed
      ansible.builtin.import_tasks: tasks/switch.yml
      vars:
        switch_entry: vips

- name: Update public IPs and routes, and delete absent VIPs
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Update the cloud's objects
      ansible.builtin.import_tasks: tasks/references.yml

- name: Say where the VIPs are, and whether they would fail over
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Give the verdict
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_expected: "{{ ansible_play_hosts_all }}"
