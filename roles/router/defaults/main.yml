---
router_model: "{{ cloudvip_model }}"
