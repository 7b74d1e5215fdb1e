---
# Removing either engine leaves the VIPs in place, so the uninstallation triggers no failover between the nodes.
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

- name: Stop forwarding between customer networks before their isolation is removed
  ansible.builtin.import_role:
    name: cloudvip.ha.router
    tasks_from: close

- name: Remove cloudvip's firewall rules
  ansible.builtin.import_role:
    name: cloudvip.ha.firewall
    tasks_from: remove

- name: Remove the routes, SNAT and isolation of a router
  ansible.builtin.import_role:
    name: cloudvip.ha.router
    tasks_from: remove

- name: Remove the VIPs from the interfaces, and uninstall the agent
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: remove

- name: Remove cloudvip's system settings
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: remove

- name: Remove Oracle's CLI, unless it was installed as a distribution package
  cloudvip.ha.record:
    role: oci_cli
    state: absent
  register: strip_oci_cli

- name: Collect the items that the roles have left on the node
  ansible.builtin.set_fact:
    uninstall_leftovers: >-
      {{ [pacemaker_removed, keepalived_removed, firewall_removed, firewall_unloaded, router_removed, vip_agent_guard_removed, vip_agent_removed,
          node_removed, strip_oci_cli] | map(attribute='left', default=[]) | flatten }}
