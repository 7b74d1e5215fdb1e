---
- name: Plan | Read the state of the cluster
  ansible.builtin.import_tasks: state.yml

- name: Plan | Refuse changes that would harm the cluster, and check the node for drift
  cloudvip.ha.role_plan:
    role: pacemaker
    model: "{{ pacemaker_model }}"
  register: __pacemaker_plan
  become: true

- name: Plan | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)
