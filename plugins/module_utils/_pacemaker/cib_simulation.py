# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Check with crm_simulate that a new CIB runs resources and fails them over as well as the current one."""

import copy
import re
import xml.etree.ElementTree as ET
from typing import Callable, Collection, Dict, List, Mapping, Optional

# Returns the output of crm_simulate for one CIB. The argument is a node whose failure to simulate, or None.
Simulate = Callable[[Optional[str]], str]

_STARTED = re.compile(r"^[\s*]*(\S+)\s+\(.+?\):\s+Started (\S+)", re.MULTILINE)


def without_constraints(cib: ET.Element, ids: Collection[str]) -> ET.Element:
    """Return a copy of a CIB that lacks these constraints."""
    root = copy.deepcopy(cib)
    for constraints in root.iterfind("configuration/constraints"):
        constraints[:] = [each for each in constraints if each.get("id") not in ids]
    return root


def as_if_running(cib: ET.Element, nodes: Mapping[str, str]) -> ET.Element:
    """Return a copy of a CIB in which the followers of new resources behave as if those ran on these nodes.

    crm_simulate assumes that a new resource is stopped, and would restart every resource that is ordered after it.
    """
    root = copy.deepcopy(cib)
    for constraints in root.iterfind("configuration/constraints"):
        constraints[:] = [each for each in constraints if each.get("first") not in nodes]
        for each in constraints:
            if each.get("with-rsc") in nodes:
                each.tag = "rsc_location"
                each.set("node", nodes[each.attrib.pop("with-rsc")])
    return root


def holders(simulation: str, resources: Collection[str]) -> Dict[str, str]:
    """Return the node on which each of the resources runs at the end of a simulation."""
    revised = re.split(r"Revised cluster status:", simulation, flags=re.IGNORECASE)[1:]
    return {name: node for name, node in _STARTED.findall("".join(revised)) if name in resources}


def regressions(old: Simulate, new: Simulate, resources: Collection[str], failover: bool) -> List[str]:
    """Return a message for each resource that would run or fail over with the old CIB, but not with the new one.

    :param failover: whether to also simulate the failure of each node that runs one of the resources
    """
    before = holders(old(None), resources)
    after = holders(new(None), resources)
    found = [f"{name} would stop" for name in before if name not in after]
    if found or not failover:
        return found
    for failed in sorted(set(before.values())):
        rescued = holders(new(failed), resources)
        stranded = [name for name, node in before.items() if node == failed and rescued.get(name, failed) == failed]
        rescued_before = holders(old(failed), resources) if stranded else {}
        found += [
            f"no node would take over {name} if {failed} failed"
            for name in stranded
            if rescued_before.get(name, failed) != failed
        ]
    return found
