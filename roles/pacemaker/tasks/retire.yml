---
- name: Retire | Read the state of the cluster
  ansible.builtin.import_tasks: state.yml

- name: Retire | Refuse to stop resources that are not cloudvip's
  cloudvip.ha.pacemaker_cluster:
    step: plan_stop
    model: "{{ pacemaker_model }}"
  register: __pacemaker_plan
  become: true

- name: Retire | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Retire | Stop Pacemaker if it currently manages the VIPs
  ansible.builtin.include_tasks: stop.yml
  when: __pacemaker_plan.is_in_charge

- name: Retire | Close the access to pcsd that an earlier run has opened, unless the cluster has become the user's
  ansible.builtin.include_tasks: pcs_off.yml
  when: __pacemaker_state.pcs.password and not __pacemaker_plan.has_foreign_conf
