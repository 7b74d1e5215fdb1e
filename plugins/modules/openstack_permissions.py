# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action openstack_permissions."""

DOCUMENTATION = r"""
module: openstack_permissions
short_description: Find out what the nodes of a cluster lack in OpenStack (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Delegate it to the controller. It needs no model, so it also works while nodes are down.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.attributes.info]
options:
  nodes: {description: The nodes that answer., type: list, elements: str, required: true}
  vips: {description: The role's input C(openstack_vips)., type: raw}
  engine: {description: The role's input C(openstack_engine)., type: str, required: true}
  settings: {description: As for M(cloudvip.ha.cloud_objects)., type: dict, required: true}
"""

EXAMPLES = r"""
- name: Check the nodes' ports
  cloudvip.ha.openstack_permissions:
    nodes: [web1, web2]
    vips: "{{ cloudvip_vips }}"
    engine: pacemaker
    settings: {cluster: web, security: true, security_group: cloudvip-web}
  delegate_to: localhost
"""

RETURN = r"""
failures:
  description: What each node lacks in the cloud.
  returned: success
  type: dict
notices:
  description: Warnings about distributed routers.
  returned: success
  type: list
"""
