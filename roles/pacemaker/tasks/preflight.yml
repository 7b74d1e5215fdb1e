---
- name: Preflight | Read the state of the cluster
  ansible.builtin.import_tasks: state.yml

- name: Preflight | Plan the changes, and refuse harmful ones and services that cannot run on this node
  cloudvip.ha.pacemaker_cluster:
    step: preflight
    model: "{{ pacemaker_model }}"
  register: __pacemaker_plan
  become: true
