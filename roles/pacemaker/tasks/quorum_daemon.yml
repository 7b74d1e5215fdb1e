---
# Run this after corosync has reloaded its file. corosync-qdevice needs the device in the loaded configuration, and a removed device has to lose its
# vote before the daemon stops.
- name: Quorum daemon | Start corosync-qdevice if the cluster has a quorum device, or else stop it
  ansible.builtin.systemd_service:
    name: corosync-qdevice.service
    enabled: "{{ __pacemaker_quorum_device | length > 0 }}"
    state: "{{ 'started' if __pacemaker_quorum_device else 'stopped' }}"
  register: __pacemaker_qdevice
  when: not (ansible_check_mode and __pacemaker_quorum_device and not __pacemaker_state.services['corosync-qdevice'].enabled)

# corosync-qdevice exits with an error when the device is removed from the configuration.
- name: Quorum daemon | Reset the failed state of corosync-qdevice
  ansible.builtin.command:
    argv: [systemctl, reset-failed, corosync-qdevice.service]
  changed_when: false
  # The command exits with status 1 if the unit has no failed state to reset.
  failed_when: false
  when:
    - __pacemaker_qdevice is changed
    - __pacemaker_quorum_device | length == 0
