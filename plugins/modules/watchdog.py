#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/watchdog.py, which has the code.

DOCUMENTATION = r"""
module: watchdog
short_description: Have a node undo a temporary change if the run does not finish (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - A transient systemd unit on the node runs a script once no playbook holds the cluster's
    lock. A run that finishes stops that unit. Needs root.
  - Internal to the collection.
options:
  unit:
    description: The unit's name.
    type: str
    required: true
  script:
    description: A shell script, which is repeated until it succeeds.
    type: str
    required: true
  arguments:
    description: The script's arguments.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Have the node start cloudvip-vrrp.service again if this run ends while keepalived runs
  cloudvip.ha.watchdog:
    unit: keepalived.service
    script: systemctl start cloudvip-vrrp.service || test $? = 5
    arguments: []
"""
