---
- name: Remove | Look for the service of a router
  ansible.builtin.stat:
    path: /etc/systemd/system/cloudvip-router.service
  register: __router_service

# Stopping the services first keeps them from putting everything back.
- name: Remove | Stop the services, and delete the routes and the table of nftables
  ansible.builtin.shell:
    cmd: |
      set -e
      systemctl stop cloudvip-router.service 'cloudvip-sync*.service' 'cloudvip-conntrackd@*.service'
      rm -f /etc/systemd/system/multi-user.target.wants/cloudvip-conntrackd@*.service
      /usr/sbin/cloudvip router remove
    removes: /usr/sbin/cloudvip
  when: __router_service.stat.exists

- name: Remove | Delete the units and the configuration of conntrackd
  cloudvip.ha.record:
    role: router
    state: absent
  register: router_removed
