#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/preflight.py, which has the code.

DOCUMENTATION = r"""
module: preflight
short_description: Refuse what cannot work on a node, before anything is changed (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      model: Refuse a model that cannot work on the node. Call it as root.
      teardown: Refuse a teardown that would stop or break something of the user's. Call it
        as root.
      routes: Refuse routed networks whose routes would divert the node's own traffic, such
        as its calls to the cloud's API.
      used_addresses: Refuse VIPs that a device outside the cluster already uses. Only the cluster's
        first node probes for them.
      shared_addresses: Refuse a VIP that two clusters of the play both have. Call it once for
        the play.
      oci_cli: Return the C(installation), and whether its virtual environment is C(outdated).
        Raises RefusalError.
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
  probes_neighbours:
    description: Whether to probe the network, and refuse VIPs that a device outside the model
      already uses. For V(model).
    type: bool
  plan:
    description: The variable in which the first node of each cluster has the result of the
      step C(plan). For V(shared_addresses).
    type: str
  objects:
    description: The key of that result that has the VIPs' objects by address. For V(shared_addresses).
    type: str
  state:
    description: Whether Oracle's CLI is to be present or absent. For V(oci_cli).
    type: str
    choices:
      - present
      - absent
  has_index:
    description: Whether C(oci_cli_index_url) is set. The URL is not passed, because it may
      contain a password. For V(oci_cli).
    type: bool
  megabytes:
    description: The free space that the CLI needs. For V(oci_cli).
    type: int
  options:
    description: The other inputs of the role C(oci_cli). For V(oci_cli).
    type: dict
"""

EXAMPLES = r"""
- name: Refuse a VIP address that two clusters of this run both use
  cloudvip.ha.preflight:
    step: shared_addresses
    plan: __aws_result
    objects: vips
"""
