---
# Stop the consumers on all nodes first. When the first keepalived stops, another node becomes master; without a consumer, no VIP moves.
- name: Units | Stop the consumer
  ansible.builtin.systemd_service:
    name: cloudvip-vrrp.service
    state: stopped

# Where the consumer still runs, it would claim the VIPs of the nodes that stop.
- name: Units | Stop if another node of the cluster has failed
  ansible.builtin.meta: end_host
  when: keepalived_nodes | default(ansible_play_hosts) | difference(keepalived_absent_nodes | default([]) + ansible_play_hosts) | length > 0

- name: Units | Read whose configuration keepalived has by now
  ansible.builtin.import_tasks: read.yml

- name: Units | Stop keepalived and keep it from starting
  ansible.builtin.systemd_service:
    name: keepalived.service
    enabled: false
    state: stopped
  when: not __keepalived_foreign

- name: Units | Remove the units
  cloudvip.ha.files:
    record: keepalived
    files: []
    # Paths instead of __keepalived_units, whose contents need the model: `retire` works without one.
    absent:
      - /etc/systemd/system/cloudvip-vrrp.service
      - /etc/systemd/system/keepalived.service.d/cloudvip.conf
  notify: Keepalived | Reload systemd
