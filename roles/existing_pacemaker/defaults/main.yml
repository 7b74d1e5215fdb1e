---
existing_pacemaker_model: "{{ cloudvip_model }}"
