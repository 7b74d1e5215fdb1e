#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/keepalived_instances.py, which has the code.

DOCUMENTATION = r"""
module: keepalived_instances
short_description: Compare a node's keepalived.conf and running VRRP instances with the wanted
  ones (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - 'The inputs are the variables of the role C(keepalived). Nothing is changed: the role''s
    other tasks write the file and reload keepalived.'
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      preflight: Refuse a foreign keepalived, and refuse to overwrite lines that were added
        to keepalived.conf by hand.
      owner: Return in C(is_foreign) whether somebody else has written the node's keepalived.conf.
      refuse_foreign: Refuse a keepalived that somebody else has set up. Return C(is_foreign)
        too.
      transition: Return the steps in which the node's running keepalived gets the planned VRRP
        instances.
"""

EXAMPLES = r"""
- name: Refuse to replace a keepalived setup that this role does not manage
  cloudvip.ha.keepalived_instances:
    step: refuse_foreign
"""
