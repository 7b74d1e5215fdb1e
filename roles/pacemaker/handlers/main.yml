---
- name: Pacemaker | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

# `corosync-cfgtool -R` reloads corosync.conf on all members. Each reload delays the totem token, and several in a row could lose it, so only one node
# runs the command: the first one that has a new file and a running corosync.
- name: Pacemaker | Check whether corosync is running
  ansible.builtin.command:
    argv: [systemctl, is-active, corosync.service]
  register: __pacemaker_corosync
  changed_when: false
  # Exit status 3: the unit is not active. 4: the unit does not exist yet.
  failed_when: __pacemaker_corosync.rc not in [0, 3, 4]
  check_mode: false
  listen: Pacemaker | Reload corosync

- name: Pacemaker | Make all members read their corosync.conf
  ansible.builtin.command:
    argv: [corosync-cfgtool, -R]
  changed_when: true
  vars:
    __pacemaker_reload_nodes: >-
      {{ __pacemaker_present_nodes | map('extract', hostvars) | selectattr('__pacemaker_corosync.rc', 'defined')
         | selectattr('__pacemaker_corosync.rc', 'eq', 0) | map(attribute='inventory_hostname') }}
  when: inventory_hostname == __pacemaker_reload_nodes | first | default('')
  listen: Pacemaker | Reload corosync

# corosync-qdevice reads its settings only at start.
- name: Pacemaker | Restart the daemon of the quorum device
  ansible.builtin.systemd_service:
    name: corosync-qdevice.service
    state: restarted
  when:
    - __pacemaker_quorum_device | length > 0
    # False while the cluster has quorum only with the device's vote.
    - __pacemaker_plan.may_restart_qdevice
    - __pacemaker_state.services['corosync-qdevice'].state == 'active'
  listen: Pacemaker | Reload corosync
