# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find the lost nodes that may still run a resource which must not run twice, such as a disk.

Pacemaker holds such a resource back until the node is fenced. If it forgets the node, it starts the resource at once.
"""

import xml.etree.ElementTree as ET
from contextlib import suppress
from typing import Dict, List, Sequence

# The agents of resources that never wait for fencing on their own account: VIPs, units and fence devices.
_HARMLESS = ("ocf:cloudvip:", "ocf::cloudvip:", "stonith:")


def unfenced(shown: str) -> Dict[str, List[str]]:
    """Return, from crm_mon's XML, each node that is not known to be off, with the resources that it may still run."""
    status = ET.Element("none")
    # crm_mon prints no XML if it cannot reach Pacemaker.
    with suppress(ET.ParseError):
        status = ET.fromstring(shown)
    # A resource that runs nowhere may have been started by a node after the others have lost sight of it.
    places = [
        (resource.get("id", ""), [node.get("name") for node in resource.iterfind("node")])
        for resource in status.iterfind("resources//resource")
        if not resource.get("resource_agent", "").startswith(_HARMLESS)
    ]
    lost = (node.get("name", "") for node in status.iterfind("nodes/node[@unclean='true']"))
    found = {node: sorted({name for name, nodes in places if node in nodes or not nodes}) for node in lost}
    return {node: resources for node, resources in found.items() if resources}


def refusal(node: str, resources: Sequence[str], member: str) -> str:
    """Return why a node cannot be removed or replaced yet. `member` is a node on which Pacemaker runs."""
    return (
        f"node '{node}' is to be removed or replaced: expected a node that is known to be off, but it is not fenced "
        f"and may still run {', '.join(resources)}, which would then run twice. Wait for its fencing, or switch it "
        "off yourself. Only when the cloud or its management controller shows it as off or gone (a failing SSH proves "
        f"nothing), run on {member}: stonith_admin --confirm {node}\n"
        "Repeat the run when the resources have started on another node, which may take some minutes."
    )
