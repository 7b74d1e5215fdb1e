---
- name: Attach the interfaces of new PODs
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ cloudvip_cloud | default('oci', true) | trim | lower }}
    tasks_from: pods

- name: Go on with whole clusters
  ansible.builtin.import_tasks: whole.yml

- name: Build the model with these interfaces
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: model
    rolespec_validate: false
