# SPDX-License-Identifier: GPL-3.0-or-later
"""The nftables table with which a router's VIP replies by its own interface if the request has arrived there.

A private client may be behind the VIP's interface or beyond the router, and its address does not show which. The
routing tables send the reply by the main table. This table marks the connections that have arrived on the VIP's
interface, and a policy rule sends their replies back by that interface. Without the table, only clients behind the
interface to which the node has no route lose their replies.
"""

import contextlib
import hashlib
import re
from typing import Collection, Dict, Iterable, List, NamedTuple, Sequence

from cloudvip.base import process

# The family `inet` has no `dup`.
TABLE = "ip cloudvip_replies"
# The mark of a connection that has arrived on its VIP's interface, and of its replies. Only unmarked connections and
# packets get it, because other programs may compare their own marks exactly.
MARK = "0x20000000"
# The mark of a connection whose reply the network has routed back to this node.
_RETURNED = "0x40000000"
# After DNAT, so that the replies to forwarded connections no longer have the VIP as their destination; and after the
# standard priorities, at which other programs set their marks.
_HOOKS = {"prerouting": "filter hook prerouting priority 900", "output": "route hook output priority 900"}
_DELETE = f"table {TABLE}\ndelete table {TABLE}\n"
_RESEND = re.compile(r"fib daddr oifname \S+ dup to ip daddr")

Chains = Dict[str, List[str]]


class ReplyInterface(NamedTuple):
    """An interface with VIPs of a router.

    via_main_table: the networks to which its VIPs reply by the main table unless the connection is marked.
    known_networks: the networks whose route in the main table is certain to be right.
    """

    name: str
    vips: Sequence[str]
    via_main_table: Sequence[str]
    known_networks: Sequence[str]


def chains_of(interfaces: Sequence[ReplyInterface], default_interface: str) -> Chains:
    """Return the rules by chain; empty without interfaces.

    default_interface: the interface with the main table's default route; empty if there is none.
    """
    prerouting = []
    output = []
    for interface in interfaces:
        name = f'"{interface.name}"'
        vips = _set(interface.vips)
        is_ours = f"ct mark {_set([MARK, _RETURNED])}"
        is_unknown = f"ip saddr {_set(interface.via_main_table)} ip saddr != {_set(interface.known_networks)}"
        returned = f"iifname {name} ip saddr {vips} {is_ours}"
        # An ICMP error may come from any router, so it does not show where the client is.
        request = f"ip daddr {vips} ct state new,established"
        prerouting += [
            f"iifname {name} {request} ct mark 0 {is_unknown} ct mark set {MARK}",
            f"iifname != {name} {request} {is_ours} ct mark set 0",
            # A cloud may deliver a request straight to the VIP, although the subnet's route table leads the reply back
            # to the VIP. The connection then returns to the main table.
            f"{returned} ct mark set {_RETURNED}",
        ]
        if default_interface:
            # The kernel does not forward a packet with a local source. The copy bypasses the forward chains, so it must
            # not follow the main table to another customer.
            prerouting.append(f'{returned} fib daddr oifname "{default_interface}" dup to ip daddr drop')
        # A route of the main table through the same interface may have a better next hop than the gateway.
        output.append(f"ip saddr {vips} oifname != {name} ct mark {MARK} meta mark 0 meta mark set {MARK}")
    adopted = f"ct mark 0 ip saddr . ip daddr . tcp dport @adopted ct mark set {MARK}"
    return {"prerouting": prerouting, "output": [adopted, *output]} if interfaces else {}


def is_loaded(chains: Chains) -> bool:
    """Return whether the kernel's table has these rules, or is absent if there are none."""
    try:
        listed = _nft(f"list table {TABLE}")
    except process.ProcessError:
        return not chains
    return bool(chains) and listed.count(_signature(chains)) == sum(map(len, chains.values()))


def load(chains: Chains) -> None:
    """Replace the table atomically, or delete it if there are no rules. Raises ProcessError."""
    lines = ["set adopted { type ipv4_addr . ipv4_addr . inet_service; }"]
    for name, rules in chains.items():
        commented = (f'{rule} comment "{_signature(chains)}"' for rule in rules)
        lines += [f"chain {name} {{", f"type {_HOOKS[name]};", *commented, "}"]
    script = _DELETE + ("\n".join([f"table {TABLE} {{", *lines, "}\n"]) if chains else "")
    try:
        _nft(script)
    except process.ProcessError:
        if not _RESEND.search(script):
            raise
        # The kernel may lack nft_dup_ipv4 or nft_fib_ipv4. A returned reply is then lost, but the next one arrives.
        _nft(_RESEND.sub("", script))


def adopt_connections(vips: Collection[str]) -> None:
    """Keep the replies of the VIPs' open TCP connections on the VIPs' own interfaces. Raises ProcessError.

    The clients' next packets would mark these connections too, but a server may send first.
    """
    listed = process.run(["ss", "--no-header", "--numeric", "--tcp", "state", "connected"]).decode("utf-8", "replace")
    # An IPv6 socket shows an IPv4 address as [::ffff:10.0.0.4].
    found = re.findall(r"(\d+\.[\d.]+)\S*:\d+\s+(?:\[::ffff:)?([\d.]+)\]?:(\d+)", listed)
    elements = [" . ".join(connection) for connection in found if connection[0] in vips]
    if elements:
        _nft(f"add element {TABLE} adopted {_set(elements)}")


def _signature(chains: Chains) -> str:
    """Return a hash of the rules. Each rule has it as its comment, because nft lists rules in a form of its own."""
    return hashlib.sha256(repr(sorted(chains.items())).encode("utf-8")).hexdigest()[:12]


def _set(elements: Iterable[str]) -> str:
    return "{ " + ", ".join(elements) + " }"


def _nft(commands: str) -> str:
    # Imported lazily: only routers need ctypes here.
    from cloudvip.base.nftables import TERSE, Nftables

    try:
        nftables = Nftables()
    except OSError as error:
        raise process.ProcessError(f"nftables is not installed: {error}") from error
    with contextlib.closing(nftables):
        return nftables.run(commands, TERSE)
