---
# `reboot` limits the maintenance mode to this run of Pacemaker. A cluster-wide mode would still be on when the cluster starts again some day.
- name: Stop | Put the node into maintenance, so that the stop moves nothing
  ansible.builtin.command:
    argv: [crm_attribute, --name, maintenance, --lifetime, reboot, --update, "true"]
  changed_when: true
  when: __pacemaker_state.services['pacemaker'].state == 'active'

- name: Stop | Wait until all nodes are in maintenance
  ansible.builtin.command:
    argv: [crm_mon, --one-shot, --output-as=xml]
  register: __pacemaker_status
  changed_when: false
  until: __pacemaker_status.stdout is not search('online="true"[^>]* maintenance="false"')
  retries: 30
  delay: 1
  when:
    - not ansible_check_mode
    - __pacemaker_state.services['pacemaker'].state == 'active'

# A node that is not in maintenance would take the VIPs of those that stop.
- name: Stop | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Stop | Stop Pacemaker and keep it from starting
  ansible.builtin.systemd_service:
    name: pacemaker.service
    enabled: false
    state: stopped

# Ansible gets here when Pacemaker has stopped on all nodes.
- name: Stop | Stop corosync and keep it from starting
  ansible.builtin.systemd_service:
    name: corosync.service
    enabled: false
    state: stopped

# It would start corosync again at the next boot.
- name: Stop | Keep the daemon of the quorum device from starting
  ansible.builtin.systemd_service:
    name: corosync-qdevice.service
    enabled: false
    state: stopped
  when: __pacemaker_state.services['corosync-qdevice'].enabled
