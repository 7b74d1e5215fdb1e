---
- name: Start | Stop keepalived if it currently manages the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.keepalived
    tasks_from: retire
    rolespec_validate: false
  when: __pacemaker_state.services['cloudvip-vrrp'].installed

- name: Start | Start Pacemaker, unless the node is out of service
  ansible.builtin.systemd_service:
    name: "{{ __pacemaker_unit }}"
    enabled: true
    state: started
  loop: "{{ __pacemaker_units }}"
  loop_control:
    loop_var: __pacemaker_unit
  when:
    - not __pacemaker_plan.is_out_of_service
    - not (ansible_check_mode and __pacemaker_installed is changed)

- name: Start | Prepare for the loss of the controller, if the cluster starts in the mode in which a run has stopped it
  ansible.builtin.include_tasks: watchdog.yml
  when: __pacemaker_state.was_stopped

- name: Start | Start or stop corosync-qdevice on the newly started nodes
  ansible.builtin.include_tasks: quorum_daemon.yml
  when:
    - not __pacemaker_plan.is_out_of_service
    - __pacemaker_plan.needs_qdevice and __pacemaker_state.services['corosync'].state != 'active'
