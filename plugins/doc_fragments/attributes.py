# SPDX-License-Identifier: GPL-3.0-or-later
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
    description: Returns no diff, because the module changes nothing.
    support: none
"""

    FACTS = r"""
attributes:
  facts:
    description: Returns facts of the host.
    support: full
"""

    # The options of aws_cluster, oci_cluster and openstack_cluster.
    CLUSTER = r"""
options:
  step:
    description:
      - V(members) only checks that the machines are the cluster's, V(examine) lists what is missing, and V(plan) runs
        all checks without changing anything.
      - V(steps) creates missing objects, V(routes) the routes that lead to a node, and V(references) the routes and
        public IPs that point to the VIPs. V(leftovers) deletes unwanted objects.
    type: str
    choices: [members, examine, plan, steps, routes, references, leftovers]
    required: true
  cluster:
    description: The description of the cluster, which the role builds from the inventory and the nodes' facts.
    type: dict
    required: true
"""
