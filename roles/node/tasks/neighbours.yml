---
# In a plain network, no cloud prevents two devices from using the same address.
- name: Neighbours | Refuse an address that another device has
  cloudvip.ha.call:
    function: check_model_on_node
    of: [neighbours]
    model: "{{ node_model }}"
  become: true
