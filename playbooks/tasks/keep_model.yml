---
- name: Keep the model on each node
  ansible.builtin.set_fact:
    cloudvip_model: "{{ cloudvip_newest_model }}"
