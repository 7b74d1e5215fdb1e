---
- name: Remove | Stop keepalived, and leave the VIPs where they are
  ansible.builtin.import_tasks: retire.yml

- name: Remove | Delete the role's files, and restore the files that it replaced
  cloudvip.ha.record:
    role: keepalived
    state: absent
  register: keepalived_removed

- name: Remove | Remove the SELinux module that made keepalived permissive
  ansible.builtin.command:
    argv: [semodule, --remove=cloudvip_keepalived]
    removes: /var/lib/selinux/*/active/modules/400/cloudvip_keepalived
