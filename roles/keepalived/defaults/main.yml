---
keepalived_model: "{{ cloudvip_model if cloudvip_model is defined else lookup('cloudvip.ha.cluster', 'model') }}"
keepalived_nodes: "{{ cloudvip_nodes if cloudvip_nodes is defined else lookup('cloudvip.ha.cluster', 'nodes') }}"
keepalived_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
keepalived_profile: "{{ keepalived_model.profile | default('balanced') }}"

# The other nodes replace a master that has been silent for advert_int * down_timer_adverts seconds.
keepalived_advert_int: "{{ __keepalived_profiles[keepalived_profile].advert_int }}"
keepalived_down_timer_adverts: "{{ __keepalived_profiles[keepalived_profile].down_timer_adverts }}"

keepalived_startup_delay: 2
# Seconds after which a preferred node takes its groups back. Null turns this preemption off.
keepalived_preempt_delay:
