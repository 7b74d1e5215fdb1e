---
- name: Forget | Drop the leaving node if Pacemaker is the cluster's engine
  when: pacemaker_model.engine == 'pacemaker'
  block:
    - name: Forget | Read the state of the cluster, and refuse changes that would harm it
      ansible.builtin.import_tasks: plan.yml
      vars:
        __pacemaker_purpose: forget

    - name: Forget | Write corosync.conf without the node
      ansible.builtin.import_tasks: corosync.yml
      when: __pacemaker_plan.only_forgets

- name: Forget | Reload corosync
  ansible.builtin.meta: flush_handlers
