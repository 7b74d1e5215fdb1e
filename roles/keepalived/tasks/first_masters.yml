---
# The first master of a group claims its VIPs. To avoid a move, that must be the current holder, or the preferred node if there is no holder. So each
# node first starts keepalived with only the groups of which it should become master. The other nodes join these VRRP instances later, and do not
# preempt the master.
- name: First_masters | Check whether keepalived is running
  ansible.builtin.command:
    argv: [systemctl, is-active, keepalived.service]
  register: __keepalived_active
  changed_when: false
  # Exit status 3: the unit is not active. 4: the unit does not exist yet.
  failed_when: __keepalived_active.rc not in [0, 3, 4]
  check_mode: false

- name: First_masters | Read which VIP groups this node holds
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, status, --json]
  register: __keepalived_status
  changed_when: false
  when:
    - not ansible_check_mode
    - __keepalived_active.rc != 0

- name: First_masters | Plan the VRRP instances for the installed keepalived, and choose each group's first master
  ansible.builtin.import_tasks: plan.yml

- name: First_masters | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: First_masters | Start keepalived on the nodes that should become the first master of a group
  when: __keepalived_plan.first_instances | length > 0 and not __keepalived_plan.drift.is_out_of_service
  vars:
    __keepalived_instances: "{{ __keepalived_plan.first_instances }}"
  block:
    - name: First_masters | Write a keepalived.conf with only the groups of which this node should become master
      ansible.builtin.import_tasks: configure.yml

    # `cloudvip handover 60` keeps the VIPs for 60 s, which is longer than keepalived needs to become master.
    - name: First_masters | Keep the VIPs in place until keepalived is master
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, handover, "60"]
      changed_when: true

    - name: First_masters | Start keepalived
      ansible.builtin.systemd_service:
        name: keepalived.service
        enabled: true
        state: started

    - name: First_masters | Wait until this node is master of its initial groups
      ansible.builtin.import_tasks: elected.yml

    # Otherwise a failover in the rest of the 60 s would leave the VIPs on two nodes.
    - name: First_masters | Let keepalived decide from now on where the VIPs are
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, handover, "0"]
      changed_when: true
      when:
        - not ansible_check_mode
        - __keepalived_instances | map(attribute='marker') | difference(__keepalived_markers.stdout.split()) | length == 0
