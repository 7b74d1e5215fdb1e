---
- name: Preflight | Refuse to replace an unmanaged keepalived setup, or lines added to keepalived.conf by hand
  cloudvip.ha.keepalived_instances:
    step: preflight
    conf: "{{ __keepalived_conf_path }}"
    consumer: "{{ __keepalived_consumer_unit }}"
    # This entry point also works before the role node has examined the nodes and built the model.
    model: "{{ keepalived_model | default(omit) if 'cloudvip_vnic' in ansible_facts else omit }}"
    former: "{{ ansible_facts['cloudvip_vnic'].site.groups | default({}) }}"
  register: __keepalived_owner
  become: true
