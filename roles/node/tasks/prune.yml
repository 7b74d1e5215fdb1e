---
- name: Prune | Give a former router its forwarding setting back
  when: node_model.get('forwarding') == 'none' and 'net.ipv4.ip_forward = 1' in __node_kept_settings
  block:
    - name: Prune | Read whether the node forwarded before it became a router
      cloudvip.ha.record:
        role: node
        settings: [net.ipv4.ip_forward]
      register: __node_recorded

    # The kernel would go on forwarding until the next boot. Containers and VPNs may have come to depend on that, so their hosts are left alone.
    - name: Prune | Switch forwarding off if it was off, unless the node has a bridge or a tunnel
      ansible.builtin.shell:
        cmd: test -n "$(for kind in bridge tun wireguard; do ip link show type $kind; done; ip xfrm state)" || sysctl --write net.ipv4.ip_forward=0
      register: __node_forwarding_off
      changed_when: __node_forwarding_off.stdout is truthy
      when: __node_recorded.former_settings['net.ipv4.ip_forward'] != '1'

- name: Prune | Remove the sysctls that only the previous configuration needed
  ansible.builtin.include_tasks: forwarding.yml
  vars:
    __node_is_pruning: true
  when: __node_kept_settings is truthy
