---
# keepalived does not manage the VIPs. Each VRRP instance has a marker address on lo instead, and cloudvip-vrrp.service claims the master's VIPs.
# Give up after 45 s without failing: a node whose health checks fail never becomes master, and another node should then get the group.
- name: Elected | Wait until this node is master of the groups that it has to serve
  ansible.builtin.command:
    argv: [ip, -brief, -4, address, show, dev, lo]
  register: __keepalived_markers
  changed_when: false
  until: >-
    __keepalived_instances | map(attribute='marker') | difference(__keepalived_markers.stdout.split()) | length == 0
    or __keepalived_markers.attempts >= 45
  retries: 45
  delay: 1
