---
# Stop the consumers on all nodes first. When the first keepalived stops, another node becomes master; without a consumer, no VIP moves.
- name: Stop | Stop the consumer
  ansible.builtin.systemd_service:
    name: cloudvip-vrrp.service
    state: stopped

# Where the consumer still runs, it would claim the VIPs of the nodes that stop.
- name: Stop | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: keepalived_nodes | default(ansible_play_hosts) | difference(keepalived_absent_nodes | default([]) + ansible_play_hosts) | length > 0

- name: Stop | Read whose configuration keepalived has by now
  cloudvip.ha.call:
    function: find_keepalived_owner
  register: __keepalived_owner
  become: true

- name: Stop | Note that a run disables keepalived, which the next run must not take for a person's decision
  cloudvip.ha.record:
    role: keepalived
    writing: [/etc/systemd/system/multi-user.target.wants/keepalived.service]

- name: Stop | Stop keepalived and keep it from starting
  ansible.builtin.systemd_service:
    name: keepalived.service
    enabled: false
    state: stopped
  when: not __keepalived_owner.is_foreign

- name: Stop | Remove the units
  cloudvip.ha.files:
    record: keepalived
    files: []
    # Not __keepalived_files, which needs the model: `retire` works without one.
    absent:
      - /etc/systemd/system/cloudvip-vrrp.service
      - /etc/systemd/system/keepalived.service.d/cloudvip.conf
  notify: Keepalived | Reload systemd
