---
# The service would switch forwarding on again. Status 2 is that of a program from before this command.
- name: Close | Stop forwarding what needs SNAT or isolation
  ansible.builtin.shell:
    cmd: |
      set -e
      systemctl stop cloudvip-router.service 'cloudvip-sync*.service'
      test ! -x /usr/sbin/cloudvip || /usr/sbin/cloudvip router close || test $? = 2
    removes: /etc/systemd/system/cloudvip-router.service
