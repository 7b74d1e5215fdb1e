# SPDX-License-Identifier: GPL-3.0-or-later
"""Add and remove VIPs on this node's interfaces with iproute2, using one `ip` process for each read or change."""

import contextlib
import json
import math
from typing import Any, Callable, Dict, FrozenSet, Iterable, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base import process
from cloudvip.base.config import read_optional_text
from cloudvip.base.model import Cause, Claim, Group, LinkState, Observation, Pending, Presence, Vip, link_fault
from cloudvip.base.state import State
from cloudvip.base.uplinks import without_uplink

# Runs a program, given its argv and stdin, and returns its stdout. Raises process.ProcessError.
Run = Callable[[Sequence[str], bytes], bytes]
# An object in the output of `ip -json`.
Entry = Dict[str, Any]
LOOPBACK = "lo"
_IPV4 = "/proc/sys/net/ipv4/"


class NetdevError(Exception):
    """The interfaces cannot be read, or a change to them did not take effect."""


class Interface(NamedTuple):
    """A network interface as `ip address` reports it.

    member: whether it is a port of a bond or a bridge.
    addresses: maps each address to its prefix lengths; an address can be present more than once.
    uplink_lost: `carrier` is false only because no physical link below the interface is up.
    foreign: see foreign_addresses().
    """

    name: str
    mac: str
    carrier: bool
    member: bool
    addresses: Dict[str, Tuple[int, ...]]
    uplink_lost: bool = False
    foreign: FrozenSet[Tuple[str, int]] = frozenset()


def parse(text: str, state: Optional[State] = None) -> List[Interface]:
    """Parse the output of `ip -json address show`. `state` remembers the uplinks. Raises NetdevError."""
    try:
        # iproute2 leaves an empty object for every interface that a filter left out.
        links = {str(link["ifname"]): link for link in json.loads(text) if link}
        cut_off = without_uplink(links, state)
        return [
            Interface(
                name,
                str(link.get("address", "")).lower(),
                "LOWER_UP" in link.get("flags", []) and name not in cut_off,
                "master" in link,
                _addresses(link.get("addr_info", [])),
                name in cut_off,
                foreign_addresses(link),
            )
            for name, link in links.items()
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


def foreign_addresses(link: Entry) -> FrozenSet[Tuple[str, int]]:
    """Return a link's addresses, with their prefix lengths, that are not ours unless it is a VIP's own interface.

    Direct routing and kube-proxy keep a copy of a VIP on the loopback interface, or on one without ARP, such as a
    dummy. Our addresses on the loopback interface are recognised by the options that _addition() and linger() set.
    """
    entries = [entry for entry in link.get("addr_info", []) if "local" in entry]
    if link["ifname"] == LOOPBACK:
        entries = [e for e in entries if not (e.get("noprefixroute") and (e["scope"] == "host" or e.get("deprecated")))]
    elif "NOARP" not in link.get("flags", []):
        return frozenset()
    return frozenset((str(entry["local"]), int(entry["prefixlen"])) for entry in entries)


def places(interfaces: Sequence[Interface], vip: Vip, is_copy: bool = False) -> List[Tuple[str, int]]:
    """Return the name and the prefix length for each place of a VIP on this node. is_copy: the owner's, not ours."""
    return [
        (each.name, prefix)
        for each in interfaces
        for prefix in each.addresses.get(vip.address, ())
        if is_copy == ((vip.address, prefix) in each.foreign and each is not find(interfaces, vip))
    ]


def find(interfaces: Iterable[Interface], vip: Vip) -> Optional[Interface]:
    """Return the VIP's interface, even if it was renamed, or None if it is gone.

    A VLAN, bridge or bond shares its MAC address with the underlying device. In a cloud, they are all in one network,
    so prefer the configured name, and then an interface that is not a port. On an ordinary host, they are in different
    networks, so the node's own address decides. If that address is unknown, choose the interface in the VIP's subnet,
    or else the one with the configured name.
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
    """Return the current name of the VIP's interface, or the configured name if the interface is gone."""
    interface = find(interfaces, vip)
    return interface.name if interface else vip.interface


def _by_own_address(interfaces: Iterable[Interface], vip: Vip) -> Optional[Interface]:
    """Return the interface that has the node's own address, `vip.primary`.

    Fall back to the configured name, because a network manager may remove the address for a moment.
    """
    named = owner = None
    for interface in interfaces:
        if interface.name == vip.interface:
            named = interface
        if vip.primary in interface.addresses and (owner is None or interface is named):
            owner = interface
    if owner or named is None:
        return owner
    # After a reboot, the name may belong to another interface, which then has an address in another subnet.
    is_bare = all(a.startswith("fe80:") or set(prefixes) <= {32, 128} for a, prefixes in named.addresses.items())
    return named if named.mac == vip.mac or is_bare else None


def _is_in_subnet(interface: Interface, vip: Vip) -> bool:
    """Return whether the interface has an address in the VIP's subnet, other than the VIP itself."""
    # Imported lazily: the monitor operation runs every few seconds, and rarely needs it.
    import ipaddress

    try:
        subnet = ipaddress.ip_network((vip.address, vip.prefix), strict=False)
        return any(
            vip.prefix in prefixes and address != vip.address and ipaddress.ip_address(address) in subnet
            for address, prefixes in interface.addresses.items()
        )
    except ValueError:
        # A corrupt claim file must not prevent a release.
        return False


def observe(interfaces: Optional[Sequence[Interface]], vip: Vip) -> Tuple[Presence, LinkState]:
    """Return whether the VIP is on its interface, and the link state. `interfaces` is None if reading them failed."""
    if interfaces is None:
        return Presence.UNKNOWN, LinkState.UNKNOWN
    interface = find(interfaces, vip)
    if interface is None:
        return Presence.ELSEWHERE, LinkState.MISSING
    local = Presence.HERE if vip.address in interface.addresses else Presence.ELSEWHERE
    return local, LinkState.UP if interface.carrier else LinkState.NO_CARRIER


def observations(
    group: Optional[Group], claim: Optional[Claim], interfaces: Optional[Sequence[Interface]]
) -> Tuple[Observation, ...]:
    """Return the interface state of every configured or claimed VIP. The cloud location is left UNKNOWN."""
    wanted = {vip.address: vip for vip in group.vips} if group else {}
    stored = {vip.address: vip for vip in claim.vips} if claim else {}
    claimed = stored if claim and claim.complete else {}
    return tuple(
        Observation(
            vip, address in wanted, vip.is_same(claimed.get(address)), Presence.UNKNOWN, *observe(interfaces, vip)
        )
        for address, vip in {**wanted, **stored, **wanted}.items()
    )


def link_faults(interfaces: Optional[Sequence[Interface]], vips: Iterable[Vip]) -> Dict[str, Pending]:
    """Return, by address, the VIPs whose interface is missing or has no carrier."""
    faults = ((vip.address, link_fault(vip, observe(interfaces, vip)[1])) for vip in vips)
    return {address: Pending(Cause.LINK, fault) for address, fault in faults if fault}


class Ip:
    """A wrapper around the `ip` command of iproute2. timeout: the seconds that each call may take."""

    def __init__(self, run: Optional[Run] = None) -> None:
        self.timeout = 10.0
        self._run: Run = run or (lambda argv, data: process.run(argv, data, timeout=self.timeout))

    def query(self, *arguments: str) -> str:
        """Run `ip` with these arguments, and return its stdout. Raises NetdevError."""
        try:
            return self._run(["ip", *arguments], b"").decode("utf-8", "replace")
        except process.ProcessError as error:
            raise NetdevError(str(error)) from error

    def entries(self, *arguments: str) -> List[Entry]:
        """Run `ip -json` with these arguments, and return the listed objects. Raises NetdevError."""
        try:
            return [dict(entry) for entry in json.loads(self.query("-json", *arguments))]
        except (ValueError, TypeError) as error:
            raise NetdevError(f"the output of ip is not understood: {error!r}") from error

    def routes(self, family: str, **selectors: Any) -> List[Entry]:
        """Return the routes that match the selectors of `ip route show`. Raises NetdevError.

        A router may have a million routes. The kernel selects by `table`, `protocol` and `dev`, ten times as fast as
        `ip` does by the others. `ip` omits the fields by which it selects, so they are put back.
        """
        try:
            found = self.entries(family, "route", "show", *(str(word) for pair in selectors.items() for word in pair))
        except NetdevError as error:
            if "table does not exist" not in str(error):
                raise
            return []
        return [{**{key: value for key, value in selectors.items() if value != "all"}, **route} for route in found]

    def batch(self, lines: Sequence[str], *options: str) -> str:
        """Run the lines with `ip -batch`, continuing after errors. Return any error in parentheses, or else ""."""
        try:
            self._run(["ip", *options, "-force", "-batch", "-"], "\n".join(lines).encode("ascii") + b"\n")
        except process.ProcessError as error:
            return f" ({error})"
        return ""


class Netdev(Ip):
    """Reads the network interfaces, and adds and removes VIPs on them.

    is_guest: returns whether the VIPs stand in for IPaddr2, beside the resources of a cluster's owner.
    """

    def __init__(self, run: Optional[Run] = None, state: Optional[State] = None) -> None:
        super().__init__(run)
        self._state = state
        self.is_guest: Callable[[], bool] = bool

    def read(self) -> List[Interface]:
        """Return all interfaces with their addresses. Raises NetdevError."""
        return parse(self.query("-json", "address", "show"), self._state)

    def add(self, interfaces: Sequence[Interface], vips: Sequence[Vip]) -> Dict[str, Pending]:
        """Add the VIPs that their interfaces lack, and return those that the kernel has refused, by address.

        A VIP that cannot be on its interface goes to the loopback interface, so that services can bind to it.
        interfaces: the result of read(). Raises NetdevError if they cannot be read again.
        """
        lacking = [(vip, find(interfaces, vip)) for vip in vips if observe(interfaces, vip)[0] is not Presence.HERE]
        if not lacking:
            return {}
        is_guest = self.is_guest()
        lines = [
            _secondary(vip, at) if at and is_guest and _may_be_secondary(at, vip) else _addition(vip, at)
            for vip, at in lacking
            if at or not _is_copy_on_loopback(interfaces, vip)
        ]
        # An error of `ip` matters only if the end state is wrong.
        problem = self.batch(lines) if lines else ""
        now = self.read()
        refused = [vip for vip, _interface in lacking if observe(now, vip) == (Presence.ELSEWHERE, LinkState.UP)]
        lines = [_addition(vip, None) for vip in refused if not _is_copy_on_loopback(now, vip)]
        # Remove a VIP from other interfaces only after adding it, so that the node never lacks it.
        for vip in (vip for vip, _interface in lacking if observe(now, vip)[0] is Presence.HERE):
            lines += self._removals([each for each in now if each is not find(now, vip)], [vip])
        if lines:
            self.batch(lines)
        return {
            vip.address: Pending(Cause.ADDRESS, f"it cannot be added to {vip.interface}{problem}") for vip in refused
        }

    def misplaced(self, interfaces: Sequence[Interface], vips: Iterable[Vip]) -> List[Tuple[Vip, Interface]]:
        """Return the VIPs of a guest that have a host prefix in place of their subnet's, with their interfaces."""
        if not self.is_guest():
            return []
        found = []
        for vip in vips:
            interface = find(interfaces, vip)
            if interface and 32 in interface.addresses.get(vip.address, ()) and _may_be_secondary(interface, vip):
                found.append((vip, interface))
        return found

    def replace_misplaced(self, interfaces: Sequence[Interface], vips: Sequence[Vip]) -> None:
        """Give those VIPs their subnet's prefix. They never leave the node, so routes stay. Raises NetdevError."""
        lines = [_secondary(vip, at) for vip, at in self.misplaced(interfaces, vips)]
        if lines:
            self.batch(lines)
            both = [(v, at) for v, at in self.misplaced(self.read(), vips) if v.prefix in at.addresses[v.address]]
            self.batch([f"address delete {vip.address}/32 dev {at.name}" for vip, at in both])

    def remove(self, interfaces: Sequence[Interface], vips: Sequence[Vip]) -> None:
        """Remove VIPs, but not the owner's copies. Raises NetdevError if one remains, after removing all it can."""
        lines = self._removals(interfaces, vips)
        if lines:
            problem = self.batch(lines)
            self._verify(self.read(), vips, problem)

    def linger(self, interfaces: Sequence[Interface], vips: Sequence[Vip], seconds: float) -> None:
        """Move VIPs to the loopback interface, where they expire after `seconds`.

        Raises NetdevError if a VIP remains on another interface. A VIP that cannot be added to loopback is just
        removed.
        """
        lifetime = f"dev {LOOPBACK} valid_lft {math.ceil(seconds)} preferred_lft 0 noprefixroute"
        # These options keep the kernel from choosing the VIP as a source address.
        ipv4 = f"/32 {lifetime} scope host"
        ipv6 = f"/128 {lifetime} nodad"
        added = [vip for vip in vips if not _is_copy_on_loopback(interfaces, vip)]
        lines = [f"address replace {vip.address}{ipv6 if vip.ipv6 else ipv4}" for vip in added]
        problem = self.batch(lines + self._removals(_besides_loopback(interfaces), vips))
        self._verify(_besides_loopback(self.read()), vips, problem)

    def end_linger(self, vips: Sequence[Vip]) -> None:
        """Remove VIPs from the loopback interface. Errors are ignored, because the addresses expire soon anyway."""
        with contextlib.suppress(NetdevError):
            self.batch(self._removals([each for each in self.read() if each.name == LOOPBACK], vips))

    @staticmethod
    def _removals(interfaces: Sequence[Interface], vips: Sequence[Vip]) -> List[str]:
        return [
            f"address delete {vip.address}/{prefix} dev {name}"
            for vip in vips
            for name, prefix in places(interfaces, vip)
        ]

    def _verify(self, now: Sequence[Interface], removed: Sequence[Vip], problem: str) -> None:
        wrong = [line.replace("address delete", "still there:") for line in self._removals(now, removed)]
        if wrong:
            raise NetdevError("; ".join(wrong) + problem)


def _may_be_secondary(interface: Interface, vip: Vip) -> bool:
    return not vip.ipv6 and vip.prefix < 32 and _is_in_subnet(interface, vip)


def _secondary(vip: Vip, interface: Interface) -> str:
    # As IPaddr2 adds it. An address with a host prefix is a primary one, and IPsrcaddr cannot stop beside two of those.
    return f"address replace {vip.address}/{vip.prefix} dev {interface.name} broadcast +"


def _addition(vip: Vip, place: Optional[Interface]) -> str:
    interface = place.name if place else LOOPBACK
    # With a host prefix, the VIP adds no subnet route, is never chosen as a source address, and is never a primary
    # address whose removal also deletes the secondary ones. An IPv6 address must also be deprecated (preferred_lft 0)
    # not to be a source, and an IPv4 address on the loopback interface needs the scope host. nodad skips duplicate
    # address detection, which would disable the address while the previous holder still answers.
    if vip.ipv6:
        return f"address replace {vip.address}/128 dev {interface} nodad preferred_lft 0 noprefixroute"
    return f"address replace {vip.address}/32 dev {interface}{' scope host' * (interface == LOOPBACK)} noprefixroute"


def _is_copy_on_loopback(interfaces: Sequence[Interface], vip: Vip) -> bool:
    # Such a copy serves in place of ours, and `address replace` would give it our options and our lifetime.
    return any(name == LOOPBACK for name, _prefix in places(interfaces, vip, is_copy=True))


def _besides_loopback(interfaces: Sequence[Interface]) -> List[Interface]:
    return [interface for interface in interfaces if interface.name != LOOPBACK]


def sysctl(name: str) -> str:
    """Return the value of a sysctl below /proc/sys/net/ipv4, or an empty string if it does not exist."""
    return read_optional_text(_IPV4 + name).strip()


def swap_dots_and_slashes(path: str) -> str:
    """Convert a path below /proc/sys to a sysctl key, or back. Dots in interface names become slashes in keys."""
    return path.translate(str.maketrans("/.", "./"))
