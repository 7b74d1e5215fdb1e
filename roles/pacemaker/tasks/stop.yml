---
- name: Stop | Prepare for the loss of the controller
  ansible.builtin.import_tasks: watchdog.yml

# A node's own maintenance attribute would leave with the node, and the remaining nodes would fence it for the VIPs that it still has.
# The mode outlasts the stop. By its id and value, the next run that starts Pacemaker ends it, and leaves an operator's mode on:
# see `end_maintenance` of pacemaker_cib.
- name: Stop | Put the cluster into maintenance mode, so that the stop moves no VIP and fences no node
  ansible.builtin.shell:
    cmd: |
      status=$(crm_mon --one-shot --output-as=xml) || exit
      case $status in *'maintenance-mode="true"'*) exit ;; esac
      crm_attribute --name maintenance-mode --delete && crm_attribute --name maintenance-mode --id cloudvip-paused --update YES
  register: __pacemaker_paused
  changed_when: true
  # A Pacemaker that has just started does not answer yet.
  until: __pacemaker_paused.rc == 0
  retries: 30
  delay: 1
  # Every node runs the command, because a split cluster has several CIBs.
  throttle: 1
  when:
    - not ansible_check_mode
    - __pacemaker_state.services['pacemaker'].state == 'active'

# A failed node may not be in maintenance mode, and would take over the VIPs when Pacemaker stops on the other nodes.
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
