# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action plan."""

DOCUMENTATION = r"""
module: plan
short_description: Decide which roles a run plays in each cluster (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Run it once, when each node has the result of M(cloudvip.ha.survey) in C(run_survey).
extends_documentation_fragment: cloudvip.ha.attributes.info
"""

EXAMPLES = r"""
- name: Decide which roles a run plays in each cluster
  cloudvip.ha.plan:
  run_once: true
"""

RETURN = r"""
roles:
  description: The roles of each node. The nodes of a cluster without work are left out.
  returned: success
  type: dict
cluster_changes:
  description: What the run changes, in the words of the inventory, for P(cloudvip.ha.summary#callback).
  returned: success
  type: list
  elements: str
"""
