# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Build the ``cloudvip_vnic`` fact from the output of `ip`, for nodes whose interfaces no metadata service lists.

This runs on the nodes: Python 3.6 and the standard library only.
"""

import contextlib
import ipaddress
import json
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from .host import Host, NodeError, run_program
from .managers import Run

# An address with a longer prefix, such as /32, is taken for a VIP. An interface's own address has its subnet's prefix.
_LONGEST_PREFIX = {"inet": 30, "inet6": 126}
_OPTIONS = (("inet", "-4"), ("inet6", "-6"))


@contextlib.contextmanager
def _parsing() -> Iterator[None]:
    """Turn the exceptions from parsing unexpected output of `ip` into a NodeError."""
    try:
        yield
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise NodeError(f"the output of ip is not understood: {error!r}") from error


@_parsing()
def gather(host: Host, run: Run = run_program, has_ports: bool = False) -> Dict[str, Any]:
    """Return the ``cloudvip_vnic`` fact.

    :param has_ports: whether each interface is an OpenStack port, which has at most one subnet per IP version
    :raises NodeError: when the node has no interface with an address
    """
    links = _decode(run(["ip", "-json", "address", "show"]))
    gateways = {
        family: _gateways(_decode(run(["ip", "-json", option, "route", "show", "default"])))
        for family, option in _OPTIONS
    }
    found = []
    for link in links:
        if link.get("link_type") != "ether":
            continue
        fact = _openstack_port_fact(link, gateways, host) if has_ports else _plain_link_fact(link, gateways, host, run)
        if fact:
            found.append(fact)
    for port in found:
        if _answers_for_others(port["interface"], links, host):
            port["answers_for_others"] = True
    # List the interface with the default route first: by default, the cluster's own traffic uses the first one.
    found.sort(key=lambda port: (":" in port["private_ip"], not port["way_out"], "routed_networks" in port))
    if not found or ":" in found[0]["private_ip"]:
        raise NodeError("ip address show: no interface has an IPv4 address: expected one for cluster traffic")
    return {
        # Without a cloud, a MAC address identifies the node, because it is unique in the network.
        "instance_id": found[0]["mac"],
        # These fields have a value only in a cloud.
        "tenancy_id": "",
        "region": "",
        "realm_domain": "",
        **host.node_fact(),
        "vnics": found,
    }


def probe_targets(
    addresses: Sequence[str], run: Run = run_program, interfaces: Optional[Mapping[str, str]] = None
) -> List[Tuple[str, str, str, str]]:
    """Return where to look for each address by ARP or NDP: (interface, its MAC address, address, source address).

    :param interfaces: address -> interface to use, for addresses that are in no subnet of the node
    :raises NodeError: when the interfaces cannot be read
    """
    found = []
    for link in _decode(run(["ip", "-json", "address", "show"])):
        own = _subnet_addresses(link, "inet") + _subnet_addresses(link, "inet6")
        for address in addresses:
            wanted = ipaddress.ip_address(address)
            senders = [str(local.ip) for local in own if wanted in local.network]
            if (interfaces or {}).get(address) == link["ifname"]:
                # A request from 0.0.0.0 is an ARP probe (RFC 5227), which every device answers.
                senders.append("0.0.0.0")
            if senders and senders[0] != str(wanted):
                found.append((link["ifname"], link["address"].lower(), address, senders[0]))
    return found


def _decode(text: str) -> List[Any]:
    with _parsing():
        # iproute2 prints nothing if there is no route, and an empty object for an entry that a filter left out.
        return [entry for entry in json.loads(text or "[]") if entry]


def _gateways(routes: Sequence[Mapping[str, Any]]) -> Dict[str, str]:
    """Return the gateway of each interface's default route."""
    found: Dict[str, str] = {}
    for route in routes:
        if "gateway" in route and "dev" in route:
            found.setdefault(route["dev"], route["gateway"])
    return found


def _openstack_port_fact(
    link: Mapping[str, Any], gateways: Mapping[str, Mapping[str, str]], host: Host
) -> Optional[Dict[str, Any]]:
    """Return the entry of `vnics` for a port, with one address of each IP version. None without an IPv4 address."""
    ipv4 = _subnet_addresses(link, "inet")
    ipv6 = _subnet_addresses(link, "inet6")
    return _interface_fact(link, ipv4[:1] + ipv6[:1], gateways, host) if ipv4 else None


def _plain_link_fact(
    link: Mapping[str, Any], gateways: Mapping[str, Mapping[str, str]], host: Host, run: Run
) -> Optional[Dict[str, Any]]:
    """Return the entry of `vnics` for an interface outside of a cloud, which may have only a /32. None without any."""
    ipv4 = _subnet_addresses(link, "inet")
    ipv6 = _subnet_addresses(link, "inet6")
    routed_networks: Sequence[str] = ()
    if not ipv4:
        ipv4, routed_networks = _host_route_address(link, host, run)
    if not ipv4 and not ipv6:
        return None
    fact = _interface_fact(link, ipv4 + ipv6, gateways, host)
    if routed_networks:
        fact["routed_networks"] = routed_networks
    return fact


def _interface_fact(
    link: Mapping[str, Any], own: Sequence[Any], gateways: Mapping[str, Mapping[str, str]], host: Host
) -> Dict[str, Any]:
    """Return the entry of the fact's `vnics` for an interface that can carry VIPs.

    :param own: the interface's own addresses, one per subnet, IPv4 first
    """
    name = link["ifname"]
    mac = str(link.get("address", "")).lower()
    address = own[0]
    ipv6 = next((local for local in own if local.version == 6), None)
    others = [str(local) for local in own if local not in (address, ipv6)]
    # Only in OpenStack, cloudvip may have taken the interface over. A VLAN has the MAC address of its parent.
    entry = host.configured.get(mac, {})
    is_owned = entry.get("address") == str(address.ip)
    gateway = gateways["inet"].get(name) if address.version == 4 else None
    return {
        "vnic_id": mac,
        "mac": mac,
        "private_ip": str(address.ip),
        "subnet_cidr": str(address.network),
        "ipv6_subnet_cidr": str(ipv6.network) if ipv6 else None,
        **({"other_addresses": others} if others else {}),
        "virtual_router_ip": gateway or (entry["gateway"] if is_owned else None),
        "ipv6_virtual_router_ip": gateways["inet6"].get(name),
        "interface": name,
        "addressed": True,
        **host.persistence_fact(name, mac, str(address.ip)),
        "network_file": host.network_files.get(name),
        "permanent": name in host.original_mac_interfaces,
        "owned": is_owned,
        "table": entry["table"] if is_owned else host.tables_by_address.get(str(address.ip)),
        "way_out": host.default_route_interface in (None, name),
    }


def _answers_for_others(name: str, links: Sequence[Mapping[str, Any]], host: Host) -> bool:
    """Return whether an interface may have to answer ARP requests for an address that is on another interface.

    Linux answers such requests by default. Neighbours are likely to send them for an address on a loopback or dummy
    interface, and for an address within this interface's subnets.
    """
    subnets = [own.network for link in links if link["ifname"] == name for own in _subnet_addresses(link, "inet")]
    for link in (link for link in links if link["ifname"] != name):
        flags = link.get("flags", ())
        is_virtual = "LOOPBACK" in flags or ("NOARP" in flags and "POINTOPOINT" not in flags)
        addresses = [own.ip for own in _global(link, "inet") if str(own.ip) not in host.vips]
        if any(is_virtual or any(address in subnet for subnet in subnets) for address in addresses):
            return True
    return False


def _global(link: Mapping[str, Any], family: str) -> List[Any]:
    """Return the interface's global addresses of a family with their prefixes, except secondary and temporary ones."""
    return [
        ipaddress.ip_interface("{}/{}".format(entry["local"], entry["prefixlen"]))
        for entry in link.get("addr_info", [])
        if entry.get("family") == family and entry.get("scope") == "global"
        if not entry.get("secondary") and not entry.get("temporary")
    ]


def _subnet_addresses(link: Mapping[str, Any], family: str) -> List[Any]:
    """Return the interface's first address in each of its subnets of a family."""
    found: Dict[Any, Any] = {}
    for address in _global(link, family):
        if address.network.prefixlen <= _LONGEST_PREFIX[family]:
            found.setdefault(address.network, address)
    return list(found.values())


def _host_route_address(link: Mapping[str, Any], host: Host, run: Run) -> Tuple[List[Any], List[str]]:
    """Return the own /32 of an interface that reaches all neighbours through a gateway, and the networks around it.

    An overlay for containers has a /32 too, but no route to a network around it, or one through that address itself.
    """
    own = [address for address in _global(link, "inet") if str(address.ip) not in host.vips][:1]
    if not own or link["ifname"] == host.default_route_interface:
        return own, []
    address = str(own[0].ip)
    routes = _decode(run(["ip", "-json", "-4", "route", "show", "match", address]))
    networks = {r["dst"] for r in routes if r.get("dev") == link["ifname"] and r.get("gateway", address) != address}
    return own if networks else [], sorted(networks - {"default"})
