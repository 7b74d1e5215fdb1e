---
# Show which nodes run the VIPs and services, and list all problems. The exit status is 0 exactly when there is none.
- name: Check the cloud resources
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Check the cloud resources and permissions that the VIPs and a failover need
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Show where the VIPs are
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Show each cluster's status, and fail for any problem
      ansible.builtin.import_tasks: tasks/verdict.yml
      vars:
        verdict_strict: true
        verdict_timeout: 0
        verdict_fails: "{{ status_fails | default(true) }}"
