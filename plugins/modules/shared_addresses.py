# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action shared_addresses."""

DOCUMENTATION = r"""
module: shared_addresses
short_description: Refuse a VIP that two clusters of a run both have (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Compares the plans that the role of a cloud has registered for the clusters of the play. Run it once for all.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  plan:
    description: The variable in which the first node of each cluster has its plan.
    type: str
    required: true
  objects:
    description: The key of the plan with the VIPs' objects by address. Each has C(subnet_id).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Refuse a VIP that two clusters have
  cloudvip.ha.shared_addresses:
    plan: __oci_done
    objects: vips
  run_once: true
"""

RETURN = r"""
msg:
  description: One line for each such VIP.
  returned: failure
  type: str
"""
