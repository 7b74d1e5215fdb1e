---
- name: Go on with clusters that nothing has refused
  ansible.builtin.import_tasks: whole.yml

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

- name: Go on with clusters that have a model
  ansible.builtin.import_tasks: whole.yml

- name: Keep that model
  ansible.builtin.import_tasks: keep_new_model.yml
