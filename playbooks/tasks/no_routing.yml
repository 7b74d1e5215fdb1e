---
# Before the node gets its new configuration, by which a later run could no longer tell.
- name: Remove what the role router has set up
  ansible.builtin.include_role:
    name: cloudvip.ha.router
    tasks_from: remove
    rolespec_validate: false
  when: ansible_facts['cloudvip_vnic'].site.routing | default(false) and cloudvip_model.routing is undefined
