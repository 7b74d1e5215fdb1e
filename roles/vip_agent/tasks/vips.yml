---
- name: Work out the node's configuration, and compare the node with it
  ansible.builtin.import_tasks: plan.yml

- name: Prove a new configuration on every node
  ansible.builtin.import_tasks: trial.yml

- name: Configure the program and the interfaces
  ansible.builtin.import_tasks: configure.yml
