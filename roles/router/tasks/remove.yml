---
- name: Remove | Check whether cloudvip-router.service is installed
  ansible.builtin.stat:
    path: /etc/systemd/system/cloudvip-router.service
  register: __router_service

# Stop the services first, or they would restore the routes and the table.
- name: Remove | Stop the router services, and delete the routes and the nftables table
  ansible.builtin.shell:
    cmd: |
      set -e
      systemctl stop cloudvip-router.service 'cloudvip-sync*.service' 'cloudvip-conntrackd@*.service'
      rm -f /etc/systemd/system/multi-user.target.wants/cloudvip-conntrackd@*.service
      /usr/sbin/cloudvip router remove
    removes: /usr/sbin/cloudvip
  when: __router_service.stat.exists

- name: Remove | Delete the router's units and the conntrackd configuration
  cloudvip.ha.record:
    role: router
    state: absent
  register: router_removed
