# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action node_status."""

DOCUMENTATION = r"""
module: node_status
short_description: Ask a node for its status (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Runs C(cloudvip status --json). A node that does not answer is a result, not a failure.
  - Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  ask:
    description: Whether to connect to the node. If not, the answer is empty.
    type: bool
    default: true
  fresh:
    description:
      - Whether the answer decides about a planned move. The node then asks the cloud and its fence devices again.
      - O(wait) then ends at once for a cause that does not go away by itself.
    type: bool
    default: false
  wait:
    description: For how many seconds to ask again while the node would not take over.
    type: int
    default: 0
  quorum:
    description: Whether to wait as well until the cluster would keep its quorum without one more node.
    type: bool
    default: false
  cluster:
    description: For M(cloudvip.ha.verdict), the name of the node's cluster.
    type: str
  nodes:
    description: For M(cloudvip.ha.verdict), the nodes of that cluster.
    type: list
    elements: str
  present:
    description: For M(cloudvip.ha.verdict), those that are not listed as absent.
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Wait until the node would take over
  cloudvip.ha.node_status:
    wait: 60
  register: asked
"""

RETURN = r"""
answer:
  description: The result of the command, or in C(msg) why it could not run. The options are returned beside it.
  returned: always
  type: dict
obstacle:
  description: Why the node would not take over. Empty if it would.
  returned: if O(wait) is not 0 and the node is reachable
  type: str
"""
