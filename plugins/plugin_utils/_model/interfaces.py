# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Decide which of a node's interfaces cloudvip configures fully, and which only get policy routing for VIP replies."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from ipaddress import IPv4Network
from typing import Any

# The routing table numbers that cloudvip may use, far more than a node can have interfaces.
_TABLES = range(7000, 8000)
# The MTU of every interface in Oracle Cloud, the only cloud in which cloudvip configures interfaces fully.
_MTU = 9000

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
    ports: Sequence[Mapping[str, Any]], vips: Mapping[Key, Sequence[str]], router: bool, has_ports: bool
) -> dict[str, list[dict[str, Any]]]:
    """Return the parts of a node's configuration that describe its interfaces.

    :param ports: the ``vnics`` of the ``cloudvip_vnic`` fact
    :param vips: the addresses of the VIPs on each interface
    :param router: whether the node forwards packets between its interfaces
    :param has_ports: whether the cloud provides the interfaces; if not, each may have several subnets and gateways
    """
    own = [port for port in own_interfaces(ports) if _key(port) in vips]
    # Routers get no tables: the cloud accepts their replies from any interface, and with a table, a reply could follow
    # a route back to the VIP itself. Interfaces without VIPs are included, so that replies from the other interfaces'
    # VIPs do not leave through them.
    shared = [port for port in _needing_routing_table(ports) if port not in own] if vips and not router else []
    # An interface keeps its table number when other interfaces are added or removed.
    taken = {port["table"] for port in ports}
    free = (table for table in _TABLES if table not in taken)
    return {
        "interfaces": [{**_interface(port, free, vips), "mtu": _MTU} for port in _in_order(own)],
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
