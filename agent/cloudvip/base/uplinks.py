# SPDX-License-Identifier: GPL-3.0-or-later
"""Find interfaces whose carrier hides a lost uplink: a bridge has a carrier as long as any guest's port has one."""

import contextlib
import os
from typing import Any, Dict, List, Optional, Set

from cloudvip.base.state import State

# The state file that names the bridges and bonds that have had an uplink since the boot.
UPLINKS = "uplinks"


def without_uplink(links: Dict[str, Any], state: Optional[State]) -> Set[str]:
    """Return those links of `ip -json address` that have a carrier, although their physical links are down or gone."""
    known = set((state.read(UPLINKS) if state else None) or ())
    masters = {link["master"] for link in links.values() if "master" in link}
    uppers = {name: [link.get("master")] for name, link in links.items()}
    physical = set()
    for name, link in links.items():
        lower = links.get(link.get("link"), {})
        is_pair = lower.get("link") == name
        # One end of a veth pair leads to the bridge of the other end. A VLAN or macvlan leads to its parent.
        uppers.get(lower.get("master" if is_pair else "ifname"), []).append(name)
        # A container's own interface is a veth like a guest's port, and only its name tells them apart.
        is_own_veth = (is_pair or "link_netnsid" in link) and name.startswith(("eth", "en"))
        if is_own_veth or os.path.exists(f"/sys/class/net/{name}/device"):
            physical.add(name)
    # All ports of Open vSwitch have this one master, which is always down and says nothing about their bridges.
    wired = _above(physical | known, uppers, set(links) - {"ovs-system"})
    if state and not wired & masters <= known:
        with contextlib.suppress(OSError):
            state.write(UPLINKS, dict.fromkeys(known | (wired & masters), True))
    with_carrier = {name for name, link in links.items() if "LOWER_UP" in link.get("flags", [])}
    return (wired & with_carrier) - _above(physical, uppers, with_carrier)


def _above(names: Set[str], uppers: Dict[str, List[str]], usable: Set[str]) -> Set[str]:
    """Return the named links and all that are stacked on them, passing only through usable links."""
    found: Set[str] = set()
    while names:
        found |= names & usable
        names = {upper for name in names & usable for upper in uppers[name]} - found
    return found
