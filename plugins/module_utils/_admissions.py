# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Describe the packets that a node's firewall has to admit, with the interfaces on which they arrive."""

import re
from functools import lru_cache
from ipaddress import ip_address
from itertools import product
from typing import Any, List, Tuple

from ._bans import Admission, Packets
from ._packet_filter import Openings, ports_of


def admissions(module: Any, wanted: Openings) -> List[Admission]:
    """Return the traffic of the openings. `module` is the AnsibleModule that asks the node. Raises ValueError."""

    def run(program: str, *arguments: str) -> Tuple[bool, str]:
        path = module.get_bin_path(program)
        code, output, _errors = module.run_command([path, *arguments]) if path else (1, "", "")
        return code == 0, output

    @lru_cache(maxsize=None)
    def link(address: str, fibmatch: str) -> Tuple[str, str]:
        """Return the interface that leads to an address, and the node's own address there; each empty if unknown."""
        route = run("ip", "route", "get", *filter(None, [fibmatch, address]))[1]
        # For a VIP, fibmatch names the interface on its holder too. The default route means that it is not set up yet.
        words = {} if route.startswith("default") else dict(re.findall(r" (dev|src) (\S+)", route))
        return words.get("dev", ""), words.get("src", "")

    @lru_cache(maxsize=None)
    def is_in_set(name: str, address: str) -> bool:
        program, *where = name.split()
        test = ("get", "element", *where, f"{{ {address} }}") if program == "nft" else ("test", *where, address)
        return run(program, *test)[0]

    found = []
    for peer, (protocol, ports) in product(map(ip_address, wanted.peers), wanted.services):
        interface, own = link(str(peer), "")
        text = f"the cluster's traffic from the node {peer} ({' '.join(filter(None, [protocol, ports]))})"
        first, _dash, last = (ports or "").partition("-")
        for number in map(str, range(int(first), int(last or first) + 1)) if first else [""]:
            packets = Packets(str(peer.version), str(peer), own, protocol, number, interface, "", is_in_set)
            found.append(Admission("peers", text, [packets]))
    for address, protocol, ports, source in ports_of(wanted, (4, 6)):
        text = f"port {ports}/{protocol} of the VIP {address} for {source or 'everyone'}"
        packets = Packets(
            str(ip_address(address).version), source, address, protocol, ports, link(address, "fibmatch")[0]
        )
        found.append(Admission("ports", text, [packets]))
    for name in wanted.interfaces if wanted.forward else ():
        others = [other for other in wanted.interfaces if other != name] or [name]
        pairs = [pair for other in others for pair in ((name, other), (other, name))]
        routed = [Packets("4", incoming=one, outgoing=other) for one, other in pairs]
        found.append(Admission("forward", f"the traffic that is routed through {name}", routed))
    if wanted.forward and not wanted.interfaces:
        found += [Admission("forward", "all forwarded traffic", [Packets(version)]) for version in "46"]
    return found
