---
# Stop cloudvip-router.service first, or it would enable forwarding again. An older agent without `router close` exits with status 2.
- name: Close | Stop forwarding traffic that needs SNAT or isolation
  ansible.builtin.shell:
    cmd: |
      set -e
      systemctl stop cloudvip-router.service 'cloudvip-sync*.service'
      test ! -x /usr/sbin/cloudvip || /usr/sbin/cloudvip router close || test $? = 2
    removes: /etc/systemd/system/cloudvip-router.service
