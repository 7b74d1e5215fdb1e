# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Prove with Pacemaker's own scheduler that a new configuration serves and fails over as the old one does."""

import re
from typing import Callable, Collection, Dict, List, Optional

# What crm_simulate prints for a configuration, if a node fails or if none does.
Simulate = Callable[[Optional[str]], str]

_STARTED = re.compile(r"^[\s*]*(\S+)\s+\(.+?\):\s+Started (\S+)", re.MULTILINE)


def holders(simulation: str, resources: Collection[str]) -> Dict[str, str]:
    """Return the node on which each of the resources runs at the end of a simulation."""
    revised = re.split(r"Revised cluster status:", simulation, flags=re.IGNORECASE)[1:]
    return {name: node for name, node in _STARTED.findall("".join(revised)) if name in resources}


def losses(old: Simulate, new: Simulate, resources: Collection[str], failover: bool) -> List[str]:
    """Return which of the resources the old configuration serves and the new one does not.

    :param failover: whether to also compare what happens when a holder fails
    """
    before, after = holders(old(None), resources), holders(new(None), resources)
    found = [f"{name} would stop" for name in before if name not in after]
    for failed in sorted(set(before.values())) if failover and not found else ():
        rescued = holders(new(failed), resources)
        stranded = [name for name, node in before.items() if node == failed and rescued.get(name, failed) == failed]
        rescued_before = holders(old(failed), resources) if stranded else {}
        found += [
            f"no node would take over {name} if {failed} failed"
            for name in stranded
            if rescued_before.get(name, failed) != failed
        ]
    return found
