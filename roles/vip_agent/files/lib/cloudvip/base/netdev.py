# SPDX-License-Identifier: GPL-3.0-or-later
"""This node's network interfaces, through iproute2: one process to look, one to change."""

import json
import math
from typing import Any, Callable, Dict, Iterable, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base import process
from cloudvip.base.model import Link, Presence, Vip

# Called with the arguments and the input of a program, returns its output, raises process.ProcessError.
Run = Callable[[Sequence[str], bytes], bytes]
LOOPBACK = "lo"
_IPV4 = "/proc/sys/net/ipv4/"


class NetdevError(Exception):
    """The interfaces cannot be read, or are not as they should be after a change."""


class Interface(NamedTuple):
    """addresses: each one's prefix lengths, as it may be there more than once. member: a port of a bond or a bridge."""

    name: str
    mac: str
    carrier: bool
    member: bool
    addresses: Dict[str, Tuple[int, ...]]


def parse(text: str) -> List[Interface]:
    """The interfaces in the output of `ip -json address show`. Raises NetdevError."""
    try:
        return [
            Interface(
                str(link["ifname"]),
                str(link.get("address", "")).lower(),
                "LOWER_UP" in link.get("flags", []),
                "master" in link,
                _addresses(link.get("addr_info", [])),
            )
            # iproute2 leaves an empty object for every interface that a filter left out.
            for link in json.loads(text)
            if link
        ]
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError) as error:
        raise NetdevError(f"the output of ip is not understood: {error}") from error


def _addresses(entries: Sequence[Any]) -> Dict[str, Tuple[int, ...]]:
    found: Dict[str, Tuple[int, ...]] = {}
    for entry in entries:
        if "local" in entry:
            address = str(entry["local"])
            found[address] = (*found.get(address, ()), int(entry["prefixlen"]))
    return found


def find(interfaces: Iterable[Interface], vip: Vip) -> Optional[Interface]:
    """The interface of a VIP, whatever its name is today; None if it has gone.

    A VLAN, a bridge or a bond shares its MAC address with what it stands on. In a cloud they are all in one network, so
    the configured name decides, and failing that the one that is not just a port. On an ordinary host they are not, and
    the node's own address decides. Earlier versions have not noted that: the interface then has to be in the VIP's
    subnet or, while none is, have the configured name.
    """
    if vip.primary:
        return _by_own_address(interfaces, vip)
    candidates = [i for i in interfaces if i.mac == vip.mac]
    candidates.sort(key=lambda i: (i.name != vip.interface, i.member))
    if not candidates:
        return None
    named = candidates[0] if candidates[0].name == vip.interface else None
    if vip.by_mac or (named and len(candidates) == 1):
        return candidates[0]
    return next((i for i in candidates if _is_in_subnet(i, vip)), named)


def name_of(interfaces: Iterable[Interface], vip: Vip) -> str:
    """What the interface of a VIP is called today, or was called if it has gone."""
    interface = find(interfaces, vip)
    return interface.name if interface else vip.interface


def _by_own_address(interfaces: Iterable[Interface], vip: Vip) -> Optional[Interface]:
    """The interface with the node's own address. A network manager may take that off for a moment."""
    named = owner = None
    for interface in interfaces:
        if interface.name == vip.interface:
            named = interface
        if vip.primary in interface.addresses and (owner is None or interface is named):
            owner = interface
    if owner or named is None:
        return owner
    # After a boot, another interface may have the name. It then has an address in another subnet.
    is_bare = all(a.startswith("fe80:") or set(prefixes) <= {32, 128} for a, prefixes in named.addresses.items())
    return named if named.mac == vip.mac or is_bare else None


def _is_in_subnet(interface: Interface, vip: Vip) -> bool:
    """Whether an interface has an address of its own in the subnet of a VIP."""
    # Imported here: most monitors do without it, and they run every few seconds.
    import ipaddress

    try:
        subnet = ipaddress.ip_network((vip.address, vip.prefix), strict=False)
        return any(
            vip.prefix in prefixes and address != vip.address and ipaddress.ip_address(address) in subnet
            for address, prefixes in interface.addresses.items()
        )
    except ValueError:
        # A damaged claim must not keep a release from working.
        return False


def observe(interfaces: Optional[Sequence[Interface]], vip: Vip) -> Tuple[Presence, Link]:
    """Where a VIP is as far as this node's interfaces tell. `interfaces` is None when they could not be read."""
    if interfaces is None:
        return Presence.UNKNOWN, Link.UNKNOWN
    interface = find(interfaces, vip)
    if interface is None:
        return Presence.ELSEWHERE, Link.MISSING
    local = Presence.HERE if vip.address in interface.addresses else Presence.ELSEWHERE
    return local, Link.UP if interface.carrier else Link.NO_CARRIER


def run_ip(argv: Sequence[str], data: bytes) -> bytes:
    """Run the real program."""
    return process.run(argv, data)


class Ip:
    """The program ip."""

    def __init__(self, run: Run = run_ip) -> None:
        self._run = run

    def ask(self, *arguments: str) -> str:
        """Its output. Raises NetdevError."""
        try:
            return self._run(["ip", *arguments], b"").decode("utf-8", "replace")
        except process.ProcessError as error:
            raise NetdevError(str(error)) from error

    def batch(self, lines: Sequence[str], *options: str) -> str:
        """Do all that can be done; the problem in parentheses if there was one."""
        try:
            self._run(["ip", *options, "-force", "-batch", "-"], "\n".join(lines).encode("ascii") + b"\n")
        except process.ProcessError as error:
            return f" ({error})"
        return ""


class Netdev(Ip):
    """Reads and changes the interfaces."""

    def read(self) -> List[Interface]:
        """All interfaces with their addresses. Raises NetdevError."""
        return parse(self.ask("-json", "address", "show"))

    def change(self, interfaces: Sequence[Interface], add: Sequence[Vip] = (), remove: Sequence[Vip] = ()) -> None:
        """Put VIPs on their interfaces and take others off wherever they are, all in one process.

        interfaces: what read() returned. Raises NetdevError if it is not so afterwards; what could be done is done.
        """
        lines = self._removals(interfaces, remove)
        for vip in add:
            interface = find(interfaces, vip)
            if interface is None:
                raise NetdevError(vip.missing)
            # With the longest prefix it is an address and nothing else: no route to the subnet, never chosen as a
            # source, and never the primary one whose removal takes the others of its subnet along. IPv6 needs more for
            # that: "deprecated" (preferred for 0 s) so that it is no source. And no detection of duplicates by the
            # kernel, which would not use the address if the node that had it before still answers.
            options = "/128 dev {} nodad preferred_lft 0" if vip.ipv6 else "/32 dev {}"
            lines.append(f"address replace {vip.address}{options.format(interface.name)} noprefixroute")
            # Only now, so that the node has the address all the time.
            lines += self._removals([i for i in interfaces if i is not interface], [vip])
        if not lines:
            return
        # An address that went away by itself is no failure, so what counts is how it is now.
        problem = self.batch(lines)
        self._verify(self.read(), add, remove, problem)

    def linger(self, interfaces: Sequence[Interface], vips: Sequence[Vip], seconds: float) -> None:
        """Put VIPs on the loopback interface for so long, and then take them off all others.

        Raises NetdevError if one is left on another interface. One that cannot linger is only taken off.
        """
        lifetime = f"dev {LOOPBACK} valid_lft {math.ceil(seconds)} preferred_lft 0"
        # Neither is ever chosen as a source.
        ipv4, ipv6 = f"/32 {lifetime} scope host", f"/128 {lifetime} nodad"
        lines = [f"address replace {vip.address}{ipv6 if vip.ipv6 else ipv4}" for vip in vips]
        problem = self.batch(lines + self._removals(_besides_loopback(interfaces), vips))
        self._verify(_besides_loopback(self.read()), (), vips, problem)

    def end_linger(self, vips: Sequence[Vip]) -> None:
        """Take VIPs off the loopback interface. If that fails, the kernel does it soon."""
        self.batch([f"address delete {vip.address}/{128 if vip.ipv6 else 32} dev {LOOPBACK}" for vip in vips])

    @staticmethod
    def _removals(interfaces: Sequence[Interface], vips: Sequence[Vip]) -> List[str]:
        return [
            f"address delete {vip.address}/{prefix} dev {interface.name}"
            for vip in vips
            for interface in interfaces
            for prefix in interface.addresses.get(vip.address, ())
        ]

    def _verify(self, now: Sequence[Interface], add: Sequence[Vip], remove: Sequence[Vip], problem: str) -> None:
        wrong = [f"{v.address} is not on {v.interface}" for v in add if observe(now, v)[0] is not Presence.HERE]
        wrong += [line.replace("address delete", "still there:") for line in self._removals(now, remove)]
        if wrong:
            raise NetdevError("; ".join(wrong) + problem)


def _besides_loopback(interfaces: Sequence[Interface]) -> List[Interface]:
    return [interface for interface in interfaces if interface.name != LOOPBACK]


def sysctl(name: str) -> str:
    """A setting of the kernel below net.ipv4; empty if there is none."""
    try:
        with open(_IPV4 + name, encoding="ascii") as stream:
            return stream.read().strip()
    except OSError:
        return ""


def dotted(path: str) -> str:
    """What sysctl calls a file below /proc/sys, and the reverse. The name of an interface may have a full stop."""
    return path.translate(str.maketrans("/.", "./"))
