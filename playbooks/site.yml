---
# Build or extend every cluster of the inventory. A second run changes nothing, and no run moves a VIP.
# If a cluster fails, the others go on. Only mistakes in the inventory stop all of them.
# The nodes of a cluster take each step together, so every play names its strategy, whatever ansible.cfg says.
# The first play checks the inputs of all roles, so those on the nodes need not do it again (`rolespec_validate`).

- name: Validate the inventory and learn the nodes' interfaces
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check the input
      ansible.builtin.import_tasks: tasks/input.yml

    - name: Build the model, and refuse what cannot work
      ansible.builtin.import_tasks: tasks/model.yml

- name: Create what the cloud lacks
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Reserve the addresses in the cloud
      ansible.builtin.import_tasks: tasks/cloud.yml

- name: Change the nodes of the clusters that have work
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  # Run the handlers even if a later task fails: the next run would find the files unchanged and notify no handler.
  force_handlers: true
  become: true
  # Until switch.yml, the roles only add.
  vars:
    node_keep_settings: true
    firewall_keep_open: true
  tasks:
    - name: Survey the nodes, and plan
      ansible.builtin.import_tasks: tasks/plan.yml

    - name: Add, prove, switch, and take away
      ansible.builtin.include_tasks: tasks/change.yml

- name: Update public IPs and routes, and delete absent VIPs
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Update the cloud's objects
      ansible.builtin.import_tasks: tasks/references.yml

# For operators: nothing that moves a VIP waits for it.
- name: Install Oracle's CLI where the inventory asks for it
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Skip clusters with a failed node
      ansible.builtin.import_tasks: tasks/whole.yml

    - name: Skip nodes without cloudvip_oci_cli
      ansible.builtin.meta: end_host
      when: not cloudvip_oci_cli | default(false) | bool

    - name: Install the CLI
      ansible.builtin.include_role:
        name: cloudvip.ha.oci_cli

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
