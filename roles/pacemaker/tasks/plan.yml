---
- name: Plan | Read the state of the cluster on the nodes
  cloudvip.ha.pacemaker_info:
    corosync: /etc/corosync
    cib: /var/lib/pacemaker/cib/cib.xml
  register: __pacemaker_state
  become: true

- name: Plan | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Plan | Refuse changes that would harm the cluster, and services that cannot run here
  cloudvip.ha.call:
    function: plan_role
    role: pacemaker
    purpose: "{{ __pacemaker_purpose }}"
    compare: "{{ __pacemaker_purpose == 'configure' }}"
  register: __pacemaker_plan
  become: true

- name: Plan | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)
