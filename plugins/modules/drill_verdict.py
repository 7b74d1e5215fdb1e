# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action drill_verdict."""

DOCUMENTATION = r"""
module: drill_verdict
short_description: Judge a drill, and draw it as a page (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Run it once for the play.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  answers:
    description: The variable in which each node has the result of M(cloudvip.ha.node_status).
    type: str
    required: true
  journals:
    description: The variable in which each node has the result of C(journalctl --output=json).
    type: str
    required: true
  plan:
    description: The result of M(cloudvip.ha.drill_setup).
    type: dict
    required: true
  measured:
    description: The result of M(cloudvip.ha.probe).
    type: dict
    required: true
  survival:
    description: The result of M(cloudvip.ha.tcp_probe), if the drill has held connections open.
    type: dict
    default: {}
  began:
    description: When the holder was disturbed, in seconds since 1970.
    type: float
    required: true
  path:
    description: Where the playbook writes the page.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Judge the drill
  cloudvip.ha.drill_verdict:
    nodes: [web1, web2]
    answers: asked
    journals: journal
    plan: "{{ planned }}"
    measured: "{{ measured }}"
    began: "{{ disturbed.stdout_lines | first }}"
    path: /tmp/drill.html
  register: judged
  run_once: true
"""

RETURN = r"""
well:
  description: Whether the drill went well.
  returned: success
  type: bool
summary:
  description: What to tell a person.
  returned: success
  type: str
page:
  description: The page, in HTML.
  returned: success
  type: str
"""
