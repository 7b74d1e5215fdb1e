---
# How a node leaves service and comes back. Each node has registered `update_status`, and the play sets `update_order`, the nodes of its cluster.
update_engine: "{{ (update_status.stdout | from_json).engine }}"
update_held: "{{ (update_status.stdout | from_json).groups | dict2items | selectattr('value.claimed') | map(attribute='key') | list }}"
update_others: "{{ update_order | difference([inventory_hostname]) }}"
update_leave: "{{ update_commands[update_engine][0] }}"
update_return: "{{ update_commands[update_engine][1] }}"
update_commands:
  pacemaker:
    - [crm_standby, --node, "{{ inventory_hostname }}", --update, "on"]
    - [crm_standby, --node, "{{ inventory_hostname }}", --delete]
  keepalived:
    - [systemctl, disable, --now, keepalived.service]
    - [systemctl, enable, --now, keepalived.service]

# The daemons that still run on a node that is out of service, and which of them ran and were enabled before the update.
update_daemons:
  pacemaker: [pacemaker.service, corosync-qdevice.service, corosync.service]
  keepalived: [cloudvip-vrrp.service]
update_running: "{{ update_units.states | dict2items | selectattr('value', 'eq', 'active') | map(attribute='key') | list }}"
update_enabled: "{{ update_units.started }}"
