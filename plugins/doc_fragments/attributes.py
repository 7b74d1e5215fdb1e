# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of check mode and diff mode that modules share, and the options of the `*_cluster` modules."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
attributes:
  check_mode:
    description: Can run in check mode and predict the change without making it.
    support: full
  diff_mode:
    description: Returns what changed, or would change in check mode.
    support: full
"""

    INFO = r"""
attributes:
  check_mode:
    description: Can run in check mode. It changes nothing anyway.
    support: full
  diff_mode:
    description: There is nothing that could differ.
    support: none
"""

    # The options of aws_cluster, oci_cluster and openstack_cluster.
    CLUSTER = r"""
options:
  step:
    description:
      - V(members) only refuses machines that are not the cluster's, and V(plan) all that is wrong.
      - The others add what is missing, lead to the VIPs, and take away what is not wanted.
    type: str
    choices: [members, examine, plan, steps, references, leftovers]
    required: true
  cluster:
    description: The cluster, as M(cloudvip.ha.cloud_objects) describes it.
    type: dict
    required: true
"""
