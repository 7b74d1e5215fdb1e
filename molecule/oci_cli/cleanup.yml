---
- name: Begin with bare nodes and an empty cloud
  ansible.builtin.import_playbook: ../shared/reset.yml

# Download the wheels on the controller, so that the nodes need no package index.
- name: Fetch the wheels
  hosts: cloudvip[0]
  gather_facts: false
  tasks:
    - name: Ask for the node's Python, processor and C library
      ansible.builtin.command:
        argv:
          - /usr/bin/python3
          - -ISc
          - import os, platform; print(platform.python_version(), platform.machine(), os.confstr("CS_GNU_LIBC_VERSION").split()[1])
      register: cleanup_node
      changed_when: false

    - name: Fetch those for it
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python, playbook_dir ~ '/fetch_wheels.py', lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/wheels']
             + cleanup_node.stdout | split }}
      environment:
        PYTHONPATH: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      delegate_to: localhost
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      changed_when: true
