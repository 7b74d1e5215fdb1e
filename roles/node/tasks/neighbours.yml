---
# In a plain network, no cloud prevents two devices from using the same address.
- name: Neighbours | Refuse an address that another device has
  cloudvip.ha.call:
    function: refuse_used_addresses
    model: "{{ node_model }}"
  become: true
