---
# The first two of the three steps that plugins/plugin_utils/_engines/keepalived/transition.py explains. start.yml writes the final configuration.
- name: Transition | Add the new VRRP instances on the nodes that hold their VIPs
  ansible.builtin.import_tasks: configure.yml
  vars:
    __keepalived_instances: "{{ __keepalived_transition.first }}"
  when: __keepalived_transition.first | length > 0

- name: Transition | Reload keepalived
  ansible.builtin.meta: flush_handlers

- name: Transition | Wait until the holders are master of the new instances
  ansible.builtin.import_tasks: elected.yml
  vars:
    __keepalived_instances: "{{ __keepalived_transition.held }}"

- name: Transition | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Transition | Replace the old VRRP instances with the new ones on the backups
  ansible.builtin.import_tasks: configure.yml
  vars:
    __keepalived_instances: "{{ __keepalived_transition.second }}"
  when: __keepalived_transition.second | length > 0

- name: Transition | Reload keepalived
  ansible.builtin.meta: flush_handlers

- name: Transition | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)
