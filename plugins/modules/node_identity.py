# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action node_identity."""

DOCUMENTATION = r"""
module: node_identity
short_description: Learn who a node is in its cloud, and its interfaces (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Runs the module that the cloud's record names, which sets the fact C(cloudvip_vnic).
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  cloud:
    description: The value of C(cloudvip_cloud).
    type: raw
  absent:
    description: Whether a person has listed the node as absent.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Learn the interfaces
  cloudvip.ha.node_identity:
    cloud: oci
"""

RETURN = r"""
engines:
  description: The units of engines that run on the node, as C(systemctl list-units) prints them.
  returned: with O(absent=true)
  type: str
"""
