---
- name: Preflight | Read the state of the cluster
  ansible.builtin.import_tasks: state.yml

- name: Preflight | Refuse changes that would harm the cluster, and services that cannot run here
  cloudvip.ha.call:
    function: preflight_pacemaker
  register: __pacemaker_plan
  become: true

- name: Preflight | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)
