# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate the objects of an AWS account into the configuration of the lab's network fabric."""

from __future__ import annotations

from collections.abc import Iterator
from ipaddress import IPv4Address, IPv4Network
from typing import Any

from lab.aws.account import Account, stable_id
from lab.fabric.plan import port_name
from lab.fabric.view import Admission, Floating, Port, Rule, SubnetView, View
from lab.topology import Topology

_PROTOCOLS = {"-1": None, "icmp": 1, "tcp": 6, "udp": 17}


def _admissions(account: Account, interface: str) -> Iterator[Admission]:
    for group in account.objects[interface]["Groups"]:
        for rule in account.objects[group["GroupId"]]["IpPermissions"]:
            protocol = _PROTOCOLS[rule["IpProtocol"]] if rule["IpProtocol"] in _PROTOCOLS else int(rule["IpProtocol"])
            ports = (rule["FromPort"], rule["ToPort"]) if protocol in (6, 17) and "FromPort" in rule else None
            yield from (Admission(IPv4Network(each["CidrIp"]), protocol, ports) for each in rule.get("IpRanges", ()))
            for peer in rule.get("UserIdGroupPairs", ()):
                members = [e for e in account.all("eni") if {"GroupId": peer["GroupId"]} in e["Groups"]]
                yield Admission(frozenset(each["NetworkInterfaceId"] for each in members), protocol, ports)


def view(shape: Topology, account: Account) -> View:
    """Translate an AWS account into the ports, floating addresses and routes of the lab's emulated network.

    A floating address's ID is the address itself for a secondary IP, and `subnet:destination` for a route.
    """
    ports = []
    for vnic in (vnic for instance in shape.instances for vnic in instance.vnics):
        key = stable_id("eni", f"{vnic.instance}/{vnic.interface}")
        where = (key, vnic.instance, vnic.interface, vnic.mac, vnic.address, vnic.subnet)
        found = account.objects.get(key)
        ports.append(
            Port(*where, not found["SourceDestCheck"], tuple(_admissions(account, key)), admits_errors=True)
            if found
            else Port(*where, False)
        )
    floatings = [Floating(each, IPv4Address(each), key) for key, own in account.addresses.items() for each in own[1:]]
    rules = []
    for subnet in (subnet for subnet in shape.subnets if not subnet.outside):
        for route in account.objects[stable_id("rtb", subnet.name)]["Routes"]:
            destination = route["DestinationCidrBlock"]
            target = route.get("NetworkInterfaceId")
            rules.append(Rule(subnet.name, IPv4Network(destination), target and f"{subnet.name}:{destination}"))
            floatings += [Floating(f"{subnet.name}:{destination}", None, target)] * bool(target)
    subnets = tuple(SubnetView(subnet.name, subnet.cidr, subnet.gateway) for subnet in shape.subnets)
    return View(subnets, tuple(ports), tuple(floatings), tuple(rules))


def internet_gateway(shape: Topology, account: Account) -> str:
    """Return nftables commands for 1:1 NAT of the Elastic IPs. Other addresses cannot reach the internet."""
    pairs = [
        (each["PublicIp"], each["PrivateIpAddress"]) for each in account.all("eipalloc") if "AssociationId" in each
    ]
    lines = ["add table ip igw"]
    for chain, hook in (("arriving", "prerouting priority -290"), ("leaving", "postrouting priority 300")):
        lines += [f"add chain ip igw {chain} {{ type filter hook {hook}; }}", f"flush chain ip igw {chain}"]
    lines += [f"add rule ip igw arriving ip daddr {public} ip daddr set {private}" for public, private in pairs]
    for vnic in (client.vnics[0] for client in shape.clients if shape.subnet(client.vnics[0].subnet).outside):
        rule = f'add rule ip igw leaving oifname "{port_name(vnic.instance, vnic.interface)}"'
        lines += [f"{rule} ip saddr {private} ip saddr set {public} accept" for public, private in pairs]
        lines.append(f"{rule} ip saddr != {shape.subnet(vnic.subnet).cidr} drop")
    return "\n".join(lines)


def floating(shape: Topology, account: Account) -> list[dict[str, Any]]:
    """List the VIPs for `lab status`: /32 subnet CIDR reservations, and /32 routes of the first client's subnet."""
    places = [
        (address, address, account.owner(address), str(account.subnet(each["SubnetId"])))
        for each in account.all("scr")
        if (address := each["Cidr"].removesuffix("/32")) != each["Cidr"]
    ]
    subnet = shape.clients[0].vnics[0].subnet
    for route in account.objects[stable_id("rtb", subnet)]["Routes"]:
        if (cidr := route["DestinationCidrBlock"]).endswith("/32"):
            places.append((f"{subnet}:{cidr}", cidr.removesuffix("/32"), route.get("NetworkInterfaceId"), cidr))
    named = {each["Cidr"]: tag["Value"] for each in account.all("scr") for tag in each["Tags"] if tag["Key"] == "Name"}
    names = {stable_id("i", instance.name): instance.name for instance in shape.instances}
    return [
        {
            "id": key,
            "address": address,
            "vnic_id": interface,
            "instance": interface and names[account.instance_of(interface)],
            "subnet": cidr,
            "lifetime": "RESERVED",
            "display_name": named.get(f"{address}/32", "routed"),
        }
        for key, address, interface, cidr in places
    ]
