---
# The first steps of site.yml, which build the model that every role needs.
- name: Validate the inventory and build the model
  hosts: cloudvip
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the input
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: preflight

    - name: Check it against the VNICs
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: fit

    - name: Build the model
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: model
