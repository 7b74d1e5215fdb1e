# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action run_lock."""

DOCUMENTATION = r"""
module: run_lock
short_description: Let one run at a time change a cluster (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Run it as root, in a loop that delegates it to each node of a cluster in the order of their names. Check mode needs
    no lock.
  - A process on the controller renews the leases of the cluster until they are released or the run ends.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  state:
    description: What becomes of the lock. V(renewed) fails if the run has lost it.
    type: str
    choices: [taken, renewed, released]
    required: true
  cluster:
    description: The name of the cluster.
    type: str
    required: true
  last:
    description: Whether this is the last node of the loop, after which the renewals begin.
    type: bool
    required: true
  optional:
    description: Whether to take the lock without this node if it does not answer, or cannot write the file.
    type: bool
    default: false
  breaking:
    description: The run whose lock may be taken although it is alive, as the refusal names it.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Let one run at a time change a cluster
  cloudvip.ha.run_lock:
    state: taken
    cluster: web
    last: "{{ item == 'web2' }}"
  delegate_to: "{{ item }}"
  loop: [web1, web2]
"""

RETURN = r"""
msg:
  description: Which run has the lock.
  returned: failure
  type: str
"""
