---
- name: State | Read the state of corosync and Pacemaker on each node
  cloudvip.ha.pacemaker_info:
    corosync: /etc/corosync
    cib: /var/lib/pacemaker/cib/cib.xml
  register: __pacemaker_state
  become: true

- name: State | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)
