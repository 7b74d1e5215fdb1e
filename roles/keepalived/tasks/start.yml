---
- name: Start | Compare the running VRRP instances with the planned ones
  cloudvip.ha.keepalived_instances:
    step: transition
    conf: "{{ __keepalived_conf_path }}"
    model: "{{ keepalived_model }}"
    features: "{{ __keepalived_present_nodes | select('in', ansible_play_hosts) | map('extract', hostvars, '__keepalived_features') | list }}"
    advert_int: "{{ keepalived_advert_int }}"
    down_timer_adverts: "{{ keepalived_down_timer_adverts }}"
    preempt_delay: "{{ keepalived_preempt_delay }}"
  register: __keepalived_transition

- name: Start | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Start | Change the VRRP instances in steps, so that each VIP stays on its holder
  ansible.builtin.include_tasks: transition.yml
  when: __keepalived_present_nodes | map('extract', hostvars, ['__keepalived_transition', 'needs_steps']) is any

- name: Start | Write the configuration
  ansible.builtin.import_tasks: configure.yml

# Reload the running nodes before a new node starts, so that they have it among their unicast peers.
- name: Start | Reload keepalived if its configuration has changed
  ansible.builtin.meta: flush_handlers

# systemd starts cloudvip-vrrp.service only together with keepalived. If it was stopped since then, a master would claim no VIPs.
- name: Start | Start cloudvip-vrrp.service, which claims and releases the VIPs
  ansible.builtin.systemd_service:
    name: "{{ __keepalived_consumer }}"
    state: started
  when:
    - not __keepalived_plan.drift.is_out_of_service
    # In check mode, a new node does not have the unit yet, even if it has keepalived.
    - not (ansible_check_mode and __keepalived_consumer_unit in __keepalived_plan.drift.paths)

- name: Start | Start keepalived, unless the node is out of service
  ansible.builtin.systemd_service:
    name: "{{ __keepalived_unit }}"
    enabled: true
    state: started
  loop: "{{ __keepalived_units }}"
  loop_control:
    loop_var: __keepalived_unit
  when:
    - not __keepalived_plan.drift.is_out_of_service
    - not (ansible_check_mode and __keepalived_installed | default({}) is changed)
