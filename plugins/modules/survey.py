# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action survey."""

DOCUMENTATION = r"""
module: survey
short_description: Find out which roles have work on a node (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Run it as root, after the entry points that M(cloudvip.ha.refusals) has listed.
  - Fails if the engine's new configuration would harm what is served.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model, completed by the role of the cloud.
    type: dict
    required: true
  only_vips:
    description: Whether to compare nothing, because the run only applies changes of VIPs.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Find out which roles have work on a node
  cloudvip.ha.survey:
    model: "{{ cloudvip_model }}"
"""

RETURN = r"""
work:
  description: Why each role has work. For the other keys, see C(_run/survey.py).
  returned: success
  type: dict
"""
