---
- name: Run the pending handlers
  ansible.builtin.meta: flush_handlers

- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml
  vars:
    lock_state: renewed

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml
