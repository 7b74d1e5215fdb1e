---
- name: Remove | Check whether the role has written a configuration file for Oracle's ocid daemon
  ansible.builtin.stat:
    path: "{{ __node_ocid_file }}"
  register: __node_ocid_file_stat

- name: Remove | Check whether the role's sysctl file makes the node a router
  ansible.builtin.command:
    argv: [grep, --fixed-strings, --no-messages, net.ipv4.ip_forward = 1, "{{ __node_kernel_path }}"]
  register: __node_forwards
  changed_when: false
  failed_when: false
  check_mode: false

- name: Remove | End the forwarding of a router
  ansible.builtin.include_tasks: former_router.yml
  vars:
    __node_later_model: {groups: []}
  when: __node_forwards.rc == 0

- name: Remove | Delete the role's configuration files for sysctls and automatic updates
  cloudvip.ha.record:
    role: node
    state: absent
  register: node_removed

- name: Remove | Restart ocid so that it configures the interfaces again
  ansible.builtin.include_tasks: ocid.yml
  when: __node_ocid_file_stat.stat.exists
