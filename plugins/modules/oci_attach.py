# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action oci_attach."""

DOCUMENTATION = r"""
module: oci_attach
short_description: Attach VNICs, and report the progress (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Does what M(cloudvip.ha.oci_vnic_attachment) does, which may take minutes, and says meanwhile what it waits for.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes]
options:
  compartment_id:
    description: The compartment of the instances.
    type: str
    required: true
  cluster:
    description: The name of the cluster, which new VNICs get as their mark.
    type: str
  attachments:
    description: The VNICs, as that module takes them.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Attach the missing VNICs
  cloudvip.ha.oci_attach:
    compartment_id: "{{ oci_compartment_id }}"
    attachments: "{{ plan.attachments }}"
  delegate_to: localhost
"""

RETURN = r"""
vnic_ids:
  description: The OCIDs of these VNICs, by the OCID of their instance.
  returned: success
  type: dict
"""
