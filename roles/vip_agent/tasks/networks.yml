---
- name: Networks | Refuse customer networks whose routes would cut the node off from SSH, DNS or the cloud's API
  cloudvip.ha.call:
    function: refuse_blocking_routes
    model: "{{ vip_agent_model }}"
