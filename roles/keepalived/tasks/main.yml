---
- name: Refuse to replace a keepalived setup that this role does not manage
  cloudvip.ha.keepalived_instances:
    step: refuse_foreign
    conf: "{{ __keepalived_conf_path }}"
    consumer: "{{ __keepalived_consumer_unit }}"
    model: "{{ keepalived_model }}"
  register: __keepalived_owner
  become: true

- name: Plan the node's keepalived configuration
  ansible.builtin.import_tasks: plan.yml

- name: Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Let keepalived reach cloudvip-vrrp.service and run the health checks under SELinux
  ansible.builtin.import_tasks: selinux.yml

# If one node has drifted, all nodes converge, because a group's first master is chosen among all nodes.
- name: Install, configure and start keepalived, if any node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __keepalived_present_nodes | map('extract', hostvars, ['__keepalived_plan', 'drift', 'found']) is any

- name: Apply VIP changes to the groups that this node holds
  ansible.builtin.import_tasks: apply.yml
