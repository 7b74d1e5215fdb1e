# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide which of a node's interfaces cloudvip configures fully, and which only get policy routing for VIP replies."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from ipaddress import IPv4Network, collapse_addresses
from typing import Any

# The routing tables of the interfaces. The agent uses the next 500 numbers for the VIPs of routers.
_TABLES = range(7000, 7500)
# The MTU of every interface in Oracle Cloud. An interface that is in use keeps its own: a change may reset the link.
_MTU = 9000
# RFC 1918 and RFC 6598.
_PRIVATE_NETWORKS = ("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16")

# Identifies an interface: its cloud ID, which VLANs share with their parent, and its Linux name.
Key = tuple[str, str | None]


def _key(port: Mapping[str, Any]) -> Key:
    return port["vnic_id"], port["interface"]


def own_interfaces(ports: Sequence[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the interfaces that cloudvip configures fully, because no network manager gives them an address.

    :param ports: the ``vnics`` of the ``cloudvip_vnic`` fact
    """
    # Skip the primary interface, which the OS image configures.
    return [port for port in ports[1:] if port["owned"] or not port["addressed"]]


def _can_take_over(port: Mapping[str, Any], vips: Sequence[str], ports: Sequence[Mapping[str, Any]]) -> bool:
    """Return whether a reboot would leave an interface without its address, and cloudvip can restore that safely."""
    # ocid routes the replies of a secondary IP only on an interface that it has configured itself.
    stays_with_ocid = port.get("needs_ocid") and set(port.get("further_addresses", ())) - set(vips)
    # NetworkManager removes all addresses from an interface that is taken from it.
    is_harmful = stays_with_ocid or port.get("has_profile")
    # cloudvip creates no VLANs, and configures no IPv6.
    is_supported = [each["mac"] for each in ports].count(port["mac"]) == 1 and not any(":" in vip for vip in vips)
    return bool(port.get("transient")) and is_supported and not is_harmful


def _replies(serving: Sequence[Mapping[str, Any]], networks: Sequence[str], routed: Sequence[str]) -> dict[str, Any]:
    """Return the networks to which a router's VIPs reply by the main routing table.

    A subnet's route table leads the networks beyond the router back to the VIP, so a reply to them must not go to that
    subnet's gateway. Replies to the internet still do, because a public IP works only on its own interface.

    Only the known networks are certain to have the right route in the main table. For the others, the agent replies by
    the VIP's interface if the request has arrived there.

    :param serving: the interfaces with VIPs, from which alone the cloud accepts another interface's source address
    """
    known = [*(port["subnet_cidr"] for port in serving), *networks]
    private = _PRIVATE_NETWORKS if any(port.get("way_out", True) for port in serving) else ()
    return {"via_main_table": [*_collapsed(*known, *routed, *private)], "known_networks": [*_collapsed(*known)]}


# A plan asks several times for each node, and there may be thousands of networks.
@cache
def _collapsed(*networks: str) -> tuple[str, ...]:
    return tuple(map(str, collapse_addresses(each for each in map(IPv4Network, networks) if each.prefixlen > 1)))


def _needing_routing_table(ports: Sequence[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the interfaces that need a routing table, so that replies from a VIP leave through its interface."""
    macs = [port["mac"] for port in ports]
    # In a plain network, a subnet may have no gateway, and a server may have only a /32.
    routed = [port for port in ports if port["virtual_router_ip"] and not port["subnet_cidr"].endswith("/32")]
    # A VLAN or its parent needs no table as long as it is the only interface with a gateway.
    candidates = [port for port in routed if len(routed) > 1 or macs.count(port["mac"]) == 1]
    # Even a single interface needs a table if a VPN has taken the default route, and keeps it while the VPN is off.
    elsewhere = len(ports) > 1 or not ports[0].get("way_out", True) or ports[0]["table"] is not None
    return candidates if elsewhere else []


def interfaces(
    ports: Sequence[Mapping[str, Any]],
    vips: Mapping[Key, Sequence[str]],
    router: bool,
    has_ports: bool,
    networks: Sequence[str],
    routed: Sequence[str],
) -> dict[str, list[dict[str, Any]]]:
    """Return the parts of a node's configuration that describe its interfaces.

    :param ports: the ``vnics`` of the ``cloudvip_vnic`` fact
    :param vips: the addresses of the VIPs on each interface
    :param router: whether the node forwards packets between its interfaces
    :param has_ports: whether the cloud provides the interfaces; if not, each may have several subnets and gateways
    :param networks: the destinations of the VIPs' `networks`, to which the node has routes
    :param routed: the destinations that the cloud's route tables lead to the VIPs
    """
    serving = [port for port in ports if _key(port) in vips]
    transient = [port for port in ports[1:] if has_ports and _can_take_over(port, vips.get(_key(port), ()), ports)]
    own = [port for port in serving if port in (*own_interfaces(ports), *transient)]
    replies = _replies(serving, networks, routed) if router and own else {}
    # On a router, the interfaces that others configure get no tables. Elsewhere, interfaces without VIPs are included,
    # so that replies from the other interfaces' VIPs do not leave through them.
    shared = [port for port in _needing_routing_table(ports) if port not in own] if vips and not router else []
    # An interface keeps its table number when other interfaces are added or removed.
    taken = {port["table"] for port in ports}
    free = (table for table in _TABLES if table not in taken)
    return {
        "interfaces": [
            {**_interface(port, free, vips), "mtu": port.get("mtu", _MTU), **replies} for port in _in_order(own)
        ],
        "shared_interfaces": [
            {
                **_interface(port, free, vips),
                "ipv6_subnet": port.get("ipv6_subnet_cidr"),
                "ipv6_gateway": port.get("ipv6_virtual_router_ip"),
                **({} if has_ports else {"copies_routes": True}),
            }
            for port in _in_order(shared)
        ],
    }


def _in_order(ports: Sequence[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    # Sort for a stable configuration: the metadata service lists the interfaces in any order.
    return sorted(ports, key=lambda port: str(port["mac"]))


def _interface(port: Mapping[str, Any], free: Iterator[int], vips: Mapping[Key, Sequence[str]]) -> dict[str, Any]:
    return {
        "mac": port["mac"],
        "address": port["private_ip"],
        "prefix": IPv4Network(port["subnet_cidr"]).prefixlen,
        "gateway": port["virtual_router_ip"],
        "table": next(free) if port["table"] is None else port["table"],
        "vips": list(vips.get(_key(port), ())),
    }
