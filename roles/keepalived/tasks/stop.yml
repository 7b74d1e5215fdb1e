---
- name: Stop | Have the node start cloudvip-vrrp.service again if this run ends while keepalived runs
  cloudvip.ha.watchdog:
    unit: keepalived.service
    # With status 5, the run has got far enough to remove the unit.
    script: systemctl start cloudvip-vrrp.service || test $? = 5
    arguments: []

# Stop cloudvip-vrrp.service on all nodes first. When the first keepalived stops, another node becomes master, but without that service no VIP moves.
- name: Stop | Stop cloudvip-vrrp.service, which claims and releases the VIPs
  ansible.builtin.systemd_service:
    name: cloudvip-vrrp.service
    state: stopped

# A failed node may still run cloudvip-vrrp.service, and would claim the VIPs when keepalived stops on the other nodes.
- name: Stop | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: keepalived_nodes | default(ansible_play_hosts) | difference(keepalived_absent_nodes | default([]) + ansible_play_hosts) | length > 0

- name: Stop | Check whether keepalived.conf is still the file that this role has written
  cloudvip.ha.keepalived_instances:
    step: owner
    conf: "{{ __keepalived_conf_path }}"
  register: __keepalived_owner
  become: true

- name: Stop | Record that the playbook, and not an operator, disables keepalived
  cloudvip.ha.record:
    role: keepalived
    pending_files: [/etc/systemd/system/multi-user.target.wants/keepalived.service]

- name: Stop | Stop and disable keepalived
  ansible.builtin.systemd_service:
    name: keepalived.service
    enabled: false
    state: stopped
  when: not __keepalived_owner.is_foreign

- name: Stop | Remove cloudvip-vrrp.service and the drop-in for keepalived
  cloudvip.ha.files:
    record: keepalived
    files: []
    # The paths are repeated here, because __keepalived_files needs the model and `retire` has to work without one.
    absent:
      - /etc/systemd/system/cloudvip-vrrp.service
      - /etc/systemd/system/keepalived.service.d/cloudvip.conf
  notify: Keepalived | Reload systemd
