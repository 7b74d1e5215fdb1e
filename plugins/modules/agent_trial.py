# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action agent_trial."""

DOCUMENTATION = r"""
module: agent_trial
short_description: Try a node's new program and configuration beside those in force (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the role C(vip_agent). It may change in any release.
  - If the node has a configuration and the program or one of O(files) differs from what it has, puts them into
    C(/run/cloudvip/trial), runs C(cloudvip trial) from there, and removes them again.
  - Fails if a claim would not work with them. Waits only for what time may mend, such as a new policy.
attributes:
  check_mode:
    description: Tries nothing in check mode, because the cloud may not have the new VIPs yet.
    support: full
  diff_mode:
    description: Changes nothing.
    support: none
options:
  program:
    description: The program, as for M(cloudvip.ha.templates).
    type: dict
    required: true
  drift:
    description: The result of M(cloudvip.ha.drift) for the program and the files.
    type: dict
    required: true
  files:
    description: The entry points and the configuration, as for M(cloudvip.ha.templates).
    type: list
    elements: dict
    required: true
  timeout:
    description: How many seconds to wait at most.
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Try the new program
  cloudvip.ha.agent_trial:
    program: "{{ program }}"
    drift: "{{ drift }}"
    files: "{{ entry_points + configuration }}"
    timeout: 300
"""

RETURN = r"""
tried:
  description: Whether there was something new to try.
  returned: success
  type: bool
"""
