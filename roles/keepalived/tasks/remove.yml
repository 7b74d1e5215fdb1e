---
- name: Remove | Read the present configuration
  ansible.builtin.import_tasks: read.yml

- name: Remove | Stop keepalived, and leave the VIPs where they are
  ansible.builtin.import_tasks: retire.yml

- name: Remove | Delete a configuration that is of this role
  when: __keepalived_mark in __keepalived_conf.stdout_lines
  block:
    - name: Remove | List the directories for people's own lines
      ansible.builtin.find:
        paths: /etc/keepalived/conf.d
        patterns: cloudvip.conf
        recurse: true
      register: __keepalived_own

    - name: Remove | Delete the configuration without people's own lines
      cloudvip.ha.files:
        files: []
        absent: "{{ ['/etc/keepalived/keepalived.conf'] + (__keepalived_own.files | map(attribute='path') | list) }}"

    - name: Remove | Confine keepalived again
      ansible.builtin.command:
        argv: [semodule, --remove=cloudvip_keepalived]
        removes: /var/lib/selinux/*/active/modules/400/cloudvip_keepalived
