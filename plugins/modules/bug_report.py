#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/bug_report.py, which has the code.

DOCUMENTATION = r"""
module: bug_report
short_description: Collect a bug report from the nodes, and write it to a file on the controller
  (internal)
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
      connect: Test the connection to the node, and return either C(is_reachable) or the C(problem).
      collect: Collect the node's sources and package versions, and the fact C(cloudvip_vnic)
        for examining the cloud.
      review: On the first node of a cluster, return the inventory's C(refusal), and the C(model)
        to compare with the cloud.
      write: Write the report, and return a C(summary) for the user. Raises RefusalError if
        the file cannot be written.
  path:
    description: The report's file. For V(write).
    type: str
  keep_addresses:
    description: Whether to leave the addresses as they are, instead of replacing them. For
      V(write).
    type: bool
"""

EXAMPLES = r"""
- name: Connect to the node
  cloudvip.ha.bug_report:
    step: connect
"""
