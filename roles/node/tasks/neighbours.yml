---
# In a plain network, no cloud prevents duplicate addresses, so probe for them by ARP and neighbour solicitation.
- name: Neighbours | Refuse a VIP address that another device on the network already uses
  cloudvip.ha.preflight:
    step: used_addresses
    model: "{{ node_model }}"
  become: true
