---
# Show where the VIPs and services are, and what is not well. It ends with 0 exactly when its last line begins with "All is well".
- name: Ask the cloud
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check the inventory as a whole
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Look for all that clients and a failover need
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Show where the VIPs are
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Say whether all is well
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_strict: true
        verdict_timeout: 0
