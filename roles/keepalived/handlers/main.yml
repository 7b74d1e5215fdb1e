---
- name: Keepalived | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

# Never starts keepalived; `first_masters.yml` and `start.yml` do that at the right moment. After a reload, a master is a backup until every new
# health check has passed once, or until the timers have run out if its router id has changed. `handover` keeps its VIPs in place meanwhile.
- name: Keepalived | Reload keepalived
  ansible.builtin.shell:
    cmd: "! systemctl is-active --quiet keepalived.service || { cloudvip handover {{ __keepalived_plan.handover }} && systemctl reload keepalived.service; }"
  changed_when: true
