# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action keepalived_owner."""

DOCUMENTATION = r"""
module: keepalived_owner
short_description: Find out whose configuration a node's keepalived has (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Reads the file without showing it, because one that the role has not written may hold a password.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  conf:
    description: The path of C(keepalived.conf).
    type: str
    required: true
  refuse:
    description:
      - V(foreign) fails for a keepalived of somebody else that is at work.
      - V(added_lines) also fails for lines that a person has added to the role's file.
    type: str
    choices: [nothing, foreign, added_lines]
    required: true
  consumer:
    description: The path of the unit that only nodes have which the role has set up.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Refuse a keepalived of somebody else
  cloudvip.ha.keepalived_owner:
    conf: /etc/keepalived/keepalived.conf
    consumer: /etc/systemd/system/cloudvip-vrrp.service
    refuse: foreign
"""

RETURN = r"""
is_foreign:
  description: Whether the node has a configuration that the role has not written.
  returned: success
  type: bool
"""
