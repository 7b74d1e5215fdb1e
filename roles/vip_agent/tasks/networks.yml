---
- name: Networks | Refuse customer networks whose routes would cut the node off from SSH, DNS or the cloud's API
  cloudvip.ha.preflight:
    step: routes
    model: "{{ vip_agent_model }}"
