# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Work out which interfaces of a node cloudvip configures, and for which it only routes the answers of VIPs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from ipaddress import IPv4Network
from typing import Any

# The routing tables that cloudvip may use. A node can have far fewer interfaces.
_TABLES = range(7000, 8000)
# The MTU of every interface in Oracle Cloud. Elsewhere, cloudvip configures none.
_MTU = 9000

# An interface's name in the cloud, which VLANs share with their parent, and its name on the node.
Key = tuple[str, str | None]


def _key(port: Mapping[str, Any]) -> Key:
    return port["vnic_id"], port["interface"]


def own_interfaces(ports: Sequence[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the interfaces that only cloudvip configures.

    :param ports: the ``vnics`` of the ``cloudvip_vnic`` fact
    """
    # The image configures the primary one.
    return [port for port in ports[1:] if port["owned"] or not port["addressed"]]


def _with_a_way_out(ports: Sequence[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the interfaces that need a routing table, so that answers of their VIPs do not leave by another one."""
    macs = [port["mac"] for port in ports]
    # In a plain network, a subnet may have no router, and a server may have no subnet.
    routed = [port for port in ports if port["virtual_router_ip"] and not port["subnet_cidr"].endswith("/32")]
    # An interface with VLANs needs none as long as it has the only router.
    able = [port for port in routed if len(routed) > 1 or macs.count(port["mac"]) == 1]
    # A VPN may have taken the default route. An interface with a table keeps it even while the VPN is off.
    elsewhere = len(ports) > 1 or not ports[0].get("way_out", True) or ports[0]["table"] is not None
    return able if elsewhere else []


def interfaces(
    ports: Sequence[Mapping[str, Any]], vips: Mapping[Key, Sequence[str]], router: bool, has_ports: bool
) -> dict[str, list[dict[str, Any]]]:
    """Return the parts of a node's configuration that describe its interfaces.

    :param ports: the ``vnics`` of the ``cloudvip_vnic`` fact
    :param vips: the addresses of the VIPs on each interface
    :param router: whether the node forwards packets between its interfaces
    :param has_ports: see the cloud's record. An ordinary interface may have further subnets and routers
    """
    own = [port for port in own_interfaces(ports) if _key(port) in vips]
    # Routers need no tables: the cloud accepts their answers from any interface, and with a table, an answer could
    # follow a route back to the VIP itself. The list includes interfaces without VIPs, so that answers of the other
    # VIPs do not leave by them.
    shared = [port for port in _with_a_way_out(ports) if port not in own] if vips and not router else []
    # An interface keeps its table when others come and go.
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
    # The metadata service may return them in any order.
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
