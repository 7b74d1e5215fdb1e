# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action drill_setup."""

DOCUMENTATION = r"""
module: drill_setup
short_description: Plan a drill (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Says what to do to the holder of a VIP group. Fails if a drill would do harm. Run it once for the play.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  answers:
    description: The variable in which each node has the result of M(cloudvip.ha.node_status).
    type: str
    required: true
  kind:
    description: What happens to the holder, as C(drill_kind).
    type: str
    default: move
  group:
    description: The VIP group. By default the first one that a node holds.
    type: str
    default: ""
  prober:
    description: The host that pings the VIPs.
    type: str
    required: true
  flows:
    description: More addresses to ping, as a list or as a text with commas.
    type: raw
    default: ""
  connections:
    description: How many TCP connections the prober holds open to the first of O(flows).
    type: int
    default: 0
  server:
    description: The host of the inventory that has this address.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Plan the drill
  cloudvip.ha.drill_setup:
    nodes: [web1, web2]
    answers: asked
    prober: localhost
  register: planned
  run_once: true
"""

RETURN = r"""
holder:
  description: The node to disturb.
  returned: success
  type: str
command:
  description: The shell command that prints the time and disturbs it.
  returned: success
  type: str
seconds:
  description: When the node ends the disturbance by itself.
  returned: success
  type: int
pinged:
  description: The addresses to ping, each with its name.
  returned: success
  type: dict
token:
  description: The random text by which the holder knows the pings of this drill.
  returned: success
  type: str
"""
