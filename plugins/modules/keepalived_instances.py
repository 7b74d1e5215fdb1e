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
  - 'Nothing is changed: the other tasks of the role C(keepalived) write the file and reload
    keepalived.'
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
  conf:
    description: The path of keepalived.conf on the node.
    type: str
    required: true
  consumer:
    description: The path of the unit file cloudvip-vrrp.service, which only this role writes.
      For V(preflight), V(refuse_foreign).
    type: str
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
  former:
    description: The addresses of each VIP group that the node has now. With C(model), the step
      refuses to rename a group for which the user has files in conf.d. For V(preflight).
    type: dict
  features:
    description: Each node's result of the module C(keepalived_features). For V(transition).
    type: list
    elements: dict
  advert_int:
    description: The seconds between two VRRP advertisements. For V(transition).
    type: float
  down_timer_adverts:
    description: How many advertisements a backup may miss before it becomes master. For V(transition).
    type: int
  preempt_delay:
    description: The seconds after which a preferred node takes its groups back; by default
      it never does. For V(transition).
    type: raw
"""

EXAMPLES = r"""
- name: Refuse to replace a keepalived setup that this role does not manage
  cloudvip.ha.keepalived_instances:
    step: refuse_foreign
    conf: '{{ __keepalived_conf_path }}'
    consumer: '{{ __keepalived_consumer_unit }}'
    model: '{{ keepalived_model }}'
"""
