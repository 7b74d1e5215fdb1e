# SPDX-License-Identifier: GPL-3.0-or-later
"""Load a lab's topology from a YAML file: one VCN, its subnets, the nodes and the clients."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from importlib import resources
from ipaddress import IPv4Address, IPv4Network, IPv6Network, ip_network
from pathlib import Path
from typing import Any

import yaml

REGION = "lab-emu-1"
REGION_KEY = "LAB"
REALM_KEY = "oc99"
REALM_DOMAIN = "ocilab.internal"
API_ADDRESS = "198.18.0.1"
# The pool of public IPs. The host routes it to the lab, so it lies in the benchmarking range 198.18.0.0/15, which the
# internet does not use.
PUBLIC_ADDRESSES = IPv4Network("198.18.113.0/24")
METADATA_ADDRESS = "169.254.169.254"
_PROTOCOLS = {"all": "all", "icmp": "1", "tcp": "6", "udp": "17", "icmpv6": "58", "vrrp": "112"}
_ANYWHERE = IPv4Network("0.0.0.0/0")
_ANYWHERE6 = IPv6Network("::/0")


class TopologyError(ValueError):
    """The topology file does not describe a lab that can be built."""


def ocid(kind: str, name: str) -> str:
    """A stable OCID: the same name always gets the same one, so that a rebuilt lab is the same cloud."""
    digest = hashlib.sha256(f"{kind}/{name}".encode()).hexdigest()[:32]
    return f"ocid1.{kind}.{REALM_KEY}.{REGION_KEY.lower()}.{digest}"


def mac(name: str) -> str:
    """A stable MAC address with the prefix that OCI gives to its VNICs."""
    digest = hashlib.sha256(name.encode()).hexdigest()
    return f"02:00:17:{digest[0:2]}:{digest[2:4]}:{digest[4:6]}"


@dataclass(frozen=True)
class RouteRule:
    """A rule of a subnet's route table: traffic that leaves the subnet for `destination` goes to the private IP `via`.

    `via` is an address. The rule binds to the OCID of the first private IP that is created with that address, and keeps
    it, as in a real VCN: after that private IP is deleted, the rule drops its packets.
    """

    destination: IPv4Network
    via: IPv4Address


@dataclass(frozen=True)
class ListRule:
    """A rule of a subnet's security list. `peer` is the source for ingress, and the destination for egress.

    `protocol` is `all` or a number, `ports` are the destination's (None: all of them), and `icmp` is a type, or a type
    and a code.
    """

    peer: IPv4Network | IPv6Network
    protocol: str
    ports: tuple[int, int] | None = None
    source_ports: tuple[int, int] | None = None
    icmp: tuple[int, ...] = ()
    stateless: bool = False


@dataclass(frozen=True)
class Subnet:
    """A subnet of the topology. `ipv6` is its IPv6 prefix, if it has one.

    `ingress` and `egress` are the rules of its security list. `provider` (OpenStack): the network belongs to the
    operator, not to the project. `behind` (Oracle Cloud): the peered subnet, the only one that can reach this one.
    `outside` (AWS): the subnet is not part of the VPC, and only Elastic IPs reach it.
    """

    name: str
    cidr: IPv4Network
    routes: tuple[RouteRule, ...]
    ingress: tuple[ListRule, ...]
    egress: tuple[ListRule, ...]
    ipv6: IPv6Network | None = None
    provider: bool = False
    behind: str | None = None
    outside: bool = False

    @property
    def id(self) -> str:
        return ocid("subnet", self.name)

    @property
    def gateway(self) -> IPv4Address:
        return self.cidr.network_address + 1

    @property
    def group_rules(self) -> tuple[ListRule, ...]:
        """The ingress rules for this subnet's security group in AWS and OpenStack, where all rules are stateful."""
        return tuple(r for r in self.ingress if r.peer.version == 4 and not r.icmp and not r.source_ports)


@dataclass(frozen=True)
class VnicSpec:
    """A VNIC that exists from the start; `interface` is its Linux name, and an instance's first one is its primary."""

    interface: str
    subnet: str
    address: IPv4Address
    instance: str

    @property
    def id(self) -> str:
        return ocid("vnic", f"{self.instance}/{self.interface}")

    @property
    def mac(self) -> str:
        return mac(f"{self.instance}/{self.interface}")


@dataclass(frozen=True)
class Instance:
    """A node (`is_node`: a container with systemd) or a client (a network namespace with an echo server)."""

    name: str
    availability_domain: str
    is_node: bool
    vnics: tuple[VnicSpec, ...]
    # The share of a core that a node may use; 0 means no limit.
    cpus: float = 0

    @property
    def id(self) -> str:
        return ocid("instance", self.name)


@dataclass(frozen=True)
class Flow:
    """A client-to-client flow that a probe sends through the routers."""

    source: str
    target: str


@dataclass(frozen=True)
class Topology:
    name: str
    cidrs: tuple[IPv4Network, ...]
    subnets: tuple[Subnet, ...]
    instances: tuple[Instance, ...]
    flows: tuple[Flow, ...]
    # In Oracle Cloud, whether the nodes' secondary VNICs are down and without an address at every boot.
    bare_vnics: bool = False

    @property
    def digest(self) -> str:
        """A hash of the whole topology, which shows whether a running lab has the same one."""
        return hashlib.sha256(repr(self).encode()).hexdigest()

    @property
    def nodes(self) -> tuple[Instance, ...]:
        return tuple(i for i in self.instances if i.is_node)

    @property
    def clients(self) -> tuple[Instance, ...]:
        return tuple(i for i in self.instances if not i.is_node)

    def with_nodes(self, count: int) -> Topology:
        """Return a copy with `count` nodes, by dropping the last ones or cloning the last. Raises TopologyError."""
        nodes = list(self.nodes[:count])
        if count and not nodes:
            raise TopologyError(f"--nodes {count}: the topology {self.name} has no node to copy")
        while len(nodes) < count:
            nodes.append(_next(nodes[-1]))
        changed = replace(self, instances=(*nodes, *self.clients))
        _check(changed)
        return changed

    def subnet(self, name: str) -> Subnet:
        """Return the subnet with this name. Raises KeyError."""
        return {s.name: s for s in self.subnets}[name]

    def instance(self, name: str) -> Instance:
        """Return the node or client with this name. Raises KeyError."""
        return {i.name: i for i in self.instances}[name]


def parse(data: Mapping[str, Any]) -> Topology:
    """Build a Topology from a topology file's content. Raises TopologyError with the key and the value at fault."""
    try:
        cidrs = tuple(IPv4Network(c) for c in data["cidrs"])
        subnets = tuple(
            Subnet(
                name,
                IPv4Network(s["cidr"]),
                tuple(RouteRule(IPv4Network(r["to"]), IPv4Address(r["via"])) for r in s.get("routes", ())),
                *_security_list(s, cidrs),
                IPv6Network(s["ipv6"]) if "ipv6" in s else None,
                bool(s.get("provider", False)),
                s.get("behind"),
                bool(s.get("outside", False)),
            )
            for name, s in data["subnets"].items()
        )
        instances = tuple(
            Instance(
                name,
                spec.get("availability_domain", "AD-1"),
                kind == "nodes",
                tuple(
                    VnicSpec(interface, v["subnet"], IPv4Address(v["address"]), name)
                    for interface, v in spec["vnics"].items()
                ),
                float(spec.get("cpus", 0)),
            )
            for kind in ("nodes", "clients")
            for name, spec in data[kind].items()
        )
        topology = Topology(
            data["name"],
            cidrs,
            subnets,
            instances,
            tuple(Flow(f["from"], f["to"]) for f in data.get("flows", ())),
            bool(data.get("bare_vnics", False)),
        )
    except (KeyError, ValueError, TypeError, AttributeError) as error:
        raise TopologyError(f"topology: {type(error).__name__}: {error}") from error
    _check(topology)
    return topology


def _security_list(
    subnet: Mapping[str, Any], vcn: Iterable[IPv4Network]
) -> tuple[tuple[ListRule, ...], tuple[ListRule, ...]]:
    """Return a subnet's rules for ingress and for egress. Raises KeyError and ValueError."""
    anywhere = (_ANYWHERE, _ANYWHERE6) if "ipv6" in subnet else (_ANYWHERE,)
    ingress = tuple(_rules(subnet.get("ingress", ()), "from"))
    egress = tuple(_rules(subnet.get("egress", ()), "to"))
    stateful = tuple(ListRule(network, "all") for network in anywhere)
    if subnet.get("default_rules"):
        ssh = [ListRule(network, "6", (22, 22)) for network in anywhere]
        errors = [ListRule(_ANYWHERE, "1", icmp=(3, 4)), *(ListRule(cidr, "1", icmp=(3,)) for cidr in vcn)]
        errors += [ListRule(_ANYWHERE6, "58", icmp=(2, 0))] if "ipv6" in subnet else []
        return (*ssh, *errors, *ingress), (*stateful, *egress)
    if "ingress" in subnet:
        return ingress, egress if "egress" in subnet else stateful
    stateless = tuple(replace(rule, stateless=True) for rule in stateful)
    return stateless, egress if "egress" in subnet else stateless


def _rules(entries: Iterable[Mapping[str, Any]], end: str) -> Iterator[ListRule]:
    """Read entries such as `{from: CIDR, protocol: udp, ports: 5405-5412}`. A list of networks gives a rule each."""
    for entry in entries:
        if unknown := entry.keys() - {end, "protocol", "ports", "source_ports", "stateless"}:
            raise ValueError(f"the rule {entry} cannot have {', '.join(sorted(unknown))}")
        ports, source_ports = (_range(entry[key]) if key in entry else None for key in ("ports", "source_ports"))
        protocol = _PROTOCOLS[entry["protocol"]]
        stateless = bool(entry.get("stateless"))
        if (ports or source_ports) and entry["protocol"] not in ("tcp", "udp"):
            raise ValueError(f"the rule {entry} cannot have ports: only tcp and udp do")
        for peer in entry[end] if isinstance(entry[end], list) else [entry[end]]:
            yield ListRule(ip_network(peer), protocol, ports, source_ports, stateless=stateless)


def _range(ports: int | str) -> tuple[int, int]:
    low, _, high = str(ports).partition("-")
    return int(low), int(high or low)


def _next(node: Instance) -> Instance:
    """Return a clone of a node with the next name and addresses: n3 at 10.0.0.13 after n2 at 10.0.0.12."""
    stem = node.name.rstrip("0123456789")
    name = f"{stem}{int(node.name.removeprefix(stem) or 1) + 1}"
    vnics = tuple(replace(v, address=v.address + 1, instance=name) for v in node.vnics)
    return replace(node, name=name, vnics=vnics)


def _check(topology: Topology) -> None:
    by_name = {s.name: s for s in topology.subnets}
    seen: dict[IPv4Address, str] = {}
    for instance in topology.instances:
        for vnic in instance.vnics:
            where = f"{instance.name}.{vnic.interface}"
            if vnic.subnet not in by_name:
                raise TopologyError(f"{where}: subnet {vnic.subnet!r} is not one of {sorted(by_name)}")
            cidr = by_name[vnic.subnet].cidr
            if vnic.address not in cidr:
                raise TopologyError(f"{where}: address {vnic.address} is not in subnet {vnic.subnet} ({cidr})")
            if vnic.address in seen:
                raise TopologyError(f"{where}: address {vnic.address} is already that of {seen[vnic.address]}")
            seen[vnic.address] = where
    for subnet in topology.subnets:
        if not any(subnet.cidr.subnet_of(c) for c in topology.cidrs):
            raise TopologyError(f"subnet {subnet.name}: {subnet.cidr} is in none of the VCN's cidrs")
        if subnet.behind not in (None, *by_name):
            raise TopologyError(
                f"subnet {subnet.name}: behind {subnet.behind!r}, which is not one of {sorted(by_name)}"
            )
        if subnet.ipv6 and subnet.ipv6.prefixlen != 64:
            raise TopologyError(f"subnet {subnet.name}: {subnet.ipv6} is not a /64, as every IPv6 subnet is")
    names = {i.name for i in topology.instances}
    for flow in topology.flows:
        if not {flow.source, flow.target} <= names:
            raise TopologyError(f"flow {flow.source} -> {flow.target}: not a node or client of this topology")


def names() -> list[str]:
    """The topologies that come with the lab."""
    return sorted(
        p.name.removesuffix(".yml") for p in resources.files("lab.topologies").iterdir() if p.name.endswith(".yml")
    )


def load(name: str) -> Topology:
    """Load a topology by the name of a shipped one or by a file's path. Raises TopologyError."""
    path = Path(name)
    try:
        if path.suffix in {".yml", ".yaml"}:
            text = path.read_text(encoding="utf-8")
        elif name in names():
            text = resources.files("lab.topologies").joinpath(f"{name}.yml").read_text(encoding="utf-8")
        else:
            raise TopologyError(f"topology {name!r}: expected one of {names()} or the path of a .yml file")
        return parse(yaml.safe_load(text))
    except (OSError, yaml.YAMLError) as error:
        raise TopologyError(f"topology {name}: {error}") from error
