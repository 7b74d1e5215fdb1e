---
# Both leave the VIPs where they are, so no node takes over what another one lets go.
- name: Remove Pacemaker's configuration
  ansible.builtin.import_role:
    name: cloudvip.ha.pacemaker
    tasks_from: remove

- name: Remove keepalived's configuration
  ansible.builtin.import_role:
    name: cloudvip.ha.keepalived
    tasks_from: remove

- name: Stop if a node of the cluster has failed
  ansible.builtin.import_tasks: skip_failed_clusters.yml

- name: Stop forwarding between customers, before their isolation goes
  ansible.builtin.import_role:
    name: cloudvip.ha.router
    tasks_from: close

- name: Remove the rules from the firewall
  ansible.builtin.import_role:
    name: cloudvip.ha.firewall
    tasks_from: remove

- name: Remove the routes, SNAT and isolation of a router
  ansible.builtin.import_role:
    name: cloudvip.ha.router
    tasks_from: remove

- name: Take the VIPs off the interfaces and remove the mover
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: remove

- name: Remove the settings of the system
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: remove

- name: Remove Oracle's CLI, unless a package has brought it
  cloudvip.ha.record:
    role: oci_cli
    state: absent
  register: strip_oci_cli

- name: Collect what stays on the node
  ansible.builtin.set_fact:
    strip_left: >-
      {{ [pacemaker_removed, keepalived_removed, firewall_removed, firewall_unloaded, router_removed, vip_agent_guard_removed, vip_agent_removed,
          node_removed, strip_oci_cli] | map(attribute='left', default=[]) | flatten }}
