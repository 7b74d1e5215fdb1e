---
- name: Operators | Enable the repositories of the packages for good
  ansible.builtin.import_tasks: repositories.yml
  when: __pacemaker_repositories | length > 0

- name: Operators | Let pcs command all nodes
  ansible.builtin.include_tasks: pcs.yml
  when: __pacemaker_pcs_password | length > 0
