---
- name: Preflight | Refuse to replace an unmanaged keepalived setup, or lines added to keepalived.conf by hand
  cloudvip.ha.keepalived_instances:
    step: preflight
    conf: "{{ __keepalived_conf_path }}"
    consumer: "{{ __keepalived_consumer_unit }}"
    model: "{{ keepalived_model | default(omit) }}"
    former: "{{ ansible_facts['cloudvip_vnic'].site.groups | default({}) }}"
  register: __keepalived_owner
  become: true
