---
- name: References | Give the VIPs their floating IPs
  ansible.builtin.import_tasks: step.yml
  vars:
    __openstack_step: references
    __openstack_title: Give the VIPs their floating IPs
