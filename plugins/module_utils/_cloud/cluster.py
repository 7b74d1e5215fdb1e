# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""What a cluster wants of its cloud, in words that belong to no cloud."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple


class Interface(NamedTuple):
    """A network interface of a node, with the ID that it has in the cloud and its own address."""

    id: str
    address: str
    mac: str


class Route(NamedTuple):
    """A route whose next hop is a VIP."""

    table: str
    destination: str


@dataclass(frozen=True)
class Node:
    """A node. The nodes talk to each other through their first interfaces."""

    name: str
    instance_id: str
    interfaces: Sequence[Interface]


@dataclass(frozen=True)
class Vip:
    """A line of the inventory.

    :param is_wanted: False for `state: absent`, and for every VIP in a teardown
    :param is_named: whether the inventory sets `display_name`
    :param public_ip: None if the inventory does not say
    :param subnet_id: the subnet of a POD
    :param interfaces: those that can carry it, by node. A node may have lost the one of an absent POD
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
    routes: Sequence[Route]
    subnet_id: str | None
    interfaces: Mapping[str, Interface]
    defined_tags: Mapping[str, Mapping[str, str]] = field(default_factory=dict)

    @property
    def label(self) -> str:
        """Its name in a message."""
        return f"cloudvip_{'pods' if self.subnet_id else 'vips'} ({self.name})"

    @classmethod
    def of(cls, vip: Mapping[str, Any], cluster: str, is_removed: bool) -> Vip:
        """Read a VIP of the model."""
        return cls(
            **{key: vip[key] for key in ("name", "address", "prefix", "group", "display_name", "tags", "public_ip")},
            is_wanted=vip["state"] == "present" and not is_removed,
            is_named=vip["display_name"] != f"{cluster}-{vip['name']}",
            routes=[Route(route["route_table_id"], route["destination"]) for route in vip["routes"]],
            defined_tags=vip.get("defined_tags", {}),
            subnet_id=vip["subnet_id"],
            interfaces={node: Interface(b["vnic_id"], b["primary"], b["mac"]) for node, b in vip["bindings"].items()},
        )


@dataclass(frozen=True)
class Cluster:
    """A cluster.

    :param is_removed: whether a person has asked for its teardown
    :param rules: what the nodes send to each other, as the option `rules` of a security group
    :param omitted: the members that the nodes know and the inventory lacks: their names by their instances
    :param former: the instances that a person has removed or replaced
    :param model: the model of the cluster, for what only one cloud needs
    :param settings: the inputs of the cloud's role, without its prefix
    """

    name: str
    nodes: Sequence[Node]
    vips: Sequence[Vip]
    is_removed: bool
    rules: Sequence[Mapping[str, Any]]
    omitted: Mapping[str, str]
    former: Sequence[str]
    model: Mapping[str, Any]
    settings: Mapping[str, Any]

    @property
    def wanted(self) -> list[Vip]:
        """The VIPs that are to exist."""
        return [vip for vip in self.vips if vip.is_wanted]

    def in_words(self, text: str) -> str:
        """Return a text with the node and the address in place of the ID of each interface."""
        names = {each.id: f"{node.name}'s interface {each.address}" for node in self.nodes for each in node.interfaces}
        return " ".join(names.get(word, word) for word in text.split(" "))

    @classmethod
    def of(cls, given: Mapping[str, Any]) -> Cluster:
        """Read the option `cluster`, which the action `cloud_objects` has made."""
        model, is_removed = given["model"], given["is_removed"]
        vips = [*(vip for group in model["groups"] for vip in group["vips"]), *model["absent"]]
        nodes = [
            Node(name, fact["instance_id"], [Interface(v["vnic_id"], v["private_ip"], v["mac"]) for v in fact["vnics"]])
            for name, fact in given["nodes"]
        ]
        return cls(
            model["cluster"],
            nodes,
            [Vip.of(vip, model["cluster"], is_removed) for vip in vips],
            **{key: given[key] for key in ("is_removed", "rules", "omitted", "former", "model", "settings")},
        )
