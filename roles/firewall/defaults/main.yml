---
firewall_model: "{{ cloudvip_model if cloudvip_model is defined else lookup('cloudvip.ha.cluster', 'model') }}"
firewall_provider: auto
firewall_pcs: "{{ pacemaker_pcs_password | default('', true) | string | length > 0 }}"
firewall_keep_open: false
