---
- name: Plan | Learn which keywords this keepalived knows
  cloudvip.ha.keepalived_features:
    keywords: [down_timer_adverts]
  register: __keepalived_features

- name: Plan | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Plan | Work out the VRRP instances
  cloudvip.ha.keepalived_plan:
    model: "{{ keepalived_model }}"
    nodes: "{{ __keepalived_present_nodes }}"
    features: __keepalived_features
    statuses: __keepalived_status
    advert_int: "{{ keepalived_advert_int }}"
    down_timer_adverts: "{{ keepalived_down_timer_adverts }}"
    preempt_delay: "{{ keepalived_preempt_delay }}"
  register: __keepalived_plan
