---
- name: Networks | Refuse those whose routes would cut the node off from SSH, DNS or the cloud's API
  cloudvip.ha.network_review:
    model: "{{ vip_agent_model }}"
    vnic: "{{ vip_agent_vnic }}"
