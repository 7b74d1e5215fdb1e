---
- name: Leave | Read whose cluster the node is in
  cloudvip.ha.pacemaker_info:
    corosync: /etc/corosync
    cib: /var/lib/pacemaker/cib/cib.xml
  register: __pacemaker_leaving

- name: Leave | Stop the cluster's daemons for good
  ansible.builtin.systemd_service:
    name: "{{ __pacemaker_daemon }}.service"
    enabled: false
    state: stopped
  loop: [pacemaker, corosync-qdevice, corosync]
  loop_control:
    loop_var: __pacemaker_daemon
  vars:
    __pacemaker_left: >-
      {{ {inventory_hostname: __pacemaker_leaving} | cloudvip.ha.pacemaker_membership(model=pacemaker_model, mark=__pacemaker_mark) }}
  when:
    - inventory_hostname in __pacemaker_left.own
    - __pacemaker_leaving.services[__pacemaker_daemon].installed
