---
# The kernel would go on forwarding until the next boot. Containers and VPNs may depend on that, so their hosts are left alone.
- name: Prune | Switch forwarding off on a former router, unless it has a bridge or a tunnel
  ansible.builtin.shell:
    cmd: test -n "$(for kind in bridge tun wireguard; do ip link show type $kind; done; ip xfrm state)" || sysctl --write net.ipv4.ip_forward=0
  register: __node_forwarding_off
  changed_when: __node_forwarding_off.stdout is truthy
  when: node_model.get('forwarding') == 'none' and 'net.ipv4.ip_forward = 1' in __node_kept_settings

- name: Prune | Remove the sysctls that only the previous configuration needed
  ansible.builtin.include_tasks: forwarding.yml
  vars:
    __node_is_pruning: true
  when: __node_kept_settings is truthy
