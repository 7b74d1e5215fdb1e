---
- name: Networks | Refuse those whose routes would cut the node off from SSH, DNS or the cloud's API
  cloudvip.ha.call:
    function: check_model_on_node
    of: [networks]
    model: "{{ vip_agent_model }}"
