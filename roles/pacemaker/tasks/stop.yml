---
# `--lifetime reboot` ends the maintenance mode when Pacemaker stops. The cluster-wide mode would still be on if the cluster were started again.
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

# A failed node may not be in maintenance, and would take over the VIPs when Pacemaker stops on the other nodes.
- name: Stop | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Stop | Stop and disable Pacemaker
  ansible.builtin.systemd_service:
    name: pacemaker.service
    enabled: false
    state: stopped

# The linear strategy ensures that Pacemaker has stopped on all nodes before corosync stops on any.
- name: Stop | Stop and disable corosync
  ansible.builtin.systemd_service:
    name: corosync.service
    enabled: false
    state: stopped

# corosync-qdevice would start corosync again at the next boot.
- name: Stop | Stop and disable corosync-qdevice
  ansible.builtin.systemd_service:
    name: corosync-qdevice.service
    enabled: false
    state: stopped
  when: __pacemaker_state.services['corosync-qdevice'].enabled
