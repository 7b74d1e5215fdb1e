---
- name: Vip_agent | Create the runtime directory
  ansible.builtin.command:
    argv: [systemd-tmpfiles, --create, /usr/lib/tmpfiles.d/cloudvip.conf]
  changed_when: true

- name: Vip_agent | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

# With keepalived, cloudvip-vrrp.service is a long-running process. A reload executes the new version of the agent, and keeps the VIPs.
- name: Vip_agent | Reload cloudvip-vrrp.service
  ansible.builtin.shell:
    cmd: "! systemctl is-active --quiet cloudvip-vrrp.service || systemctl reload cloudvip-vrrp.service"
    removes: /etc/systemd/system/cloudvip-vrrp.service

# A restart of the elector service keeps the VIPs. If its unit has just been removed, skip the restart: the service exits by itself.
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

# Routes, rules and conntrack entries stay in the kernel during the restart.
- name: Vip_agent | Restart the services of a router
  listen: Vip_agent | Reload cloudvip-vrrp.service
  ansible.builtin.command:
    argv: [systemctl, try-restart, cloudvip-router.service, cloudvip-sync*.service]
    removes: /etc/systemd/system/cloudvip-router.service

# The running notifier may still be retrying the old URL of a hook.
- name: Vip_agent | Restart the notifier
  ansible.builtin.command:
    argv: [systemctl, try-restart, cloudvip-notify.service]
  changed_when: true

- name: Vip_agent | Reload NetworkManager
  ansible.builtin.command:
    argv: [nmcli, general, reload, conf]
  changed_when: true
  when: "'NetworkManager' in vip_agent_vnic.network_managers"

# Restart instead of reloading: with this role's network files, a restart removes no address. A reload would reconfigure each interface that has a new
# drop-in, which removes its addresses for a moment and, with systemd 247, its VIPs permanently.
- name: Vip_agent | Restart systemd-networkd
  ansible.builtin.systemd_service:
    name: systemd-networkd.service
    state: restarted
  when:
    - "'systemd-networkd' in vip_agent_vnic.network_managers"
    # In a cluster that somebody else has built, nothing is restarted.
    - __vip_agent_plan.has_own_engine
