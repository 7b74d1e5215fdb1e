---
- name: Keepalived | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

# Reloads keepalived only if it is running; the tasks start it at the right moment. After a reload, a master is a backup until every new health check
# has passed once or, if its virtual router id has changed, until the VRRP timers expire. `cloudvip handover` keeps the VIPs on the node during that
# time.
- name: Keepalived | Reload keepalived
  ansible.builtin.shell:
    cmd: "! systemctl is-active --quiet keepalived.service || { cloudvip handover {{ __keepalived_plan.handover }} && systemctl reload keepalived.service; }"
  changed_when: true
