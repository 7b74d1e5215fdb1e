---
- name: Networks | Refuse those whose routes would cut the node off from SSH, DNS or the cloud's API
  cloudvip.ha.refusals:
    of: [networks]
    model: "{{ vip_agent_model }}"
