---
- name: Vip_agent | Create the runtime directory
  ansible.builtin.command:
    argv: [systemd-tmpfiles, --create, /usr/lib/tmpfiles.d/cloudvip.conf]
  changed_when: true

- name: Vip_agent | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

# With keepalived, the consumer runs all the time. On a reload it starts its new version and keeps its VIPs.
- name: Vip_agent | Reload cloudvip-vrrp.service
  ansible.builtin.shell:
    cmd: "! systemctl is-active --quiet cloudvip-vrrp.service || systemctl reload cloudvip-vrrp.service"
    removes: /etc/systemd/system/cloudvip-vrrp.service

# The elector service keeps its VIPs when restarted. One whose unit has just been removed cannot start again, and ends by itself.
- name: Vip_agent | Restart the elector service
  listen: Vip_agent | Reload cloudvip-vrrp.service
  ansible.builtin.shell:
    cmd: "! systemctl is-active --quiet cloudvip-elector.service || systemctl restart cloudvip-elector.service"
    removes: /etc/systemd/system/cloudvip-elector.service

- name: Vip_agent | Restart the service that watches the node's health
  listen: Vip_agent | Reload cloudvip-vrrp.service
  ansible.builtin.command:
    argv: [systemctl, try-restart, cloudvip-health.service]
    removes: /etc/systemd/system/multi-user.target.wants/cloudvip-health.service

# Routes, rules and connections stay in the kernel meanwhile.
- name: Vip_agent | Restart the services of a router
  listen: Vip_agent | Reload cloudvip-vrrp.service
  ansible.builtin.command:
    argv: [systemctl, try-restart, cloudvip-router.service, cloudvip-sync*.service]
    removes: /etc/systemd/system/cloudvip-router.service

# It may still be retrying a hook's old URL.
- name: Vip_agent | Restart the notifier
  ansible.builtin.command:
    argv: [systemctl, try-restart, cloudvip-notify.service]
  changed_when: true

- name: Vip_agent | Reload NetworkManager
  ansible.builtin.command:
    argv: [nmcli, general, reload, conf]
  changed_when: true
  when: "'NetworkManager' in vip_agent_vnic.network_managers"

# Restart, not reload: with these files, a restart removes no address. A reload would configure interfaces with a new drop-in
# again. They would lose their addresses for a moment and, with systemd 247, their VIPs for good.
- name: Vip_agent | Restart systemd-networkd
  ansible.builtin.systemd_service:
    name: systemd-networkd.service
    state: restarted
  when: "'systemd-networkd' in vip_agent_vnic.network_managers"
