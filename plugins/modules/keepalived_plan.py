# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action keepalived_plan."""

DOCUMENTATION = r"""
module: keepalived_plan
short_description: Work out the VRRP instances of a node (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Uses only the keywords that the keepalived of every present node knows.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model.
    type: dict
    required: true
  nodes:
    description: The nodes that the run has.
    type: list
    elements: str
    required: true
  features:
    description: The variable in which each of them has the result of M(cloudvip.ha.keepalived_features).
    type: str
    required: true
  statuses:
    description: The variable in which those on which keepalived does not run may have C(cloudvip status --json).
    type: str
    required: true
  advert_int:
    description: Seconds between two adverts of a master.
    type: float
    required: true
  down_timer_adverts:
    description: After how many missing adverts the others replace it.
    type: int
    required: true
  preempt_delay:
    description: Seconds after which a node takes a group back from a less preferred one. Empty for never.
    type: raw
"""

EXAMPLES = r"""
- name: Work out the instances
  cloudvip.ha.keepalived_plan:
    model: "{{ cloudvip_model }}"
    nodes: [vr1, vr2]
    features: features
    statuses: status
    advert_int: 0.1
    down_timer_adverts: 12
"""

RETURN = r"""
instances:
  description: The instance of each VIP group.
  returned: success
  type: list
  elements: dict
first_instances:
  description: Those that get their first master on this node.
  returned: success
  type: list
  elements: dict
own_files:
  description: One file in each directory for people's own lines.
  returned: success
  type: list
  elements: str
handover:
  description: For how many seconds the consumer keeps its VIPs in place during a reload of keepalived.
  returned: success
  type: int
"""
