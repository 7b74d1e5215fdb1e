# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The options that the filters vip_model, vip_problems and vip_review share."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  _input:
    description: The value of C(cloudvip_vips).
    type: raw
    required: true
  cluster:
    description: The name of the cluster.
    type: str
    required: true
  nodes:
    description: The cluster's nodes by inventory name. With keepalived, the first node in the list that can take over
      does.
    type: list
    elements: str
    required: true
  vnics:
    description:
      - For each node its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      - Without it, the filter checks only what needs no node, such as names and duplicates. A model then has no
        bindings and no addresses.
    type: dict
  pods:
    description: The value of C(cloudvip_pods), a list of VIPs for which the playbook attaches VNICs.
    type: raw
    default: []
  predicted:
    description:
      - Whether nodes may lack the VNIC of a POD, as in check mode. The filter then leaves out a POD for which no node
        has a VNIC, unless the POD has C(state=absent).
    type: bool
    default: false
  engine:
    description: The value of C(cloudvip_engine).
    type: str
    default: pacemaker
  cloud:
    description: The value of C(cloudvip_cloud).
    type: str
    default: oci
  profile:
    description: The value of C(cloudvip_profile).
    type: str
    default: balanced
  fencing:
    description: The value of C(cloudvip_fencing).
    type: str
    default: none
  fencing_cloud:
    description: The value of C(cloudvip_fencing_cloud).
    type: str
    default: ""
    version_added: "0.2.0"
  fencing_tag:
    description: The value of C(cloudvip_fencing_tag).
    type: str
    default: ""
    version_added: "0.2.0"
  quorum_device:
    description: The value of C(cloudvip_quorum_device).
    type: str
    default: ""
    version_added: "0.2.0"
  elector:
    description: The value of C(cloudvip_elector). Only the engine V(external) needs it.
    type: str
    default: ""
    version_added: "0.2.0"
  checks:
    description: The value of C(cloudvip_checks), the health checks that a node must pass to hold a VIP group.
    type: raw
    default: []
  notify:
    description: The value of C(cloudvip_notify), the hooks that run after VIPs have moved.
    type: raw
    default: []
  services:
    description: The value of C(cloudvip_services), the services that run on the node that serves a VIP group.
    type: raw
    default: []
  virtual_router_ids:
    description:
      - The value of C(cloudvip_virtual_router_ids), which maps VIP groups to numbers from 1 to 255.
      - Only keepalived needs them. A group without a number gets one that follows from the names of cluster and group.
    type: dict
    default: {}
  settings:
    description: More variables by name. A placeholder of the example inventory in one of them is an error.
    type: dict
"""
