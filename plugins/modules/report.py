# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action report."""

DOCUMENTATION = r"""
module: report
short_description: Write a text for a person from the results of several nodes (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - A C(debug) task or a prompt then shows the text.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  of:
    description:
      - What the text is about.
      - V(history) is the table of what has moved, from the results of C(cloudvip history --json).
      - V(clusters) lists what a teardown would remove, and needs no results.
      - V(teardown) and V(update) say what became of the cluster of the task's node.
    type: str
    choices: [clusters, history, teardown, update]
    required: true
  nodes:
    description: The nodes that the text is about.
    type: list
    elements: str
    required: true
  results:
    description: The variable in which each node has its result.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Merge the histories of the nodes
  cloudvip.ha.report:
    of: history
    nodes: "{{ ansible_play_hosts_all }}"
    results: history_of_node
  register: merged
  run_once: true
"""

RETURN = r"""
text:
  description: The text.
  returned: success
  type: str
lines:
  description: Its lines.
  returned: success
  type: list
  elements: str
"""
