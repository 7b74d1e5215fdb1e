---
- name: Remove | Stop keepalived, and leave the VIPs where they are
  ansible.builtin.import_tasks: retire.yml

- name: Remove | Delete what the role has written, and put back what was there
  cloudvip.ha.record:
    role: keepalived
    state: absent
  register: keepalived_removed

- name: Remove | Confine keepalived again
  ansible.builtin.command:
    argv: [semodule, --remove=cloudvip_keepalived]
    removes: /var/lib/selinux/*/active/modules/400/cloudvip_keepalived
