---
- name: Attach the interfaces of new PODs
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: pods

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

- name: Rebuild the model with the attached interfaces
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: model
    rolespec_validate: false

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

- name: Store the model with the new PODs as a fact of each node
  ansible.builtin.import_tasks: store_model.yml
