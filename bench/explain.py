# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the CPU of `cloudvip explain` on a small router, on a large one, and beside a large blocklist."""

from __future__ import annotations

import os
import tempfile
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path

from bench.customers import networks
from bench.namespaces import VENDOR, Site, site
from bench.stats import Measure, Series

# The numbers of customers and of banned addresses, and the budget in seconds.
_ROUTERS = ((3, 0, 1.0), (2000, 0, 3.0), (3, 500_000, 3.0))
_FIRST_BAN = int(IPv4Address("20.0.0.0"))
_FIREWALL = """
table inet owner {
    set banned { type ipv4_addr; }
    chain forward { type filter hook forward priority 0; ip saddr @banned drop; }
}
"""


def _load_firewall(router: Site, file: Path, bans: int) -> None:
    addresses = ", ".join(str(IPv4Address(_FIRST_BAN + 7 * number)) for number in range(bans))
    elements = f"add element inet owner banned {{ {addresses} }}\n" if bans else ""
    file.write_text(_FIREWALL + elements, encoding="utf-8")
    router.sh("router", f"nft -f {file}")


def _seconds(router: Site, source: str, target: str) -> float:
    """Return the CPU time of the command with its child processes. It fails unless the connection passes."""
    before = sum(os.times()[2:4])
    router.cloudvip("explain", source, target)
    return sum(os.times()[2:4]) - before


def _measure(customers: int, bans: int, budget: float, runs: int) -> Measure:
    *_others, last = routed = networks(customers)
    target = f"{IPv4Network(VENDOR)[20]}:{last['outbound'][0]['ports']}"
    with tempfile.TemporaryDirectory() as name, site(Path(name)) as router:
        router.configure({1: routed}, snat=True, isolated=True)
        _load_firewall(router, Path(name, "owner.nft"), bans)
        seconds = tuple(_seconds(router, last["name"], target) for _ in range(runs))
    return Measure(f"CPU of explain, {customers:,} customers, {bans:,} bans", "", Series(seconds, "s"), None, budget)


def explain(runs: int) -> list[Measure]:
    """Raises CalledProcessError."""
    return [_measure(*router, runs) for router in _ROUTERS]
