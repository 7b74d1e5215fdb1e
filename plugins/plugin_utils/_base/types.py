# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The model of a cluster, which `_model.build` makes and every role reads.

These are dictionaries, because Ansible passes them from task to task, and templates and released filters read them.
"""

from __future__ import annotations

from typing import Any, TypedDict


class Binding(TypedDict):
    """The interface on which one node would serve a VIP."""

    interface: str
    mac: str
    # What the cloud calls it, and its own address.
    vnic_id: str
    primary: str


class Route(TypedDict):
    """A route of the cloud that leads to a VIP."""

    route_table_id: str
    destination: str


class ModelVip(TypedDict, total=False):
    """An entry of `cloudvip_vips` or `cloudvip_pods`."""

    name: str
    address: str
    prefix: int
    state: str
    group: str
    display_name: str
    tags: dict[str, str]
    # By namespace, and only if there are any.
    defined_tags: dict[str, dict[str, str]]
    public_ip: bool | None
    subnet_id: str | None
    routes: list[Route]
    # By node.
    bindings: dict[str, Binding]
    # Its interface, only if the address is in none of the nodes' subnets.
    routed_to: str
    # Its objects, once the model is complete. Only the cloud's own code reads more of this than `id`.
    cloud: dict[str, Any]


class Group(TypedDict, total=False):
    """VIPs that are always on the same node."""

    name: str
    preferred_node: str | None
    virtual_router_id: int
    vips: list[ModelVip]
    # A fingerprint of the addresses and their objects, once the model is complete.
    revision: str


class Subnet(TypedDict):
    """What a router does in the subnet of a VIP."""

    vip: str
    snat: bool
    isolated: bool
    # Each has `name`, `destination` and perhaps `via`.
    networks: list[dict[str, str]]


class Routing(TypedDict, total=False):
    """What routers do beyond forwarding."""

    subnets: list[Subnet]
    # Empty if the nodes share no connections.
    synced_group: str
    # The nodes' own addresses that stand for a routed VIP on the internet.
    aliases: list[dict[str, Any]]


class Model(TypedDict, total=False):
    """A cluster. It has the keys of a feature only if it uses that. Dictionaries are by node."""

    cluster: str
    cloud: str
    exclusive: bool
    engine: str
    profile: str

    nodes: list[str]
    # Of each node's first interface.
    addresses: dict[str, str]
    interfaces: dict[str, str]
    # What every node remembers of all, for a run in which some are down.
    members: dict[str, dict[str, Any]]

    groups: list[Group]
    absent: list[ModelVip]
    # PODs in whose subnet no node has an interface yet. Their addresses may exist in the cloud all the same.
    unattached: list[ModelVip]
    checks: list[dict[str, Any]]
    services: list[dict[str, Any]]
    # Only the kinds of the hooks, because their addresses are secrets.
    notify: list[str]

    give_way: bool
    linger: bool
    lingering: list[str]
    strict_arp: dict[str, list[str]]

    router: bool
    forwarding: str
    routed_groups: list[str]
    has_routes: bool
    sync_connections: bool
    routing: Routing

    fencing: str
    fence_agents: dict[str, str]
    instances: dict[str, str]
    fencing_tag: str
    quorum_device: str

    elector: str
    electors: dict[str, str]
    elector_tls: dict[str, dict[str, Any]]
