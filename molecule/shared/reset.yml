---
# Molecule creates the machines only once, but each scenario needs bare nodes and an empty cloud, and may need another lab.
- name: Remove the machines of the previous scenario
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Remove the lab
      ansible.builtin.command: lab down
      changed_when: true

- name: Have the machines that are asked for
  ansible.builtin.import_playbook: up.yml
