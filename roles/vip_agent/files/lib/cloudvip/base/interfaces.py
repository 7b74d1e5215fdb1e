# SPDX-License-Identifier: GPL-3.0-or-later
"""Source routing for VIPs, and the whole configuration of the interfaces that nothing else configures.

A packet from a VIP has to leave by the VIP's interface: a network that checks sources drops it elsewhere. Whoever
configures an interface sees to this for its primary address at best. So each interface has a table with its subnet and
gateway, and there is a rule for each VIP. An interface that nothing else configures also gets its address, with a rule
as well, and its MTU. Everything is compared first, and only what differs is touched: an interface may hold VIPs.
"""

import ipaddress
import json
import os
import socket
from typing import Any, Callable, Collection, Dict, FrozenSet, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Reader, is_mac
from cloudvip.base.netdev import Ip, NetdevError, Run, run_ip

# The routing tables of the interfaces; nothing else may use them.
_TABLES = range(7000, 8000)
# Of every rule: after the kernel's table of local addresses (0), before the main table (32766).
PRIORITY = 7000
# A container or a VPN's peer that asks a VIP of its own node is answered by the main table, whose routes into the cloud
# do not count for this: those of interfaces in this group, and those that are as good as a default route. A VPN that
# takes everything has 0.0.0.0/1 or 2000::/3.
_INSIDE = PRIORITY - 1
_GROUP = "7000"
_WIDEST = 3
_MAIN = 254
# Tells the default route of IPv6 from that of IPv4, which ip also calls "default".
_ALL_IPV6 = "::/0"
_PAUSE = 0.5


class VipInterface(NamedTuple):
    """An interface that VIPs can be on, with the routing table by which their answers leave.

    address, prefix: its primary one. gateway: the subnet's. table: its routing table.
    vips: the addresses of the VIPs on it. mtu: None if something else configures the interface, its address included.
    ipv6: its IPv6 network and the gateway there, each empty if an IPv6 VIP cannot be on it.
    copies_routes: its table also gets the main table's routes through it, to further subnets and routers.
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


def _is_ipv4(value: str) -> bool:
    try:
        socket.inet_pton(socket.AF_INET, value)
    except (OSError, ValueError):
        return False
    return True


def _read(reader: Reader, vips: Callable[[str], bool], expected: str) -> VipInterface:
    return VipInterface(
        reader.text("mac", is_mac, "a MAC address in lower case such as 02:00:17:aa:bb:cc"),
        reader.text("address", _is_ipv4, "an IPv4 address"),
        reader.number("prefix", 1, 32),
        reader.text("gateway", _is_ipv4, "an IPv4 address"),
        reader.number("table", _TABLES[0], _TABLES[-1]),
        reader.texts("vips", vips, expected),
        None,
    )


def vip_interfaces(top: Reader) -> Tuple[VipInterface, ...]:
    """The interfaces in the node's configuration. Raises ConfigError."""
    found = []
    # A configuration written by an earlier version has none, or none that something else configures.
    for reader in top.objects("interfaces") if "interfaces" in top.names() else ():
        interface = _read(reader, _is_ipv4, "a list of IPv4 addresses")
        found.append(interface._replace(mtu=reader.number("mtu", 1280, 65535)))
    for reader in top.objects("shared_interfaces") if "shared_interfaces" in top.names() else ():
        ipv6 = (reader.optional_text("ipv6_subnet") or "", reader.optional_text("ipv6_gateway") or "")
        copies_routes = reader.values().get("copies_routes") is True
        found.append(_read(reader, bool, "a list of addresses")._replace(ipv6=ipv6, copies_routes=copies_routes))
    return tuple(found)


class Link(NamedTuple):
    """An interface. addresses: each with its prefix length. group: by which the kernel tells interfaces apart.

    member: whether it is a port of a bond or a bridge, which has its MAC address too.
    """

    name: str
    mac: str
    mtu: int
    up: bool
    addresses: FrozenSet[Tuple[str, int]]
    group: str = "default"
    member: bool = False


class Route(NamedTuple):
    """A route in one of our tables. gateway, source: empty where there is none."""

    table: int
    destination: str
    gateway: str
    interface: str
    source: str


class Rule(NamedTuple):
    """A rule that leads from a source, an address or a network, to one of our tables, or for what is inside to main."""

    source: str
    table: int
    priority: int
    needs_port: bool = False


class Current(NamedTuple):
    """What the kernel has: the interfaces, of routes and rules those of our tables, and the static routes of main."""

    links: Tuple[Link, ...]
    routes: FrozenSet[Route]
    rules: FrozenSet[Rule]
    main: Tuple[Route, ...] = ()

    def link(self, interface: VipInterface) -> Optional[Link]:
        """The link with the interface's MAC address; of a VLAN and its parent, the one with its address too.

        Where something else configures it, the address is enough: a bond or a bridge changes its MAC address.
        """
        own = (interface.address, interface.prefix)
        alike = (
            link for link in self.links if link.mac == interface.mac or (own in link.addresses and not interface.mtu)
        )
        return min(alike, key=lambda link: (own not in link.addresses, link.member), default=None)


def _routes(interface: VipInterface, name: str, main: Sequence[Route]) -> List[Route]:
    subnet = ipaddress.ip_network((interface.address, interface.prefix), strict=False)
    # By its source an address is known as ours.
    source = interface.address if interface.mtu else ""
    routes = [
        Route(interface.table, str(subnet), "", name, source),
        Route(interface.table, "default", interface.gateway, name, ""),
    ]
    network, gateway = interface.ipv6
    has_ipv6 = bool(gateway) and any(":" in vip for vip in interface.vips)
    if has_ipv6:
        routes += [Route(interface.table, network, "", name, ""), Route(interface.table, _ALL_IPV6, gateway, name, "")]
    by_destination = {route.destination: route for route in routes}
    for route in main if interface.copies_routes else ():
        if route.interface == name and (has_ipv6 or ":" not in route.destination):
            by_destination.setdefault(route.destination, route._replace(table=interface.table))
    return list(by_destination.values())


def _rules(interface: VipInterface, inside: bool) -> List[Rule]:
    sources = (interface.address, *interface.vips) if interface.mtu else interface.vips
    rules = [Rule(source, interface.table, PRIORITY) for source in sources]
    return rules + [Rule(source, _MAIN, _INSIDE, ":" in source) for source in sources if inside]


def _inside_routes(interface: VipInterface, main: Sequence[Route], outside: Collection[str]) -> List[Route]:
    """Copies of the main table's IPv6 routes to containers and VPNs, for where the rule for these does not apply.

    firewalld's reverse-path check ignores what a rule suppresses (seen with Linux 7.3), and would expect all clients
    behind the default route. That check knows no ports, so the rule is only for packets that have one.
    """
    if not any(":" in vip for vip in interface.vips):
        return []
    shared = {interface.ipv6[0], *(route.destination for route in main if route.interface in outside)}
    inside = {r.destination: r for r in reversed(main) if ":" in r.destination and r.destination not in shared}
    return [
        r._replace(table=interface.table) for to, r in inside.items() if ipaddress.ip_network(to).prefixlen > _WIDEST
    ]


def _route_words(route: Route) -> str:
    options = (("via", route.gateway), ("dev", route.interface), ("src", route.source), ("table", str(route.table)))
    return " ".join([route.destination, *(f"{word} {value}" for word, value in options if value)])


def _rule_words(rule: Rule) -> str:
    if rule.table == _MAIN:
        suppressed = f"suppress_prefixlength {_WIDEST} suppress_ifgroup {_GROUP}"
        ports = " sport 1-65534" if rule.needs_port else ""
        return f"from {rule.source}{ports} lookup main {suppressed} priority {rule.priority}"
    return f"from {rule.source} lookup {rule.table} priority {rule.priority}"


def plan(desired: Sequence[VipInterface], current: Current) -> List[str]:
    """What `ip -batch` has to do, in this order. Of an interface that is not there, nothing is wanted.

    Of one that something else configures, only the routing table and the rules are wanted, and that once it is up.

    What is in our tables and is not wanted was an interface that is configured no more: its rules, its routes and its
    primary address go. They stay while a VIP is on it that is configured no more: it is in use until it is released.
    """
    lines: List[str] = []
    routes: List[Route] = []
    rules: List[Rule] = []
    # The configuration of an earlier version does not name all of them.
    has_all = any(interface.mtu is None for interface in desired)
    known = {current.link(interface) for interface in desired if has_all}
    lines += [
        f"link set dev {link.name} group {_GROUP if link in known else 'default'}"
        for link in current.links
        if link.group == ("default" if link in known else _GROUP)
    ]
    for interface in desired:
        link = current.link(interface)
        if link is None:
            continue
        if interface.mtu:
            if link.mtu != interface.mtu:
                lines.append(f"link set dev {link.name} mtu {interface.mtu}")
            if not link.up:
                lines.append(f"link set dev {link.name} up")
            if (interface.address, interface.prefix) not in link.addresses:
                lines.append(f"address replace {interface.address}/{interface.prefix} dev {link.name}")
        if interface.vips or interface.mtu:
            routes += _routes(interface, link.name, current.main) if link.up or interface.mtu else []
            routes += _inside_routes(interface, current.main, {each.name for each in known if each}) if has_all else []
            rules += _rules(interface, has_all)
    # A rule comes after the routes that it leads to and goes before them: no packet is to find half a table.
    # systemd-networkd takes away what it has not made itself and does not believe to be the kernel's.
    lines += [f"route replace {_route_words(r)} protocol kernel" for r in routes if r not in current.routes]
    lines += [f"rule add {_rule_words(r)} protocol kernel" for r in rules if r not in current.rules]
    # The mover puts a VIP on with the longest prefix.
    held = {a for link in current.links for a, prefix in link.addresses if prefix == (128 if ":" in a else 32)}
    held -= {rule.source for rule in rules}
    in_use = {rule.table for rule in current.rules if rule.source in held}
    lines += [f"rule delete {_rule_words(r)}" for r in sorted(current.rules.difference(rules)) if r.table not in in_use]
    # A route that was replaced had the table and the destination of the new one.
    wanted = {(route.table, route.destination) for route in routes}
    stale = [r for r in sorted(current.routes) if (r.table, r.destination) not in wanted and r.table not in in_use]
    # Before the routes, from which they are known.
    kept = {interface.address for interface in desired}
    lines += [
        f"address delete {address}/{prefix} dev {link.name}"
        for link in current.links
        for address, prefix in sorted(link.addresses)
        if address not in kept and any((r.interface, r.source) == (link.name, address) for r in stale)
    ]
    return lines + [f"route delete {_route_words(r)}" for r in stale]


def absent(desired: Sequence[VipInterface], current: Current) -> List[str]:
    """For each interface that is not there yet, that it is not. Without VIPs, those that others configure may lack."""
    problems = []
    for interface in desired:
        link = current.link(interface)
        if not (interface.vips or interface.mtu):
            continue
        if link is None:
            text = f"no interface has the MAC address {interface.mac} ({interface.address}); is it attached?"
            problems.append(text)
        elif not (link.up or interface.mtu):
            problems.append(
                f"{link.name} is down, and cloudvip does not configure it ({interface.address}); what does?"
            )
    return problems


def differences(desired: Sequence[VipInterface], current: Current) -> List[str]:
    """Everything that is not as it should be."""
    return absent(desired, current) + [f"not done: ip {line}" for line in plan(desired, current)]


def parse(links: str, routes: str, rules: str, ipv6_routes: str = "[]", ipv6_rules: str = "[]") -> Current:
    """The output of `ip -json` for address, and for route with table all and for rule with -4 and -6.

    Raises NetdevError.
    """
    try:
        return Current(
            tuple(
                Link(
                    str(link["ifname"]),
                    str(link.get("address", "")).lower(),
                    int(link["mtu"]),
                    "UP" in link["flags"],
                    frozenset((str(a["local"]), int(a["prefixlen"])) for a in link["addr_info"] if "local" in a),
                    str(link.get("group", "default")),
                    "master" in link,
                )
                for link in json.loads(links)
            ),
            frozenset(
                Route(
                    int(route["table"]),
                    _ALL_IPV6 if ipv6 and route["dst"] == "default" else str(route["dst"]),
                    str(route.get("gateway", "")),
                    str(route.get("dev", "")),
                    str(route.get("prefsrc", "")),
                )
                for ipv6, text in enumerate((routes, ipv6_routes))
                for route in json.loads(text)
                if _is_ours(route)
            ),
            frozenset(
                Rule(
                    str(rule["src"]) + (f"/{rule['srclen']}" if "srclen" in rule else ""),
                    int(rule["table"]) if _is_ours(rule) else _MAIN,
                    int(rule["priority"]),
                    "sport_start" in rule,
                )
                for text in (rules, ipv6_rules)
                for rule in json.loads(text)
                if _is_ours(rule) or (rule["priority"] == _INSIDE and rule.get("suppress_ifgroup") == _GROUP)
            ),
            tuple(
                Route(_MAIN, str(route["dst"]), str(route.get("gateway", "")), str(route["dev"]), "")
                for text in (routes, ipv6_routes)
                for route in json.loads(text)
                if _is_static(route)
            ),
        )
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError) as error:
        raise NetdevError(f"the output of ip is not understood: {error!r}") from error


def _is_static(route: Dict[str, Any]) -> bool:
    """Whether it is a plain route of the main table. Those of a routing daemon may be a million, and change often."""
    is_plain = route.keys().isdisjoint(("table", "type", "via", "encap")) and "onlink" not in route.get("flags", ())
    is_made_here = route.get("protocol", "boot") in ("boot", "kernel", "static", "dhcp", "ra")
    return is_plain and is_made_here and "dev" in route and route["dst"] != "default"


def _is_ours(entry: Dict[str, Any]) -> bool:
    # Tables that have a name are given by it.
    table = str(entry.get("table", ""))
    return table.isdigit() and int(table) in _TABLES


class Interfaces(Ip):
    """Looks at the interfaces and configures them."""

    def __init__(self, clock: Clock, run: Run = run_ip) -> None:
        super().__init__(run)
        self._clock = clock

    def read(self) -> Current:
        """What the kernel has now. Raises NetdevError."""
        # Not -4 for the addresses: that leaves out what has none yet.
        found = [self.ask("-json", "address", "show")]
        # The kernel may have been told to do without IPv6.
        for family in ("-4", "-6") if os.path.exists("/proc/net/if_inet6") else ("-4",):
            found.append(self.ask("-json", family, "route", "show", "table", "all"))
            found.append(self.ask("-json", family, "rule", "show"))
        return parse(*found)

    def apply(self, desired: Sequence[VipInterface], seconds: float) -> List[str]:
        """Make it so, and return what was done. What is there already is configured at once.

        seconds: how long to wait for interfaces that are not there; at boot one may come late.
        Raises NetdevError if it is not so in the end; what could be done is done.
        """
        deadline = Deadline(self._clock, seconds)
        done: List[str] = []
        tried: List[str] = []
        problem = ""
        while True:
            current = self.read()
            lines = plan(desired, current)
            if lines and lines != tried:
                # Of a rule, unlike of a route, ip does not see itself that it is for IPv6.
                ipv6 = [line for line in lines if line.startswith("rule ") and ":" in line]
                tried, problem = lines, self.batch([line for line in lines if line not in ipv6])
                problem += self.batch(ipv6, "-6") if ipv6 else ""
                done += lines
            elif absent(desired, current) and deadline.remaining() > 0:
                self._clock.sleep(_PAUSE)
            else:
                break
        wrong = differences(desired, current)
        if wrong:
            raise NetdevError("; ".join(wrong) + problem)
        return done
