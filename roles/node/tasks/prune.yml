---
# The kernel would go on forwarding until the next boot.
- name: Prune | End the forwarding of a former router
  ansible.builtin.include_tasks: former_router.yml
  vars:
    __node_later_model: "{{ node_model }}"
  when: "'net.ipv4.ip_forward = 1' in __node_kept_settings"

- name: Prune | Remove the sysctls that only the previous configuration needed
  ansible.builtin.include_tasks: forwarding.yml
  vars:
    __node_is_pruning: true
  when: __node_kept_settings is truthy
