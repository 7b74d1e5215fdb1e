---
- name: Forget | Remove the leaving node from corosync, if the engine is Pacemaker
  when: pacemaker_model.engine == 'pacemaker'
  block:
    - name: Forget | Read the state of the cluster
      ansible.builtin.import_tasks: state.yml

    - name: Forget | Refuse a node that is still online, and plan corosync.conf without it
      cloudvip.ha.pacemaker_cluster:
        step: plan_forgetting
        model: "{{ pacemaker_model }}"
      register: __pacemaker_plan
      become: true

    - name: Forget | Skip clusters with a failed node
      ansible.builtin.meta: end_host
      when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

    - name: Forget | Write corosync.conf without the node
      ansible.builtin.import_tasks: corosync.yml
      when: __pacemaker_plan.only_removes_node

- name: Forget | Reload corosync
  ansible.builtin.meta: flush_handlers
