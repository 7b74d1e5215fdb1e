---
- name: Leave | Read the node's corosync and Pacemaker state
  cloudvip.ha.pacemaker_info:
    corosync: /etc/corosync
    cib: /var/lib/pacemaker/cib/cib.xml
  register: __pacemaker_state

- name: Leave | Check whether this role has built the node's cluster
  cloudvip.ha.pacemaker_cluster:
    step: owner
    model: "{{ pacemaker_model }}"
  register: __pacemaker_owner

- name: Leave | Stop the cluster's daemons for good
  ansible.builtin.systemd_service:
    name: "{{ __pacemaker_daemon }}.service"
    enabled: false
    state: stopped
  loop: [pacemaker, corosync-qdevice, corosync]
  loop_control:
    loop_var: __pacemaker_daemon
  when:
    - __pacemaker_owner.is_own
    - __pacemaker_state.services[__pacemaker_daemon].installed
