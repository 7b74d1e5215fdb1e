#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/former_router.py, which has the code.

DOCUMENTATION = r"""
module: former_router
short_description: Find out whether a node that is no longer a router has to stop forwarding
  (internal)
version_added: 0.10.0
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns the C(command) that stops it, or an empty list. Nothing is changed.
  - Internal to the collection.
options:
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
    required: true
  before:
    description: The kernel's settings from before the node became a router.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Find out whether the node's owner needs forwarding
  cloudvip.ha.former_router:
    model: '{{ __node_later_model }}'
    before: '{{ __node_recorded.former_settings }}'
"""
