#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action verdict."""

DOCUMENTATION = r"""
module: verdict
short_description: Say whether clusters serve their VIPs and would fail over (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection's playbooks; it may change in any release.
  - Judges all clusters of a play by the results of M(cloudvip.ha.node_status). Run it once for the play.
  - In check mode, it judges only with O(strict).
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  hosts:
    description: The nodes that were asked.
    type: list
    elements: str
    required: true
  answers:
    description: The variable in which each of them has the result of M(cloudvip.ha.node_status).
    type: str
    required: true
  cloud:
    description: The variable in which the first node of a cluster may have what the controller has found in the cloud.
    type: str
    default: ""
  expected:
    description:
      - The nodes with which the run began. It has failed for a cluster of which none was asked.
      - Unless the verdict is strict, the report reminds of those that are listed as absent.
    type: list
    elements: str
    default: []
  strict:
    description: Whether every problem is a failure, and not only VIPs that are not served or would not fail over.
    type: bool
    default: false
  timeout:
    description: For how many seconds to ask again while a problem may go away by itself.
    type: int
    default: 0
  began:
    description: RV(began) of the round before, or 0 in the first one.
    type: float
    default: 0
"""

EXAMPLES = r"""
- name: Judge the clusters
  cloudvip.ha.verdict:
    hosts: "{{ ansible_play_hosts }}"
    answers: asked
  register: judged
  run_once: true
"""

RETURN = r"""
report:
  description: The lines to show to a person.
  returned: always
  type: list
  elements: str
failures:
  description: For each node of a cluster for which the playbook has to fail, the reason.
  returned: always
  type: dict
passed:
  description: The other nodes. While the action waits, no node has passed or failed, and the report is empty.
  returned: always
  type: list
  elements: str
rounds:
  description: Enough rounds to reach O(timeout), if the nodes have to be asked again. The action has then paused.
  returned: always
  type: list
  elements: int
began:
  description: When the first round began, by the controller's monotonic clock.
  returned: always
  type: float
"""
