---
# The kernel would go on forwarding until the next boot.
- name: Prune | End the forwarding of a former router
  when: "'net.ipv4.ip_forward = 1' in __node_kept_settings"
  block:
    - name: Prune | Read whether the node forwarded before it became a router
      cloudvip.ha.record:
        role: node
        settings: [net.ipv4.ip_forward]
      register: __node_recorded

    - name: Prune | Find out whether the node's owner needs forwarding
      cloudvip.ha.operation:
        step: plan_former_router
        before: "{{ __node_recorded.former_settings }}"
      register: __node_former_router

    - name: Prune | Switch forwarding off, or keep the interfaces apart if containers or VPNs need it
      ansible.builtin.command:
        argv: "{{ __node_former_router.command }}"
      changed_when: true
      when: __node_former_router.command is truthy

- name: Prune | Remove the sysctls that only the previous configuration needed
  ansible.builtin.include_tasks: forwarding.yml
  vars:
    __node_is_pruning: true
  when: __node_kept_settings is truthy
