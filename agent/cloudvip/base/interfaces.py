# SPDX-License-Identifier: GPL-3.0-or-later
"""Source routing for VIPs, and the full configuration of the interfaces that no network manager configures.

A packet from a VIP must leave by the VIP's interface, or a network that checks source addresses drops it. Network
managers ensure this only for the primary address, if at all. So each interface gets a routing table with its subnet and
gateway, and each VIP gets a policy rule. An otherwise unmanaged interface also gets its primary address, a rule for
that address, and its MTU. Only differences are applied, because an interface may be serving VIPs.
"""

import contextlib
import ipaddress
import itertools
import os
import re
import socket
from typing import Callable, Collection, FrozenSet, List, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base import replies
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Reader, is_mac
from cloudvip.base.netdev import Entry, Ip, NetdevError, Run, foreign_addresses
from cloudvip.base.process import ProcessError

# The routing table numbers that are reserved for the VIPs' interfaces.
TABLES = range(7000, 8000)
# A router's VIPs have a table of their own, whose number is this much higher than that of their interface.
_VIP_TABLE_OFFSET = 500
# Priority of the source routing rules: after the kernel's local table (0), before the main table (32766).
PRIORITY = 7000
# Replies from a VIP to a local container or a VPN peer need the main table, so a rule with priority _MAIN_FIRST tries
# that table first. The rule suppresses routes into the cloud: routes through interfaces in _GROUP, and prefixes no
# longer than _SUPPRESSED_PREFIX, which act as default routes (a full-tunnel VPN installs 0.0.0.0/1 or 2000::/3).
_MAIN_FIRST = PRIORITY - 1
# Priority of the rules for the replies that the module `replies` has marked.
_MARKED = PRIORITY - 2
_GROUP = "7000"
_SUPPRESSED_PREFIX = 3
_MAIN = 254
# The protocols of the routes that may be copied. A routing daemon's are not: there may be a million, and they change.
_STATIC = ("kernel", "boot", "static", "dhcp", "ra")
# Distinguishes the IPv6 default route from the IPv4 one; `ip` prints "default" for both.
_ALL_IPV6 = "::/0"
_PAUSE = 0.5


class VipInterface(NamedTuple):
    """The desired state of an interface that can carry VIPs.

    address, prefix: its primary address.
    gateway: empty if none is known.
    table: the routing table for packets from its addresses.
    mtu: None if another program configures the interface and its primary address.
    ipv6: its IPv6 network and gateway; empty strings if it cannot carry IPv6 VIPs.
    copies_routes: also copy the main table's routes through this interface into `table`.
    via_main_table: the networks to which a router's VIPs reply by the main table.
    known_networks: the router's subnets and routed networks. Other clients in `via_main_table` get their replies by
        this interface if their requests arrive on it.
    """

    mac: str
    address: str
    prefix: int
    gateway: str
    table: int
    vips: Tuple[str, ...]
    mtu: Optional[int]
    ipv6: Tuple[str, str] = ("", "")
    copies_routes: bool = False
    via_main_table: Tuple[str, ...] = ()
    known_networks: Tuple[str, ...] = ()

    @property
    def vip_table(self) -> int:
        """The routing table for packets from the VIPs."""
        return self.table + _VIP_TABLE_OFFSET if self.via_main_table else self.table


def _is_ipv4(value: str) -> bool:
    try:
        socket.inet_pton(socket.AF_INET, value)
    except (OSError, ValueError):
        return False
    return True


def _is_network(value: str) -> bool:
    try:
        return str(ipaddress.IPv4Network(value)) == value
    except ValueError:
        return False


def _read(reader: Reader, vips: Callable[[str], bool], expected: str) -> VipInterface:
    return VipInterface(
        reader.text("mac", is_mac, "a MAC address in lower case such as 02:00:17:aa:bb:cc"),
        reader.text("address", _is_ipv4, "an IPv4 address"),
        reader.number("prefix", 1, 32),
        "" if reader.values().get("gateway", "") is None else reader.text("gateway", _is_ipv4, "an IPv4 address"),
        reader.number("table", TABLES[0], TABLES[-1]),
        reader.texts("vips", vips, expected),
        None,
    )


def vip_interfaces(top: Reader) -> Tuple[VipInterface, ...]:
    """Return the interfaces that the node's configuration lists. Raises ConfigError."""
    found = []
    for reader in top.objects("interfaces"):
        interface = _read(reader, _is_ipv4, "a list of IPv4 addresses")
        via_main_table, known = (
            reader.texts(key, _is_network, "a list of IPv4 networks") if key in reader.names() else ()
            for key in ("via_main_table", "known_networks")
        )
        mtu = reader.number("mtu", 1280, 65535)
        found.append(interface._replace(mtu=mtu, via_main_table=via_main_table, known_networks=known))
    for reader in top.objects("shared_interfaces"):
        ipv6 = (reader.optional_text("ipv6_subnet") or "", reader.optional_text("ipv6_gateway") or "")
        copies_routes = reader.values().get("copies_routes") is True
        found.append(_read(reader, bool, "a list of addresses")._replace(ipv6=ipv6, copies_routes=copies_routes))
    return tuple(found)


class KernelLink(NamedTuple):
    """A network interface as the kernel reports it.

    addresses: pairs of address and prefix length.
    group: the interface group, which policy rules can match.
    member: whether it is a port of a bond or a bridge, which then shares its MAC address.
    secondary: the addresses that follow another one in the same subnet.
    foreign: the pairs of `addresses` that are not ours, unless this is the interface of a VIP.
    """

    name: str
    mac: str
    mtu: int
    up: bool
    addresses: FrozenSet[Tuple[str, int]]
    group: str = "default"
    member: bool = False
    secondary: FrozenSet[str] = frozenset()
    foreign: FrozenSet[Tuple[str, int]] = frozenset()


class KernelRoute(NamedTuple):
    """An IP route. `gateway` and `source` are empty if the route has none. A throw route has no `interface`."""

    table: int
    destination: str
    gateway: str
    interface: str
    source: str


class PolicyRule(NamedTuple):
    """A policy routing rule from a source address or network to one of our tables, or to the main table.

    needs_port: the rule matches only packets that have a source port.
    """

    source: str
    table: int
    priority: int
    needs_port: bool = False


class KernelState(NamedTuple):
    """The kernel's current state: all interfaces, our routes and rules, and static routes of the main table.

    default_interface: the interface with the main table's IPv4 default route; empty if there is none.
    """

    links: Tuple[KernelLink, ...]
    routes: FrozenSet[KernelRoute]
    rules: FrozenSet[PolicyRule]
    main: Tuple[KernelRoute, ...] = ()
    default_interface: str = ""

    def link(self, interface: VipInterface) -> Optional[KernelLink]:
        """Return the link with the interface's MAC address. If a VLAN shares it, prefer the link with the IP address.

        For an interface that another program configures, the IP address alone also matches, because bonds and bridges
        change their MAC address.
        """
        own = (interface.address, interface.prefix)
        alike = (
            link for link in self.links if link.mac == interface.mac or (own in link.addresses and not interface.mtu)
        )
        return min(alike, key=lambda link: (own not in link.addresses, link.member), default=None)


def _owns_address(interface: VipInterface, link: KernelLink, current: KernelState) -> bool:
    """Return whether cloudvip adds or has added the primary address. One that it has found stays at a teardown."""
    if (interface.address, interface.prefix) not in link.addresses:
        return True
    # The routes in the table of a router's VIPs never have a source.
    unmarked = interface.table + _VIP_TABLE_OFFSET
    direct = [r for r in current.routes if r.interface == link.name and not r.gateway and r.table != unmarked]
    if direct:
        return any(route.source for route in direct)
    # The rule outlasts the routes when the link goes down.
    return any(rule.source == interface.address for rule in current.rules)


def _routes(interface: VipInterface, link: KernelLink, current: KernelState) -> List[KernelRoute]:
    name = link.name
    subnet = ipaddress.ip_network((interface.address, interface.prefix), strict=False)
    # The route's source marks the primary address as added by us, so that plan() can remove it later.
    source = interface.address if interface.mtu and _owns_address(interface, link, current) else ""
    routes = [KernelRoute(interface.table, str(subnet), "", name, source)]
    if interface.gateway:
        routes.append(KernelRoute(interface.table, "default", interface.gateway, name, ""))
    network, gateway = interface.ipv6
    has_ipv6 = bool(gateway) and any(":" in vip for vip in interface.vips)
    if has_ipv6:
        routes += [
            KernelRoute(interface.table, network, "", name, ""),
            KernelRoute(interface.table, _ALL_IPV6, gateway, name, ""),
        ]
    by_destination = {route.destination: route for route in routes}
    if interface.copies_routes:
        for route in current.main:
            if route.interface == name and (has_ipv6 or ":" not in route.destination):
                by_destination.setdefault(route.destination, route._replace(table=interface.table))
    return [*by_destination.values(), *(_router_vip_routes(interface, routes) if interface.via_main_table else ())]


def _router_vip_routes(interface: VipInterface, routes: Sequence[KernelRoute]) -> List[KernelRoute]:
    """Return the table of a router's VIPs: the interface's `routes`, and throw routes that lead to the main table."""
    # `ip` prints a host route without its prefix length.
    thrown = {network.replace("/32", "") for network in interface.via_main_table} - {r.destination for r in routes}
    copies = [route._replace(table=interface.vip_table, source="") for route in routes]
    return [KernelRoute(interface.vip_table, network, "", "", "") for network in sorted(thrown)] + copies


def _rules(interface: VipInterface, main_first: bool) -> List[PolicyRule]:
    sources = (interface.address, *interface.vips) if interface.mtu else interface.vips
    rules = [
        PolicyRule(s, interface.table if s == interface.address else interface.vip_table, PRIORITY) for s in sources
    ]
    rules += [PolicyRule(vip, interface.table, _MARKED) for vip in interface.vips if interface.known_networks]
    return rules + [PolicyRule(source, _MAIN, _MAIN_FIRST, ":" in source) for source in sources if main_first]


def _local_ipv6_routes(
    interface: VipInterface, main: Sequence[KernelRoute], cloud_links: Collection[str]
) -> List[KernelRoute]:
    """Return copies, for the interface's table, of the main table's IPv6 routes to containers and VPNs.

    They serve packets without a port, which the IPv6 rule with priority _MAIN_FIRST does not match. That rule requires
    a port to hide from firewalld's reverse-path check, which sees no ports. The check ignores a rule's suppress options
    (seen with Linux 7.3), and would expect all clients behind the main default route.
    """
    if not any(":" in vip for vip in interface.vips):
        return []
    shared = {interface.ipv6[0], *(route.destination for route in main if route.interface in cloud_links)}
    local = {r.destination: r for r in reversed(main) if ":" in r.destination and r.destination not in shared}
    return [
        r._replace(table=interface.table)
        for to, r in local.items()
        if ipaddress.ip_network(to).prefixlen > _SUPPRESSED_PREFIX
    ]


def _route_spec(route: KernelRoute) -> str:
    options = (("via", route.gateway), ("dev", route.interface), ("src", route.source), ("table", str(route.table)))
    return " ".join([route.destination, *(f"{word} {value}" for word, value in options if value)])


def _rule_spec(rule: PolicyRule) -> str:
    if rule.table == _MAIN:
        suppressed = f"suppress_prefixlength {_SUPPRESSED_PREFIX} suppress_ifgroup {_GROUP}"
        ports = " sport 1-65534" if rule.needs_port else ""
        return f"from {rule.source}{ports} lookup main {suppressed} priority {rule.priority}"
    mark = f" fwmark {replies.MARK}" if rule.priority == _MARKED else ""
    return f"from {rule.source}{mark} lookup {rule.table} priority {rule.priority}"


def plan(desired: Sequence[VipInterface], current: KernelState) -> List[str]:
    """Return the `ip -batch` commands, in order, that bring the kernel to the desired state.

    Missing interfaces are skipped. An interface that another program configures gets only rules and, once it is up,
    routes.

    Unwanted entries in our tables belong to an interface that has left the configuration. Its rules, routes and primary
    address are deleted, but not while it still carries a VIP that has not been released.
    """
    present = [(interface, link) for interface, link in zip(desired, map(current.link, desired)) if link is not None]
    # The group is used only if the configuration also lists the interfaces that other programs configure.
    has_all = any(interface.mtu is None for interface in desired)
    grouped = {link for _interface, link in present} if has_all else set()
    lines = _group_commands(current.links, grouped)
    routes: List[KernelRoute] = []
    rules: List[PolicyRule] = []
    for interface, link in present:
        if interface.mtu:
            lines += _link_commands(interface, link)
        elif not interface.vips:
            continue
        if link.up or interface.mtu:
            routes += _routes(interface, link, current)
        if has_all:
            routes += _local_ipv6_routes(interface, current.main, {each.name for each in grouped})
        rules += _rules(interface, has_all)
    return lines + _additions(routes, rules, current) + _deletions(desired, routes, rules, current)


def _group_commands(links: Sequence[KernelLink], grouped: Set[KernelLink]) -> List[str]:
    """Return the commands that put exactly the `grouped` links into our link group. Links in other groups stay."""
    lines = []
    for link in links:
        if link in grouped and link.group == "default":
            lines.append(f"link set dev {link.name} group {_GROUP}")
        elif link not in grouped and link.group == _GROUP:
            lines.append(f"link set dev {link.name} group default")
    return lines


def _link_commands(interface: VipInterface, link: KernelLink) -> List[str]:
    """Return the commands that give a link of our own its MTU and its primary address, and set it up."""
    lines = []
    if link.mtu != interface.mtu:
        lines.append(f"link set dev {link.name} mtu {interface.mtu}")
    if not link.up:
        lines.append(f"link set dev {link.name} up")
    if (interface.address, interface.prefix) not in link.addresses:
        lines.append(f"address replace {interface.address}/{interface.prefix} dev {link.name}")
    return lines


def _additions(routes: Sequence[KernelRoute], rules: Sequence[PolicyRule], current: KernelState) -> List[str]:
    """Return the commands that add the wanted routes and rules that the kernel lacks."""
    # Add routes before their rules, so that no packet uses an incomplete table. "protocol kernel" keeps
    # systemd-networkd from deleting them as foreign.
    lines = [
        f"route replace {'' if route.interface else 'throw '}{_route_spec(route)} protocol kernel"
        for route in routes
        if route not in current.routes
    ]
    return lines + [f"rule add {_rule_spec(rule)} protocol kernel" for rule in rules if rule not in current.rules]


def _deletions(
    desired: Sequence[VipInterface], routes: Sequence[KernelRoute], rules: Sequence[PolicyRule], current: KernelState
) -> List[str]:
    """Return the commands that delete our rules, primary addresses and routes that are no longer wanted."""
    in_use = _tables_of_unreleased_vips(rules, current)
    # Delete rules first, so that no packet uses an incomplete table.
    stale_rules = [rule for rule in sorted(current.rules.difference(rules)) if rule.table not in in_use]
    lines = [f"rule delete {_rule_spec(rule)}" for rule in stale_rules]
    # "route replace" has already overwritten any old route with the same table and destination.
    wanted = {(route.table, route.destination) for route in routes}
    stale = [r for r in sorted(current.routes) if (r.table, r.destination) not in wanted and r.table not in in_use]
    # Delete stale primary addresses before their routes, because only the routes' source marks them as ours.
    kept = {interface.address for interface in desired}
    stale_sources = {(route.interface, route.source) for route in stale}
    lines += [
        f"address delete {address}/{prefix} dev {link.name}"
        for link in current.links
        for address, prefix in sorted(link.addresses)
        if address not in kept and (link.name, address) in stale_sources
    ]
    return lines + [f"route delete {_route_spec(route)}" for route in stale]


def _tables_of_unreleased_vips(rules: Sequence[PolicyRule], current: KernelState) -> Set[int]:
    """Return the routing tables of the VIPs that are still on this node, but in none of the wanted `rules`."""
    routed = {route.interface for route in current.routes}
    vips: Set[str] = set()
    for link in current.links:
        ours = link.addresses if link.name in routed else link.addresses - link.foreign
        # VIPs are recognised by their host prefix, /32 or /128. In an owner's cluster, they are secondary addresses.
        vips.update(address for address, prefix in ours if prefix == (128 if ":" in address else 32))
        vips.update(link.secondary)
    unreleased = vips - {rule.source for rule in rules}
    tables = {rule.table for rule in current.rules if rule.source in unreleased}
    return tables | {table - _VIP_TABLE_OFFSET for table in tables}


def absent(desired: Sequence[VipInterface], current: KernelState) -> List[str]:
    """Return a message for each interface that is missing, or that another program should have brought up.

    An interface without VIPs that another program configures is not required.
    """
    problems = []
    for interface in desired:
        link = current.link(interface)
        if not (interface.vips or interface.mtu):
            continue
        if link is None:
            problems.append(f"no interface has the MAC address {interface.mac} ({interface.address}); is it attached?")
        elif not (link.up or interface.mtu):
            problems.append(
                f"{link.name} is down, and cloudvip does not configure it ({interface.address}); bring it up"
            )
    return problems


def differences(desired: Sequence[VipInterface], current: KernelState) -> List[str]:
    """Return a message for each difference between the desired and the current state."""
    return absent(desired, current) + [f"not done: ip {line}" for line in plan(desired, current)]


def _reply_chains(desired: Sequence[VipInterface], current: KernelState) -> replies.Chains:
    marking = [
        replies.ReplyInterface(link.name, interface.vips, interface.via_main_table, interface.known_networks)
        for interface in desired
        for link in filter(None, [current.link(interface)])
        if interface.vips and interface.via_main_table and interface.known_networks
    ]
    # At boot, the table is loaded before the network manager has given the primary interface its default route.
    others = (link.name for link in current.links if link.name not in ("lo", *(each.name for each in marking)))
    return replies.chains_of(marking, current.default_interface or next(others, ""))


def reply_table_differences(desired: Sequence[VipInterface], current: KernelState) -> List[str]:
    """Return a message if the kernel lacks the nftables table for a router's replies, or has an outdated one."""
    chains = _reply_chains(desired, current)
    text = f"the nftables table {replies.TABLE} is missing or outdated: VIPs answer only the private networks"
    return [f"{text} to which the node has a route"] if chains and not replies.is_loaded(chains) else []


def as_command(line: str) -> str:
    """Return a line of InterfaceConfigurator.apply() with the name of its program."""
    return line if line.startswith("nft ") else "ip " + line


def without_leftovers(desired: Sequence[VipInterface], current: KernelState) -> KernelState:
    """Return the kernel's state without the rules and routes of removed VIPs and interfaces, which no reply uses."""
    wanted = [rule for interface in desired for rule in _rules(interface, main_first=False)]
    sources = {rule.source for rule in wanted}
    tables = {(rule.table, ":" in rule.source) for rule in wanted}
    return current._replace(
        # A rule for a whole network may match a VIP.
        rules=frozenset(r for r in current.rules if r.source in sources or r.source == "all" or "/" in r.source),
        routes=frozenset(r for r in current.routes if (r.table, ":" in r.destination) in tables),
    )


def parse(links: List[Entry], routes: List[Entry], rules: List[Entry], ipv6: Sequence[Entry] = ()) -> KernelState:
    """Parse the entries of `ip address`, `ip route` and `ip rule`. ipv6: the IPv6 routes. Raises NetdevError."""
    try:
        return KernelState(
            tuple(
                KernelLink(
                    str(link["ifname"]),
                    str(link.get("address", "")).lower(),
                    int(link["mtu"]),
                    "UP" in link["flags"],
                    frozenset((str(a["local"]), int(a["prefixlen"])) for a in link["addr_info"] if "local" in a),
                    str(link.get("group", "default")),
                    "master" in link,
                    frozenset(str(a["local"]) for a in link["addr_info"] if a.get("secondary")),
                    foreign_addresses(link),
                )
                for link in links
            ),
            frozenset(
                KernelRoute(
                    int(route["table"]),
                    _ALL_IPV6 if is_ipv6 and route["dst"] == "default" else str(route["dst"]),
                    str(route.get("gateway", "")),
                    str(route.get("dev", "")),
                    str(route.get("prefsrc", "")),
                )
                for is_ipv6, listed in enumerate((routes, ipv6))
                for route in listed
                if _is_ours(route)
            ),
            frozenset(
                PolicyRule(
                    str(rule["src"]) + (f"/{rule['srclen']}" if "srclen" in rule else ""),
                    int(rule["table"]) if _is_ours(rule) else _MAIN,
                    int(rule["priority"]),
                    "sport_start" in rule,
                )
                for rule in rules
                if _is_ours(rule) or (rule["priority"] == _MAIN_FIRST and rule.get("suppress_ifgroup") == _GROUP)
            ),
            tuple(
                KernelRoute(_MAIN, str(route["dst"]), str(route.get("gateway", "")), str(route["dev"]), "")
                for route in sorted([*routes, *ipv6], key=lambda each: each.get("metric", 0))
                if _is_static(route)
            ),
        )
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError) as error:
        raise NetdevError(f"the output of ip is not understood: {error!r}") from error


def _is_static(route: Entry) -> bool:
    """Return whether `route` is a simple static route of the main table."""
    is_plain = {*route, *route.get("flags", ())}.isdisjoint(("table", "type", "via", "encap", "nexthops", "onlink"))
    return is_plain and route.get("protocol", "boot") in _STATIC and "dev" in route and route["dst"] != "default"


def _is_ours(entry: Entry) -> bool:
    # `ip` prints a table's name instead of its number, if it has one.
    table = str(entry.get("table", ""))
    return table.isdigit() and int(table) in TABLES


def _default_interface() -> str:
    """Return the interface of the main table's default route. `ip` would read all routes to find it."""
    with contextlib.suppress(OSError), open("/proc/net/route", encoding="utf-8", errors="replace") as stream:
        # The routes are sorted by destination. The first line has the headings, and the eighth column is the mask.
        rows = itertools.takewhile(lambda row: row[1] in ("Destination", "00000000"), map(str.split, stream))
        return next((row[0].strip("*") for row in rows if row[7] == "00000000"), "")
    return ""


class InterfaceConfigurator(Ip):
    """Reads and configures the VIPs' interfaces, routing tables and policy rules.

    reply_table_error: why apply() could not load the table for a router's replies. That is no reason to fail, because
        the VIPs still answer all networks in the inventory.
    """

    def __init__(self, clock: Clock, run: Optional[Run] = None) -> None:
        super().__init__(run)
        self._clock = clock
        self.reply_table_error = ""

    def read(self, desired: Sequence[VipInterface]) -> KernelState:
        """Return the interfaces, our rules and tables, and the main routes that `desired` needs. Raises NetdevError."""
        # Without -4, which would omit interfaces that have no IPv4 address yet.
        links = self.entries("address", "show")
        rules, routes = self._tables("-4")
        # IPv6 may be disabled in the kernel.
        ipv6_rules, ipv6 = self._tables("-6") if os.path.exists("/proc/net/if_inet6") else ([], [])
        for link in filter(None, map(parse(links, [], []).link, (each for each in desired if each.copies_routes))):
            routes += [route for protocol in _STATIC for route in self.routes("-4", protocol=protocol, dev=link.name)]
        if ipv6_rules and any(":" in vip for each in desired for vip in each.vips):
            ipv6 += [route for protocol in _STATIC for route in self.routes("-6", protocol=protocol)]
        default = _default_interface() if any(each.known_networks for each in desired) else ""
        return parse(links, routes, rules + ipv6_rules, ipv6)._replace(default_interface=default)

    def _tables(self, family: str) -> Tuple[List[Entry], List[Entry]]:
        """Return all rules, and the routes of those of our tables that have a rule or a route of ours."""
        rules = self.entries(family, "rule", "show")
        tables = {str(e["table"]) for e in rules + self.routes(family, table="all", protocol="kernel") if _is_ours(e)}
        return rules, [route for table in tables for route in self.routes(family, table=table)]

    def oci_utils_rules(self, vips: Collection[str]) -> List[str]:
        """Return the `ip` commands that delete the rules that Oracle's oci-utils has added for a router's VIPs.

        It adds one if it finds a VIP assigned to the node before the engine has started. The rule precedes ours, and
        sends all replies to the VIP's own subnet, whose route table leads them back. Raises NetdevError.
        """
        found = re.findall(r"(?m)^(\d+):\s+from (\S+) lookup (ort\d\w*) *$", self.query("-4", "rule", "show"))
        return [f"rule delete from {vip} lookup {table} priority {at}" for at, vip, table in found if vip in vips]

    def delete_oci_utils_rules(self, vips: Collection[str]) -> List[str]:
        """Run the commands of oci_utils_rules(), and return them. Raises NetdevError."""
        lines = self.oci_utils_rules(vips)
        problem = self.batch(lines) if lines else ""
        if problem:
            raise NetdevError("a rule of oci-utils for a VIP cannot be deleted" + problem)
        return lines

    def _put_reply_table(self, desired: Sequence[VipInterface], current: KernelState) -> List[str]:
        """Load or delete the nftables table for a router's replies, and return the change."""
        chains = _reply_chains(desired, current)
        # The table exists only together with its policy rules, so other nodes never have to ask nftables.
        if not (chains or any(rule.priority == _MARKED for rule in current.rules)) or replies.is_loaded(chains):
            return []
        # So far, these VIPs have sent all replies by their own interface.
        switching = [
            vip
            for interface in desired
            for vip in interface.vips
            if interface.known_networks and PolicyRule(vip, interface.table, PRIORITY) in current.rules
        ]
        try:
            replies.load(chains)
            if switching:
                replies.adopt_connections(switching)
        except ProcessError as error:
            self.reply_table_error = str(error)
            return []
        return [f"nft {'replace' if chains else 'delete'} table {replies.TABLE}"]

    def apply(
        self,
        desired: Sequence[VipInterface],
        seconds: float,
        mtu_commands: Callable[[KernelState], List[str]] = lambda _current: [],
    ) -> List[str]:
        """Bring the kernel to the desired state, and return the commands that were run; see as_command().

        seconds: how long to wait for missing interfaces, which may appear late at boot. The others are configured at
            once.
        mtu_commands: returns the commands for the VIPs' key `mtu`; see Mtus.prepare().
        Raises NetdevError if differences remain, after applying all that it can.
        """
        deadline = Deadline(self._clock, seconds)
        done: List[str] = []
        tried: List[str] = []
        problem = ""
        while True:
            current = self.read(desired)
            # Mark connections before the routes change, so that no reply takes the wrong interface meanwhile.
            done += self._put_reply_table(desired, current)
            planned = plan(desired, current)
            mtus = [line for line in mtu_commands(current) if line not in planned]
            lines = mtus + planned
            if lines and lines != tried:
                # `ip` infers the address family of a route, but needs -6 for an IPv6 rule.
                ipv6 = [line for line in lines if line.startswith("rule ") and ":" in line]
                tried = lines
                problem = self.batch([line for line in lines if line not in ipv6])
                problem += self.batch(ipv6, "-6") if ipv6 else ""
                done += lines
            elif absent(desired, current) and deadline.remaining() > 0:
                self._clock.sleep(_PAUSE)
            else:
                break
        wrong = [f"not done: ip {line}" for line in mtus] + differences(desired, current)
        if wrong:
            raise NetdevError("; ".join(wrong) + problem)
        return done
