# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate: XFRM policies that drop the packets which our nftables table has not marked.

`nft flush ruleset` deletes the table but not the policies, so a router without its table forwards nothing. The kernel
checks the policies after routing: they depend on no routing rule, and change neither routes nor reverse-path checks.
"""

import os
import re
import socket
import struct
from ipaddress import IPv4Network
from typing import Collection, List, NamedTuple, Set

from cloudvip.base.netdev import Ip, NetdevError
from cloudvip.base.netlink import NETLINK_XFRM

# The packet mark that passes the gate. Our table sets it only on unmarked packets, and hides it from filter chains.
MARK = "0x10000000"
_ANY = "0.0.0.0/0"
_UNMARKED = "mark 0 mask 0xffffffff"
# Together with the match on the mark, these priorities identify our policies. The lower number wins.
_PRIORITIES = {"allow": 6999, "block": 7000}
_TCP = "6"
_UDP = "17"
_SSH = "22"
# From the kernel's netlink.h and xfrm.h.
_DELETE_POLICY = 0x14
_REQUEST_WITH_ACK = 0x5
_MARK_ATTRIBUTE = 21
_DIRECTIONS = {"in": 0, "fwd": 2}
_LISTED = re.compile(
    r"^src 0\.0\.0\.0/0 dst (\S+) (?:proto (\w+) )?(?:dport (\d+) )?\\\s+dir (in|fwd) (?:action (\w+) )?"
    r"priority (?:6999|7000) .*\smark 0/0xffffffff",
    re.MULTILINE,
)


class XfrmPolicy(NamedTuple):
    """One XFRM policy for unmarked packets. An empty protocol or port matches all."""

    action: str
    direction: str
    destination: str = _ANY
    protocol: str = ""
    port: str = ""

    def __str__(self) -> str:
        match = f"{self.protocol and ' proto ' + self.protocol}{self.port and ' dport ' + self.port}"
        return f"src {_ANY} dst {self.destination}{match} dir {self.direction} {_UNMARKED}"


# cloudvip-router.service sets this policy too, with `ip` alone, so that a boot does not depend on the agent.
NO_FORWARDING = XfrmPolicy("block", "fwd")


def policies(translated: Collection[str]) -> Set[XfrmPolicy]:
    """Return the XFRM policies that block unmarked packets, given the SNAT addresses in `translated`.

    Without our nftables table, replies to translated connections would reach this node itself, which would reset them.
    """
    found = {NO_FORWARDING}
    for address in translated:
        found |= {XfrmPolicy("block", "in", address + "/32", protocol) for protocol in (_TCP, _UDP)}
        found.add(XfrmPolicy("allow", "in", address + "/32", _TCP, _SSH))
    return found


def listing(ip: Ip) -> str:
    """Return all IPv4 XFRM policies, one per line. Raises NetdevError, also if the module xfrm_user is missing."""
    return ip.query("-oneline", "-4", "xfrm", "policy", "list")


def read(ip: Ip) -> Set[XfrmPolicy]:
    """Return cloudvip's XFRM policies that are in the kernel. Raises NetdevError."""
    try:
        listed = listing(ip)
    except NetdevError as error:
        # The kernel module xfrm_user is missing. A router without SNAT and isolation does not need it.
        if "Protocol not supported" in str(error):
            return set()
        raise
    return {
        XfrmPolicy(action or "allow", direction, destination, {"tcp": _TCP, "udp": _UDP}.get(protocol, protocol), port)
        for destination, protocol, port, direction, action in _LISTED.findall(listed)
    }


def put(ip: Ip, wanted: Set[XfrmPolicy]) -> List[str]:
    """Set the wanted XFRM policies, delete our others, and return the commands. Raises NetdevError and OSError."""
    present = read(ip)
    # The sort order adds an `allow` policy before the `block` policy that it overrides, and deletes it afterwards.
    lines = [
        f"xfrm policy update {each} action {each.action} priority {_PRIORITIES[each.action]}"
        for each in sorted(wanted - present)
    ]
    problem = ip.batch(lines) if lines else ""
    if problem:
        raise NetdevError("the XFRM policies that guard SNAT and isolation cannot be set" + problem)
    for each in sorted(present - wanted, reverse=True):
        _delete(each)
        lines.append(f"xfrm policy delete {each}")
    return ["ip " + line for line in lines]


def _delete(policy: XfrmPolicy) -> None:
    """Delete one policy by netlink: `ip xfrm policy delete` omits a mark of 0, and `deleteall` may match others."""
    network = IPv4Network(policy.destination)
    ports = struct.pack("!HH4x", int(policy.port or 0), 0xFFFF if policy.port else 0)
    lengths = struct.pack("=HBxB11x", socket.AF_INET, network.prefixlen, int(policy.protocol or 0))
    # struct xfrm_userpolicy_id, and the attribute with the mark's value and mask.
    body = network.network_address.packed.ljust(32, b"\0") + ports + lengths
    body += struct.pack("=4xB3xHHII", _DIRECTIONS[policy.direction], 12, _MARK_ATTRIBUTE, 0, 0xFFFFFFFF)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_XFRM) as channel:
        channel.settimeout(10)
        channel.send(struct.pack("=IHHII", 16 + len(body), _DELETE_POLICY, _REQUEST_WITH_ACK, 0, 0) + body)
        (error,) = struct.unpack_from("=i", channel.recv(4096), 16)
    if error:
        raise NetdevError(f"the XFRM policy {policy} cannot be deleted: {os.strerror(-error)}")
