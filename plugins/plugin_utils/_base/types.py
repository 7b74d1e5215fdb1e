# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The types of a cluster's model, which `_model.build` creates and every role reads.

These are dictionaries, because Ansible passes them from task to task, and templates read them.
"""

from __future__ import annotations

from typing import Any, TypedDict


class Binding(TypedDict):
    """The interface on which one node would serve a VIP."""

    interface: str
    mac: str
    # The cloud's ID of the interface, and the interface's primary address.
    vnic_id: str
    primary: str


class ModelRoute(TypedDict):
    """A route of the cloud that leads to a VIP."""

    route_table_id: str
    destination: str


class ModelPort(TypedDict):
    """A port or a range of ports, such as `8000-8010`, that is open on a VIP for the clients in one network."""

    protocol: str
    ports: str
    source: str


class PortAtVip(ModelPort):
    """An open port with the address of its VIP."""

    address: str


class ModelVip(TypedDict, total=False):
    """An entry of `cloudvip_vips` or `cloudvip_pods`."""

    name: str
    address: str
    prefix: int
    state: str
    group: str
    display_name: str
    tags: dict[str, str]
    # Oracle's defined tags by namespace. The key is missing if the VIP has none.
    defined_tags: dict[str, dict[str, str]]
    public_ip: bool | None
    subnet_id: str | None
    # The user's security groups for the interfaces of a POD. The key is missing if it has none.
    nsg_ids: list[str]
    routes: list[ModelRoute]
    # The key is missing if the VIP opens no port.
    ports: list[ModelPort]
    # The MTU of the VIP's interface. The key is missing if the inventory has none.
    mtu: int
    # The key is missing if the inventory names no interface.
    interface: str
    # The VIP's interface on each node, by node name.
    bindings: dict[str, Binding]
    # The interface of a VIP that is outside all of the nodes' subnets. Other VIPs lack this key.
    routed_to: str
    # The VIP's cloud objects, which `complete` adds. Code that is not cloud-specific reads only `id`.
    cloud: dict[str, Any]
    # The provider's ID of the address, for the user's script. The key is missing if the inventory has none.
    id: str


class ModelGroup(TypedDict, total=False):
    """A VIP group: VIPs that are always on the same node and fail over together."""

    name: str
    preferred_node: str | None
    virtual_router_id: int
    vips: list[ModelVip]
    # A fingerprint of the group's addresses and their cloud objects, which `complete` adds.
    revision: str


class ModelFilterRule(TypedDict):
    """Connections that a network's filter lets pass. `ports` is empty for ICMP, and `peer` is the other end."""

    protocol: str
    ports: str
    peer: str


class ModelNetwork(TypedDict, total=False):
    """An entry of a VIP's `networks`. Only `name` and `destination` are always there."""

    name: str
    destination: str
    via: str
    # The addresses by which all other interfaces, and the routers themselves, know the network.
    mapped_to: str
    # Without the key, all connections pass.
    inbound: list[ModelFilterRule]
    outbound: list[ModelFilterRule]


class ModelLocalPort(TypedDict):
    """Traffic that the cloud admits on a VIP's interface only for `ports`, and that a router must not forward."""

    vip: str
    protocol: str
    ports: str
    sources: list[str]


class ModelSubnet(TypedDict):
    """A router's settings for the subnet of one VIP: SNAT, isolation, and the networks behind that subnet."""

    vip: str
    snat: bool
    isolated: bool
    # The `ModelNetwork`s as JSON, for `networks_of`. Ansible visits every value of the model for every task.
    networks: str


class ModelRouting(TypedDict, total=False):
    """The routers' configuration beyond plain forwarding: routes, SNAT, isolation and connection sync."""

    subnets: list[ModelSubnet]
    # The VIP group whose holder replicates its connections with conntrackd. Empty without connection sync.
    synced_group: str
    # For each routed VIP with a public IP, the nodes' private addresses to which the cloud maps that public IP.
    aliases: list[dict[str, Any]]
    # Only in clouds with security rules, whose role adds it.
    local_ports: list[ModelLocalPort]


class Model(TypedDict, total=False):
    """The validated description of a cluster.

    The keys of an unused feature are missing. Most dictionaries are keyed by node name.
    """

    cluster: str
    cloud: str
    exclusive: bool
    engine: str
    profile: str

    nodes: list[str]
    # The address and the name of the interface by which each node talks to the others.
    addresses: dict[str, str]
    interfaces: dict[str, str]
    # The nodes on which that interface is neither the first one nor that of a VIP.
    heartbeat_links: list[str]
    # The facts about each node that all nodes store, so that a run can go on while some nodes are down.
    members: dict[str, dict[str, Any]]

    # Only with the user's script: the provider's ID of each node, the script's packages, and the driver's settings.
    node_ids: dict[str, str]
    packages: list[str]
    command_rate_limit: int
    cloud_settings: dict[str, int]
    # The `claim_timeout` and the `audit_interval` that a slow or rate-limited cloud needs, in seconds.
    pace: dict[str, int]

    groups: list[ModelGroup]
    absent: list[ModelVip]
    # PODs in whose subnet no node has an interface yet. Their addresses may already exist in the cloud.
    unattached: list[ModelVip]
    # The routers' settings for those PODs.
    unattached_subnets: list[ModelSubnet]
    checks: list[dict[str, Any]]
    services: list[dict[str, Any]]
    # Each service with `state: absent`, by its unit, or by its name if it has none.
    absent_services: list[str]
    # Only the kinds of the notification hooks, because their URLs and commands are secrets.
    notify: list[str]
    # A description without secrets of the settings that the roles read from the inventory: see `masked_settings`.
    masked_settings: dict[str, Any]
    # Only in an applied model that was derived from config.json: the keys that it lacks, by the kind of entry.
    unknown: dict[str, list[str]]

    give_way: bool
    failback_delay: int
    linger: bool
    lingering: list[str]
    strict_arp: dict[str, list[str]]
    loose_interfaces: dict[str, list[str]]

    router: bool
    forwarding: str
    # Whether a firewall that forwards by its own rules gets no rule for forwarding, as `cloudvip_forwarding` is auto.
    yields_forwarding: bool
    routed_groups: list[str]
    has_routes: bool
    sync_connections: bool
    log_drops: bool
    routing: ModelRouting
    # While a node is absent: the customers that it may still have, as the fields of an `Owner` of `_run/ranges.py`.
    former_owners: list[list[str]]
    # The refusals of VIP groups that lose traffic when they are apart: always, or through a stateful firewall.
    split_paths: list[str]
    asymmetric_paths: list[str]

    fencing: str
    fence_agents: dict[str, str]
    instances: dict[str, str]
    fencing_tag: str
    quorum_device: str

    elector: str
    electors: dict[str, str]
    elector_tls: dict[str, dict[str, Any]]
