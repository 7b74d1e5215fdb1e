# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Choose the interface by which each node talks to the other nodes: ``cloudvip_interface``, or its default."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._base.problems import Problems, read_text
from .._base.settings import Settings
from .._clouds import cloud_named
from .ports import Port
from .vips import VipEntry

Bindings = Mapping[str, Mapping[str, Port]]
Ports = Mapping[str, Sequence[Port]]


def cluster_ports(
    settings: Settings, ports: Ports, vips: Sequence[VipEntry], bindings: Bindings, problems: Problems
) -> dict[str, Port]:
    """Return each node's interface for the cluster's traffic. A node for which a problem is reported gets its first.

    Without a name in the inventory, a member keeps its interface, and a new node takes the one in the others' subnet.
    A new cluster takes the interface of the default route if the nodes can use it, and otherwise that of a VIP.
    """
    first = {node: own[0] for node, own in ports.items()}
    named = _named(settings, ports, problems)
    if cloud_named(settings.cloud).has_ports:
        return first
    sites = {node: ((settings.facts or {})[node] or {}).get("site") or {} for node in ports}
    chosen = {node: port for node in ports if (port := named.get(node) or _kept(node, sites[node], ports))}
    ordinary = [bindings[vip.name] for vip in vips if vip.state == "present" and not vip.router_settings.isolated]
    has_default = all(port.gateway and not _flaw(node, port, ports) for node, port in first.items())
    for node in (node for node in ports if node not in chosen):
        candidates = [
            *(port for port in ports[node] if any(port.reaches(peer.address) for peer in chosen.values())),
            *([first[node]] if has_default else []),
            *(bound[node] for bound in ordinary if node in bound),
            first[node],
        ]
        if port := next((each for each in candidates if not _flaw(node, each, ports)), None):
            chosen[node] = port
        else:
            reason = f"{first[node].interface} {_flaw(node, first[node], ports)}, and no VIP's interface will do"
            problems.add(settings.label("interface", node), None, f"the interface for the nodes' traffic. {reason}")
    return first | chosen


def heartbeat_links(chosen: Mapping[str, Port], ports: Ports, bindings: Bindings) -> list[str]:
    """Return the nodes whose interface for the cluster's traffic is neither their first one nor that of a VIP."""
    return [
        node
        for node, port in chosen.items()
        if port != ports[node][0] and all(bound.get(node) != port for bound in bindings.values())
    ]


def own_use(bound: Mapping[str, Port], ports: Ports, talking: Mapping[str, Port]) -> str:
    """Describe what the nodes themselves need a VIP's interface for; empty if they do not need it."""
    for node, port in bound.items():
        if port == ports[node][0]:
            return f"{port.interface} is the nodes' primary interface"
        if port == talking[node]:
            return f"{port.interface} is the interface by which the nodes talk"
    return ""


def _named(settings: Settings, ports: Ports, problems: Problems) -> dict[str, Port]:
    """Return the interfaces that the inventory names, and report those that cannot be used."""
    cloud = cloud_named(settings.cloud)
    found = {}
    for node, value in settings.of_nodes("interface").items():
        label = settings.label("interface", node)
        name = None if value in (None, "") else read_text(label, value, problems)
        if name is None or node not in ports:
            continue
        own = ports[node]
        port = next((each for each in own if str(each.interface).lower() == name.lower()), None)
        if cloud.has_ports and port != own[0]:
            expectation = (
                f"{own[0].interface}, or no such line: in {cloud.title}, the nodes talk by their primary interface, "
                "which has the cluster's security group and an address from the start of the boot"
            )
        elif port is None:
            usable = " or ".join(str(each.interface) for each in own if not _flaw(node, each, ports)) or "it has none"
            expectation = f"an Ethernet interface of {node} with an IPv4 address, in a /30 or larger: {usable}"
        elif flaw := _flaw(node, port, ports):
            expectation = f"an interface at which the other nodes can reach {node}, but {port.interface} {flaw}"
        else:
            found[node] = port
            continue
        problems.add(label, value, expectation)
    return found


def _kept(node: str, site: Mapping[str, Any], ports: Ports) -> Port | None:
    """Return the interface that a node uses now: the one with its stored address, or else with the stored name."""
    address = site.get("addresses", {}).get(node)
    known = site.get("members", {}).get(node, {}).get("vnics", ())
    names = [each["interface"] for each in known if each["private_ip"] == address]
    found = [port for port in ports[node] if str(port.address) == address]
    found += [port for port in ports[node] if port.interface in names]
    return next((port for port in found if not _flaw(node, port, ports)), None)


def _flaw(node: str, port: Port, ports: Ports) -> str:
    """Return why the other nodes cannot reach a node at an interface; empty if they may."""
    if port.address.version == 6:
        return "has no IPv4 address"
    sharing = [name for name, own in ports.items() if any(each.address == port.address for each in own)]
    return f"has the address {port.address} on {' and '.join(sharing)}" if sharing != [node] else ""
