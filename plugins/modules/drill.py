#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/drill.py, which has the code.

DOCUMENTATION = r"""
module: drill
short_description: Plan and evaluate a failover drill (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - The tasks of drill.yml cause the fault and measure the outage.
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      plan: Return the plan of a failover drill, with a random C(token) that identifies its
        pings. Refuse an unsafe drill.
      plan_public: Return the drill's plan changed to ping the VIPs' public addresses, or unchanged
        if no VIP has one.
      examine_holder: Refuse a link that the holder might not restore. Return the C(service_seconds)
        by which all waits are longer.
      await_node: Wait while the node shuts down, restores its link, or starts or stops a service.
        A timeout raises no error.
      judge: Return whether a drill has succeeded (C(well)), its C(summary), and its HTML report
        (C(page)).
  nodes:
    description: The nodes of the cluster. For V(plan), V(judge).
    type: list
    elements: str
  answers:
    description: The variable in which each node has registered the step C(read) of C(cluster_status).
      For V(plan), V(judge).
    type: str
  prober:
    description: The host that pings the VIPs. For V(plan).
    type: str
  kind:
    description: The kind of fault. For V(plan).
    type: str
  group:
    description: The VIP group whose holder gets the fault. For V(plan).
    type: str
  flows:
    description: Further addresses to ping, behind routers. For V(plan).
    type: raw
  connections:
    description: How many TCP connections to keep open. For V(plan).
    type: int
  server:
    description: The host that answers these connections. For V(plan).
    type: str
  interface:
    description: The interface whose link is taken down. For V(plan).
    type: str
  port:
    description: The port at which it answers them. For V(plan).
    type: int
  plan:
    description: The result of the step C(plan).
    type: dict
  public:
    description: The VIPs' public addresses. For V(plan_public).
    type: dict
  service_seconds:
    description: The time that the services may take to stop and start. For V(await_node).
    type: int
  journals:
    description: The variable in which each node has registered its journal. For V(judge).
    type: str
  measured:
    description: The outages that the prober has seen. For V(judge).
    type: dict
  survival:
    description: What has become of the TCP connections. For V(judge).
    type: dict
  began:
    description: The time of the fault. For V(judge).
    type: float
  trigger:
    description: The result of the command that has caused the fault. For V(judge).
    type: dict
  path:
    description: The file of the HTML report. For V(judge).
    type: str
"""

EXAMPLES = r"""
- name: Plan the drill, and refuse an unsafe one
  cloudvip.ha.drill:
    step: plan
    nodes: '{{ ansible_play_hosts_all }}'
    answers: drill_before
    kind: '{{ drill_kind | default(''move'') }}'
    group: '{{ drill_group | default('''') }}'
    prober: '{{ drill_prober }}'
    flows: '{{ drill_flows | default([]) }}'
    connections: '{{ drill_connections | default(0) }}'
    server: '{{ drill_server | default('''') }}'
    port: '{{ drill_port }}'
    interface: '{{ drill_interface | default('''') }}'
"""
