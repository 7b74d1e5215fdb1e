---
# Molecule creates the machines only once, but a scenario may need another lab. A running lab that matches is kept.
- name: Have the machines that are asked for
  ansible.builtin.import_playbook: up.yml

- name: Begin with bare nodes and an empty cloud
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Reset the lab
      ansible.builtin.command: lab reset --fresh-cloud
      changed_when: true
