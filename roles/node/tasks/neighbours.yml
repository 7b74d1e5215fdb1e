---
# In a plain network, no cloud prevents two devices from using the same address.
- name: Neighbours | Refuse an address that another device has
  cloudvip.ha.refusals:
    of: [neighbours]
    model: "{{ node_model }}"
  become: true
