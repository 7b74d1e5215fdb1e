# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The desired state of a cluster's nodes and VIPs, in cloud-neutral types."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple


class InterfaceSpec(NamedTuple):
    """A network interface of a node, with its ID in the cloud and its primary address."""

    id: str
    address: str
    mac: str


class RouteSpec(NamedTuple):
    """A route whose next hop is a VIP."""

    table: str
    destination: str


@dataclass(frozen=True)
class NodeSpec:
    """A cluster node. Cluster traffic between the nodes uses each node's first interface."""

    name: str
    instance_id: str
    interfaces: Sequence[InterfaceSpec]


@dataclass(frozen=True)
class VipSpec:
    """A VIP or POD as the inventory declares it.

    :param is_wanted: False for `state: absent`, and for every VIP in a teardown
    :param is_named: whether the inventory sets `display_name`
    :param public_ip: whether the VIP should have a public IP; None if the inventory does not set `public_ip`
    :param subnet_id: the subnet of a POD; None for an ordinary VIP
    :param interfaces: the interface that can carry the VIP, by node name. For an absent POD, a node may be missing
    :param ports: the `protocol`, the `ports` and the `source` of each opening for clients
    :param nsg_ids: the user's security groups for the interfaces that the cluster attaches for a POD
    """

    name: str
    address: str
    prefix: int
    group: str
    is_wanted: bool
    display_name: str
    is_named: bool
    tags: Mapping[str, str]
    public_ip: bool | None
    routes: Sequence[RouteSpec]
    subnet_id: str | None
    interfaces: Mapping[str, InterfaceSpec]
    defined_tags: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    ports: Sequence[Mapping[str, str]] = ()
    nsg_ids: Sequence[str] = ()

    @property
    def label(self) -> str:
        """The VIP's name in error messages, such as `cloudvip_vips (web)`."""
        return f"cloudvip_{'pods' if self.subnet_id else 'vips'} ({self.name})"

    @classmethod
    def of(cls, vip: Mapping[str, Any], cluster: str, is_removed: bool) -> VipSpec:
        """Build a VipSpec from an entry of the cluster model."""
        return cls(
            **{key: vip[key] for key in ("name", "address", "prefix", "group", "display_name", "tags", "public_ip")},
            is_wanted=vip["state"] == "present" and not is_removed,
            is_named=vip["display_name"] != f"{cluster}-{vip['name']}",
            routes=[RouteSpec(route["route_table_id"], route["destination"]) for route in vip["routes"]],
            defined_tags=vip.get("defined_tags", {}),
            ports=vip.get("ports", ()),
            nsg_ids=vip.get("nsg_ids", ()),
            subnet_id=vip["subnet_id"],
            interfaces={
                node: InterfaceSpec(b["vnic_id"], b["primary"], b["mac"]) for node, b in vip["bindings"].items()
            },
        )


@dataclass(frozen=True)
class ClusterSpec:
    """The desired state of a cluster, from which a cloud provider makes its plan.

    :param is_removed: whether this run is a teardown
    :param rules: the security group rules for the traffic between the nodes, in the format of the option `rules`
    :param omitted: node names, by instance ID, of the members that the nodes have on record but the inventory lacks
    :param former: the instance IDs of removed or replaced nodes; may also contain names from `cloudvip_former_nodes`
    :param model: the full cluster model, for data that only one cloud needs
    :param settings: the input variables of the cloud's role, without the role's prefix
    :param compartments: the compartment of each current or former node, by instance ID; empty in a cloud without any
    :param stored_compartments: the compartments in which the nodes were at the previous run
    :param is_guest: whether the user's own resources may serve the addresses and routes that the cluster gives back
    """

    name: str
    nodes: Sequence[NodeSpec]
    vips: Sequence[VipSpec]
    is_removed: bool
    rules: Sequence[Mapping[str, Any]]
    omitted: Mapping[str, str]
    former: Sequence[str]
    model: Mapping[str, Any]
    settings: Mapping[str, Any]
    compartments: Mapping[str, str]
    stored_compartments: Sequence[str]
    is_guest: bool = False

    @property
    def wanted(self) -> list[VipSpec]:
        """The VIPs that should exist after the run."""
        return [vip for vip in self.vips if vip.is_wanted]

    @property
    def serving(self) -> list[str]:
        """The IDs of the interfaces that clients' packets may pass: each node's first one, and those with VIPs."""
        carrying = (each.id for vip in self.wanted for each in vip.interfaces.values())
        return list(dict.fromkeys([*(node.interfaces[0].id for node in self.nodes), *carrying]))

    @property
    def names(self) -> dict[str, str]:
        """The descriptions of the nodes' instances and interfaces for messages, by ID."""
        return {
            **{node.instance_id: f"{node.name} ({node.instance_id})" for node in self.nodes},
            **{each.id: f"{node.name}'s interface {each.address}" for node in self.nodes for each in node.interfaces},
        }

    @classmethod
    def of(cls, given: Mapping[str, Any]) -> ClusterSpec:
        """Build a ClusterSpec from the module option `cluster`, which the controller's `CloudRequest` fills in."""
        model = given["model"]
        is_removed = given["is_removed"]
        vips = [*(vip for group in model["groups"] for vip in group["vips"]), *model["absent"]]
        nodes = [
            NodeSpec(
                name,
                fact["instance_id"],
                [InterfaceSpec(v["vnic_id"], v["private_ip"], v["mac"]) for v in fact["vnics"]],
            )
            for name, fact in given["nodes"]
        ]
        return cls(
            model["cluster"],
            nodes,
            [VipSpec.of(vip, model["cluster"], is_removed) for vip in vips],
            **{key: given[key] for key in ("is_removed", "rules", "omitted", "former", "model", "settings")},
            compartments=given.get("compartments", {}),
            stored_compartments=given.get("stored_compartments", ()),
            is_guest=given.get("is_guest", False),
        )
