---
- name: Work out the node's configuration
  ansible.builtin.import_tasks: plan.yml

- name: Write the units, and the directories for people's own lines
  cloudvip.ha.templates:
    record: keepalived
    files: "{{ __keepalived_files }}"
  notify: Keepalived | Reload systemd

- name: Configure keepalived
  ansible.builtin.import_tasks: start.yml

- name: Let the holders apply changes of their groups
  ansible.builtin.import_tasks: apply.yml
