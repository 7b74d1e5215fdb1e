#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/run_lock.py, which has the code.

DOCUMENTATION = r"""
module: run_lock
short_description: Let only one run at a time change a cluster (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - Run it as root, in a loop that delegates it to each node of the cluster in the order of
    their names. A background process on the controller renews the leases until they are released
    or the run ends. Check mode takes no lock.
  - Internal to the collection.
options:
  state:
    description: Whether to take the lock, to check that the run still has it, or to release
      it.
    type: str
    choices:
      - taken
      - renewed
      - released
    required: true
  cluster:
    description: The cluster's name.
    type: str
    required: true
  last:
    description: Whether this is the last node of the loop, after which the background renewals
      begin.
    type: bool
    required: true
  optional:
    description: Whether to go on without this node if it is unreachable, or cannot write the
      lock file.
    type: bool
  breaking:
    description: The ID of a live run whose lock may be broken, as the refusal prints it.
    type: str
"""

EXAMPLES = r"""
- name: Take, renew or release the lock against concurrent runs
  cloudvip.ha.run_lock:
    state: '{{ lock_state }}'
    cluster: '{{ cloudvip_cluster }}'
    last: '{{ ansible_loop.last }}'
    optional: '{{ lock_despite_dead_nodes | default(false) or lock_node not in cloudvip_present_nodes
      }}'
    breaking: '{{ cloudvip_break_lock | default('''', true) }}'
"""
