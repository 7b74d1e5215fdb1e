# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Describe the interfaces of a node in a plain network in the form in which a cloud's metadata service does.

This runs on the nodes: Python 3.6 and the standard library only.
"""

import contextlib
import ipaddress
import json
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from ._host import Host, NodeError, Run, run_program

# An address with a longer prefix is a virtual one. The prefix of the interface's own address covers the subnet.
_LONGEST_PREFIX = {"inet": 30, "inet6": 126}
_OPTIONS = (("inet", "-4"), ("inet6", "-6"))


@contextlib.contextmanager
def _understanding() -> Iterator[None]:
    """Turn output of an unexpected form into a NodeError."""
    try:
        yield
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise NodeError(f"the output of ip is not understood: {error!r}") from error


@_understanding()
def gather(host: Host, run: Run = run_program) -> Dict[str, Any]:
    """Return the ``cloudvip_vnic`` fact.

    :raises NodeError: when the node has no interface with an address
    """
    links = _decode(run(["ip", "-json", "address", "show"]))
    gateways = {
        family: _gateways(_decode(run(["ip", "-json", option, "route", "show", "default"])))
        for family, option in _OPTIONS
    }
    found = [port for port in (_port(link, gateways, host) for link in links) if port]
    if not found:
        raise NodeError("ip address show: no interface has an IPv4 address: expected one in the subnet of the VIPs")
    # List the interface with the default route first: the node reaches the other nodes through it too.
    found.sort(key=lambda port: not port["way_out"])
    return {
        # MAC addresses are unique in a network.
        "instance_id": found[0]["mac"],
        # Only a cloud has these.
        "tenancy_id": "",
        "region": "",
        "realm_domain": "",
        "network_managers": list(host.network_managers),
        "health_checks": dict(host.health_checks),
        "site": dict(host.site),
        "vips": list(host.vips),
        "vnics": found,
    }


def places(addresses: Sequence[str], run: Run = run_program) -> List[Tuple[str, str, str, str]]:
    """Return the name and the MAC address of the interface in the subnet of each address, and both addresses.

    :raises NodeError: when the interfaces cannot be read
    """
    found = []
    for link in _decode(run(["ip", "-json", "address", "show"])):
        for family, _ in _OPTIONS:
            own = _own(link, family)
            for address in addresses:
                if own and ipaddress.ip_address(address) in own.network and own.ip != ipaddress.ip_address(address):
                    found.append((link["ifname"], link["address"].lower(), address, str(own.ip)))
    return found


def _decode(text: str) -> List[Any]:
    with _understanding():
        # iproute2 prints nothing if there is no route, and an empty object for an entry that a filter left out.
        return [entry for entry in json.loads(text or "[]") if entry]


def _gateways(routes: Sequence[Mapping[str, Any]]) -> Dict[str, str]:
    """Return the router of each interface's default route."""
    found: Dict[str, str] = {}
    for route in routes:
        if "gateway" in route and "dev" in route:
            found.setdefault(route["dev"], route["gateway"])
    return found


def _port(link: Mapping[str, Any], gateways: Mapping[str, Mapping[str, str]], host: Host) -> Optional[Dict[str, Any]]:
    """Return an interface that can carry VIPs, or None if it has no address of its own."""
    name, mac = link["ifname"], str(link.get("address", "")).lower()
    own = {family: _own(link, family) for family, _ in _OPTIONS}
    address = own["inet"]
    if link.get("link_type") != "ether" or address is None:
        return None
    ipv6 = own["inet6"]
    return {
        "vnic_id": mac,
        "mac": mac,
        "private_ip": str(address.ip),
        "subnet_cidr": str(address.network),
        "ipv6_subnet_cidr": str(ipv6.network) if ipv6 else None,
        "virtual_router_ip": gateways["inet"].get(name),
        "ipv6_virtual_router_ip": gateways["inet6"].get(name),
        "interface": name,
        # Whoever has installed the node has configured its interfaces.
        "addressed": True,
        "network_file": host.network_files.get(name),
        "permanent": name in host.permanent,
        "owned": False,
        "table": host.shared.get(mac),
        "way_out": host.way_out in (None, name),
    }


def _own(link: Mapping[str, Any], family: str) -> Any:
    """Return the interface's own address of a family, with its network."""
    for entry in link.get("addr_info", []):
        usable = entry.get("scope") == "global" and not entry.get("secondary")
        if entry.get("family") == family and usable and entry["prefixlen"] <= _LONGEST_PREFIX[family]:
            return ipaddress.ip_interface("{}/{}".format(entry["local"], entry["prefixlen"]))
    return None
