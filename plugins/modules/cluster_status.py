#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/cluster_status.py, which has the code.

DOCUMENTATION = r"""
module: cluster_status
short_description: Read the nodes' status and history, give the verdict, and explain a connection
  (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - Nothing is changed.
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      read: Return in C(answer) the result of C(cloudvip status --json), also for an unreachable
        node. Call it as root.
      judge: Return the C(report) for the user, the C(failures) by node, and the nodes that
        C(passed). Call it once for the play.
      merge_histories: Merge the move histories that the nodes have registered in the variable
        C(results), and return the C(lines).
      follow_connection: Return in C(answer) the result of C(cloudvip explain --json), also
        for an unreachable node. Call it as root.
      join_explanations: Return the report's C(lines), and whether the connection C(passes)
        on all nodes. Call it once for the play.
  ask:
    description: Whether to connect to the node at all. For V(read).
    type: bool
  fresh:
    description: Whether to bypass the node's cache of the cloud and the fence devices, as a
      planned move requires. For V(read).
    type: bool
  wait:
    description: For how many seconds to poll while the node is not ready for a takeover. The
      result's C(obstacle) then has the reason. With C(fresh), a permanent cause ends the wait
      at once. For V(read).
    type: int
  quorum:
    description: Whether to wait also until the cluster would keep its quorum without one more
      node. For V(read).
    type: bool
  cluster:
    description: The node's cluster. It is returned for C(judge_clusters), as are its C(nodes)
      and the C(present) ones. For V(read).
    type: str
  nodes:
    description: The nodes of the cluster. For V(read), V(merge_histories).
    type: list
    elements: str
  present:
    description: The cluster's nodes that are not listed as absent. For V(read).
    type: list
    elements: str
  known:
    description: An answer that this run has already read and that nothing has outdated, to
      return instead of a new one. For V(read).
    type: dict
  hosts:
    description: The nodes whose clusters are judged. For V(judge), V(join_explanations).
    type: list
    elements: str
  answers:
    description: The variable in which each of the C(hosts) has registered the result of C(read_node_status).
      For V(judge).
    type: str
  cloud:
    description: The variable in which a cluster's first node may have the cloud's problems,
      from C(examine_cloud.yml). For V(judge).
    type: str
  expected:
    description: The nodes with which the run began. A cluster with none of them among C(hosts)
      has failed. For V(judge).
    type: list
    elements: str
  strict:
    description: Whether every problem is a failure, and not only VIPs that are not served or
      would not fail over. For V(judge).
    type: bool
  timeout:
    description: For how many seconds to wait for transient problems to clear. For V(judge).
    type: int
  began:
    description: The monotonic time of the first round, as the previous round returned it; 0
      in the first round. For V(judge).
    type: float
  results:
    description: The variable in which each node has registered the output of C(cloudvip history
      --json). For V(merge_histories).
    type: str
  source:
    description: The client's address, or the name of its network. For V(follow_connection).
    type: str
  target:
    description: The server's address or name, and after a colon its port. For V(follow_connection).
    type: str
  protocol:
    description: C(tcp), C(udp) or C(icmp); if it is empty, C(tcp) with a port and C(icmp) without
      one. For V(follow_connection).
    type: str
  interface:
    description: The interface on which the connection arrives; if it is empty, that of the
      way back. For V(follow_connection).
    type: str
  explained:
    description: The variable in which each of the C(hosts) has registered the result of C(follow_connection).
      For V(join_explanations).
    type: str
"""

EXAMPLES = r"""
- name: Read the nodes' status
  cloudvip.ha.cluster_status:
    step: read
    fresh: true
"""
