---
- name: Vips | Apply VIP changes, and show the resources that the cluster lacks
  ansible.builtin.import_tasks: main.yml
