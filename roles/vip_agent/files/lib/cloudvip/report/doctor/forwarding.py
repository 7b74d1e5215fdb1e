# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a router forwards between its VIPs' interfaces, by the kernel's settings and its firewall rules."""

from itertools import combinations
from typing import Iterator, Sequence

from cloudvip.base import process
from cloudvip.base.findings import PLAYBOOK, Finding, failure, ok, warning
from cloudvip.base.netdev import find, sysctl
from cloudvip.base.packet_filter import Filter, lost
from cloudvip.report.doctor.node import Node
from cloudvip.report.verdict import NOT_FORWARDING

# What the playbook has set if this node is a router.
_WANTED = "/etc/sysctl.d/zz-cloudvip.conf"
_DOCKER = "DOCKER-USER"
_KEEP = "# and for the next boot, where these rules come from"


def examine(node: Node) -> Iterator[Finding]:
    """Whether a router forwards, and which rules drop its traffic."""
    if not is_router():
        return
    subject = "forwarding"
    if sysctl("ip_forward") != "1":
        text = f"is switched off, although {_WANTED} switches it on: something else has changed it since"
        yield _nothing_passes(subject, text, "sysctl -w net.ipv4.ip_forward=1; who did it? grep -rs ip_forward /etc")
        return
    found = (find(node.interfaces, vip) for vip in node.vips if not vip.ipv6)
    names = sorted({interface.name for interface in found if interface})
    try:
        dropped = lost(names)
    except process.ProcessError as error:
        yield warning(subject, f"the rules of the firewall cannot be read: {error}", "try that command as root")
        return
    # Some may be kept apart on purpose.
    finding = _nothing_passes if len(dropped) == len(list(combinations(names, 2))) else warning
    for chain in {(chain.program, chain.table, chain.chain): chain for chain in dropped.values()}.values():
        pairs = (packet for packet, other in dropped.items() if other[:3] == chain[:3])
        between = ", ".join(f"{packet.incoming} and {packet.outgoing}" for packet in pairs)
        text = (
            f"all that goes between {between} is dropped by {chain.program}, table {chain.table}, chain {chain.chain}"
        )
        yield finding(subject, text, remedy(chain, names))
    if not dropped:
        yield ok(subject, f"no rule drops what goes between {', '.join(names)}")


def _nothing_passes(subject: str, text: str, advice: str) -> Finding:
    return failure(subject, text, advice)._replace(kind=NOT_FORWARDING)


def is_router() -> bool:
    """Whether the playbook has made this node one."""
    try:
        with open(_WANTED, encoding="utf-8") as stream:
            return "net.ipv4.ip_forward = 1\n" in stream
    except OSError:
        return False


def remedy(chain: Filter, interfaces: Sequence[str]) -> str:
    """What lets all pass between these interfaces."""
    if "ufw-before-forward" in chain.chains:
        return "ufw default allow routed"
    if chain.table == "inet firewalld":
        return f"{PLAYBOOK}; with firewall_provider = none, add a policy to firewalld that lets them through"
    if chain.program == "nft":
        names = ", ".join(interfaces)
        rule = f"iifname {{ {names} }} oifname {{ {names} }} accept"
        return f"nft 'insert rule {chain.table} {chain.chain} {rule}'; {_KEEP}"
    names = " ".join(interfaces)
    # Docker leaves this one to its users. It drops only if it has switched forwarding on itself, and at the next boot
    # the kernel's settings come first.
    docker = _DOCKER in chain.chains
    rule = f"{chain.program} -t {chain.table} -I {_DOCKER if docker else chain.chain} -i $i -o $o -j ACCEPT"
    command = f"for i in {names}; do for o in {names}; do {rule}; done; done"
    return command if docker else f"{command}; {_KEEP}"
