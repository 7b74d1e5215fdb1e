# SPDX-License-Identifier: GPL-3.0-or-later
"""Save and restore the state that the kernel deletes when a link goes down.

The kernel deletes the link's routes in all tables, its IPv6 addresses and its static neighbours, and takes its VLANs
down too. Policy rules stay. A network manager may also delete the IPv4 addresses. A snapshot is a list of `ip` commands
that add all of this again. On an intact link they change nothing, so a restoration can be rehearsed.
"""

import collections
import json
import os
import re
from typing import Any, Collection, Dict, Iterator, List, NamedTuple, Sequence, Tuple

from cloudvip.base import process
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.netdev import Ip, Netdev, NetdevError

# Seconds to wait for the carrier and a network manager, and then again until the kernel accepts all commands.
_SECONDS = 15.0
# Seconds between polls.
_PAUSE = 0.2
# The protocols of configured routes, besides numbers. Router advertisements and routing daemons restore their own.
_CONFIGURED = ("boot", "dhcp", "kernel", "static")
# Words that `ip route show` prints and `ip route add` does not accept.
_ROUTE_FLAGS = frozenset(("dead", "linkdown", "offload", "trap", "rt_offload", "rt_trap", "rt_offload_failed"))
_ROUTE_TYPES = ("anycast", "blackhole", "broadcast", "local", "multicast", "prohibit", "throw", "unreachable")
# The keys of an address in the JSON of `ip`, and the options that set them.
_ADDRESS_OPTIONS = {
    "broadcast": "broadcast",
    "label": "label",
    "metric": "metric",
    "valid_life_time": "valid_lft",
    "preferred_life_time": "preferred_lft",
}
_EXISTS = re.compile(r"File exists|already assigned")

Link = Dict[str, Any]


class LinkSnapshot(NamedTuple):
    """The state of an interface and of the links on top of it.

    links: their names, beginning with the interface. addresses: their IP addresses without the VIPs.
    commands: the lines for `ip -batch` by the option of their address family, "-4" or "-6".
    """

    links: List[str]
    addresses: List[str]
    commands: Dict[str, List[str]]


def take_snapshot(interface: str, vips: Collection[str]) -> LinkSnapshot:
    """Return the snapshot of an interface. VIPs are left to the engine. Raises NetdevError."""
    ip = Ip()
    links = _stacked(json.loads(ip.query("-json", "address", "show")), interface)
    names = [link["ifname"] for link in links]
    # The kernel brings all VLANs up with their parent, also those that were down.
    commands = {"-4": [f"link set dev {each['ifname']} {'up' if 'UP' in each['flags'] else 'down'}" for each in links]}
    commands.update({"-6": []} if os.path.exists("/proc/net/if_inet6") else {})
    addresses = []
    for link in links:
        entries = [entry for entry in link["addr_info"] if "local" in entry and entry["local"] not in vips]
        addresses += [entry["local"] for entry in entries]
        # The kernel keeps IPv4 addresses. The first one keeps the node reachable if a network manager does not add it
        # again. Any other one that disappears may be a floating address of another program, and in use elsewhere.
        ipv4 = [entry for entry in entries if entry["family"] == "inet"][:1]
        ipv6 = [entry for entry in entries if entry["family"] == "inet6" and not entry.get("temporary")]
        for entry in ipv4 + ipv6:
            commands["-4" if entry in ipv4 else "-6"].append(_address_command(link["ifname"], entry))
    for family, lines in commands.items():
        lines += _route_commands(ip.query(family, "-oneline", "route", "show", "table", "all"), names, vips)
        lines += _neighbour_commands(ip, family, names)
    return LinkSnapshot(names, addresses, commands)


def _stacked(links: Sequence[Link], interface: str) -> List[Link]:
    """Return the interface, followed by the VLANs, bridges and other links that depend on it."""
    found = [link for link in links if link.get("ifname") == interface]
    if not found:
        raise NetdevError(f"there is no interface {interface}")
    # The loop also visits the links that it appends.
    for lower in found:
        for link in links:
            if link not in found and (link.get("link") == lower["ifname"] or link["ifname"] == lower.get("master")):
                found.append(link)
    return found


def _address_command(name: str, entry: Dict[str, Any]) -> str:
    peer = f" peer {entry['address']}" if "address" in entry else ""
    options = [f"{option} {entry[key]}" for key, option in _ADDRESS_OPTIONS.items() if key in entry]
    flags = [flag for flag in ("noprefixroute", "nodad", "mngtmpaddr") if entry.get(flag)]
    address = f"{entry['local']}{peer}/{entry['prefixlen']}"
    return " ".join(["address add", address, "dev", name, "scope", entry["scope"], *options, *flags])


def _values(route: Sequence[str], keyword: str) -> List[str]:
    return [value for word, value in zip(route, route[1:]) if word == keyword]


def _is_configured(route: Sequence[str], vips: Collection[str]) -> bool:
    """Return whether a route has to be restored: it is neither learned, nor the kernel's own, nor part of a VIP."""
    is_learned = any(each not in _CONFIGURED and not each.isdigit() for each in _values(route, "proto"))
    if is_learned or "expires" in route or route[0] == "fe80::/64":
        return False
    return _values(route, "table") != ["local"] and not any(source in vips for source in _values(route, "src"))


def _route_key(route: Sequence[str]) -> Tuple[str, ...]:
    selectors = (" ".join(_values(route, keyword)) for keyword in ("table", "metric", "from", "tos"))
    return (route[1] if route[0] in _ROUTE_TYPES else route[0], *selectors)


def _route_commands(shown: str, links: Collection[str], vips: Collection[str]) -> List[str]:
    """Return the commands that add the links' routes. Raises NetdevError if the routes' order would be lost."""
    lines = shown.replace("\\", " ").splitlines()
    every = ([word for word in line.split() if word not in _ROUTE_FLAGS] for line in lines)
    routes = [route for route in every if _is_configured(route, vips)]
    counts = collections.Counter(map(_route_key, routes))
    own = [route for route in routes if any(name in links for name in _values(route, "dev"))]
    for route in own:
        if counts[_route_key(route)] > 1:
            raise NetdevError(
                f"the route '{' '.join(route)}' has the destination and metric of another route, and could not get "
                "its place back. Give them different metrics"
            )
    # The kernel accepts a gateway only if it has a route to the gateway.
    return ["route add " + " ".join(route) for route in sorted(own, key=lambda route: "via" in route)]


def _neighbour_commands(ip: Ip, family: str, links: Collection[str]) -> Iterator[str]:
    for entry in json.loads(ip.query(family, "-json", "neighbour", "show", "nud", "permanent") or "[]"):
        if entry.get("dev") in links and "lladdr" in entry:
            yield f"neighbour replace {entry['dst']} dev {entry['dev']} lladdr {entry['lladdr']} nud permanent"
    for entry in json.loads(ip.query(family, "-json", "neighbour", "show", "proxy") or "[]"):
        if entry.get("dev") in links:
            yield f"neighbour replace proxy {entry['dst']} dev {entry['dev']}"


def replay(snapshot: LinkSnapshot) -> List[str]:
    """Run the snapshot's commands once, and return the errors. An existing entry is no error. Raises ProcessError."""
    errors = []
    for family, lines in sorted(snapshot.commands.items()):
        batch = "".join(line + "\n" for line in lines).encode()
        output = process.run_unchecked(["ip", family, "-force", "-batch", "-"], batch, _SECONDS)[1]
        # `ip` prints the number of a failed line after its error. A syntax error ends the batch without a number.
        *parts, rest = re.split(r"Command failed -:(\d+)", output)
        failures = zip(parts[::2], parts[1::2])
        errors += [f"ip {lines[int(at) - 1]}: {text.strip()}" for text, at in failures if not _EXISTS.search(text)]
        errors += [rest.strip()] if rest.strip() else []
    return errors


def restore(snapshot: LinkSnapshot, clock: Clock) -> List[str]:
    """Bring the interface up, add everything that is missing, and return the remaining errors.

    Raises NetdevError and ProcessError.
    """
    netdev = Netdev()
    netdev.query("link", "set", "dev", snapshot.links[0], "up")
    # A network manager that has removed the IPv4 addresses gets time to configure the link itself. NetworkManager would
    # take an address of ours for an external configuration.
    ipv4 = {address for address in snapshot.addresses if ":" not in address}
    deadline = Deadline(clock, _SECONDS)
    while deadline.remaining() > 0:
        links = [link for link in netdev.read() if link.name in snapshot.links]
        if any(link.carrier and ipv4.intersection(link.addresses) for link in links):
            break
        clock.sleep(_PAUSE)
    # A route with an IPv6 source is refused until the address has passed duplicate address detection.
    deadline = Deadline(clock, _SECONDS)
    while True:
        errors = replay(snapshot)
        if not errors or deadline.remaining() <= 0:
            return errors
        clock.sleep(_PAUSE)
