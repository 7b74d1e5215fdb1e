# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide whether the nodes are routers, and validate the routed networks, SNAT, isolation and connection sync."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from ipaddress import ip_network

from ...module_utils import _migrations
from .._base.problems import Problems
from .._base.settings import Settings
from .._base.types import Model, ModelRouting, ModelSubnet
from .._base.values import one_of
from .addresses import Network
from .cluster_interface import Bindings, Ports, own_use
from .load_sharing import DOCS, split_paths_of
from .networks import packed
from .overlaps import check_overlaps
from .ports import Port
from .vips import VipEntry


def routing_of(
    vips: Sequence[VipEntry], bindings: Bindings, ports: Ports, settings: Settings, all_valid: bool, problems: Problems
) -> Model:
    """Return the model's keys for routers. `routing` is set only for networks, SNAT, isolation or connection sync.

    :param vips: the VIPs with state `present`
    :param all_valid: whether all VIPs of the inventory were valid, so that `vips` is complete
    """
    if settings.forwarding == "none":
        _refuse_routing(vips, settings, problems)
        return {"router": False}
    groups = _routed_groups(vips, bindings)
    configured = [vip for vip in vips if any(vip.router_settings)]
    for vip in (vip for vip in vips if vip.group in groups and vip.address.version == 4):
        _check_block(vip, bindings[vip.name], ports, problems)
    for vip in configured:
        _check_next_hops(vip, vips, bindings[vip.name], ports, problems)
        _check_interface(vip, vips, bindings, problems)
    is_shared = settings.sync_connections is True
    # In check mode a new POD has no interfaces and is not in `vips` yet, so do not refuse a lack of routed groups.
    if is_shared and all_valid and (groups or not (settings.pods and settings.predicted)):
        _check_sync(groups, ports, problems)
    router: Model = {"router": True, "routed_groups": groups, "has_routes": any(vip.routes for vip in vips)}
    if not configured and not (is_shared and groups):
        return router if groups else {"router": False}
    routing: ModelRouting = {"subnets": subnets_of(configured), "synced_group": groups[0] if is_shared else ""}
    logging: Model = {"log_drops": True} if settings.log_drops is True else {}
    return {**router, "routing": routing, **logging}


def subnets_of(vips: Sequence[VipEntry]) -> list[ModelSubnet]:
    """Return the router settings of the VIPs that have any."""
    return [
        {
            "vip": str(vip.address),
            "snat": vip.router_settings.snat,
            "isolated": vip.router_settings.isolated,
            "networks": packed(vip.router_settings.networks),
        }
        for vip in vips
        if any(vip.router_settings)
    ]


def check_isolation(
    vips: Sequence[VipEntry], bindings: Bindings, ports: Ports, talking: Mapping[str, Port], problems: Problems
) -> None:
    """Refuse `isolated` on a node's first interface, and on the one by which it talks to the other nodes."""
    for vip in (vip for vip in vips if vip.router_settings.isolated):
        if use := own_use(bindings[vip.name], ports, talking):
            problems.add(f"{vip.label}.isolated", True, f"false: {use}, and all of it would be isolated")


def layout_of(vips: Sequence[VipEntry], bindings: Bindings, ports: Ports, problems: Problems) -> Model:
    """Refuse networks that overlap, and return the model's keys for VIP groups that cannot be apart.

    :param vips: the VIPs with state `present`, including new PODs that have no interfaces yet
    """
    ipv4 = [vip for vip in vips if vip.address.version == 4]
    node = next(iter(ports), "")
    sides: dict[str, Hashable] = {
        vip.name: bindings.get(vip.name, {}).get(node) or ip_network((vip.address, vip.prefix), strict=False)
        for vip in ipv4
    }
    own = [ip_network((vip.address, vip.prefix or 32), strict=False) for vip in ipv4]
    own += [subnet for each in ports.values() for port in each for subnet in port.networks(4)]
    check_overlaps(ipv4, sides, own, problems)
    # Only the nodes' interfaces tell a POD from a NAT gateway.
    return split_paths_of(ipv4, sides, ports[node][0]) if ports else {}


def forwarding_of(settings: Settings) -> str:
    """Return the forwarding mode. `auto` becomes `all` or `own` for routers that have that now, else `routed`."""
    if settings.forwarding != "auto":
        return settings.forwarding
    sites = [fact.get("site") or {} for fact in (settings.facts or {}).values() if fact and fact.get("vips")]
    present = set(map(_migrations.forwarding, sites))
    return next((mode for mode in ("all", "own") if mode in present), "routed")


def loose_interfaces_of(model: Model, settings: Settings) -> Model:
    """Return the model's key with each node's interfaces on which a strict reverse-path filter would drop packets.

    That takes a second way back to a client: another interface, or a VPN with the default route.
    """
    found = {}
    for node in model["interfaces"]:
        ports = ((settings.facts or {})[node] or {})["vnics"]
        first = ports[0]["interface"]
        if len(ports) > 1 or not ports[0].get("way_out", True):
            bindings = (vip["bindings"].get(node) for group in model["groups"] for vip in group["vips"])
            # A router also forwards by its first interface, and answers there the hosts behind the others.
            found[node] = sorted({*(each["interface"] for each in bindings if each), *[first] * model["router"]})
    return {"loose_interfaces": found} if found else {}


def unnamed_forwarding(model: Model, settings: Settings) -> list[str]:
    """Return the refusal of a cluster whose nodes would forward packets that the inventory does not ask them to.

    `build` accepts such an inventory, so that the cluster can still be examined and torn down.
    """
    if not model["router"] or one_of(settings.forwarding, ("routed", "all", "own", "none")):
        return []
    vips = [*(vip for group in model["groups"] for vip in group["vips"]), *model.get("unattached", ())]
    has_pods = any(vip["subnet_id"] for vip in vips if vip["state"] == "present")
    is_declared = has_pods or model["has_routes"] or bool(model.get("routing", {}).get("subnets"))
    if is_declared and model["forwarding"] == "routed":
        return []
    sites = [fact.get("site") or {} for fact in (settings.facts or {}).values() if fact and fact.get("vips")]
    if is_declared:
        reason = "their firewall forwards everything now, also to VPNs and containers"
        reason = "their own rules say that now" if model["forwarding"] == "own" else reason
        narrower = "To forward only IPv4 between the interfaces with VIPs, write `cloudvip_forwarding: routed`"
    else:
        reason = f"group {model['routed_groups'][0]} has VIPs in several subnets"
        reason += ", between which the nodes forward now" * any(site.get("router", True) for site in sites)
        narrower = "For a proxy or a server, which keeps its subnets apart, write `cloudvip_forwarding: none`"
    kinds = {"all": "routers that go on forwarding everything", "own": "routers that go on with your own rules"}
    routers = kinds.get(model["forwarding"], "routers")
    own = " If your own firewall rules are to say what is forwarded, write `own`." * (model["forwarding"] != "own")
    return [
        f"cloudvip_forwarding is auto or not set: expected what the nodes of cluster {model['cluster']} are to "
        f"forward, as {reason}. {narrower}. For {routers}, write `cloudvip_forwarding: {model['forwarding']}`."
        f"{own} See docs/routers.md#what-the-firewall-forwards"
    ]


def _refuse_routing(vips: Sequence[VipEntry], settings: Settings, problems: Problems) -> None:
    needs = ["cloudvip_pods"] if settings.pods else []
    needs += ["cloudvip_sync_connections"] if settings.sync_connections is True else []
    for vip in vips:
        keys = {"routes": vip.routes, **vip.router_settings._asdict()}
        needs += [f"{key} of {vip.name}" for key, value in keys.items() if value]
    if needs:
        problems.add(
            "cloudvip_forwarding", "none", f"auto, routed, all or own, as only routers have {', '.join(needs[:5])}"
        )


def _routed_groups(vips: Sequence[VipEntry], bindings: Bindings) -> list[str]:
    """Return the VIP groups through which packets are routed."""
    links: dict[str, set[Network]] = {}
    # Only IPv4 counts, because a cloud route cannot have an IPv6 VIP as its next hop.
    for vip in (vip for vip in vips if vip.address.version == 4):
        port = next(iter(bindings[vip.name].values()), None)
        subnet = port.subnet if port else ip_network((vip.address, vip.prefix), strict=False)
        # A public and a private address at a provider are no reason to forward between the two networks.
        if not (port and port.routed):
            links.setdefault(vip.group, set()).add(subnet)
    return list(
        dict.fromkeys(v.group for v in vips if v.routes or any(v.router_settings) or len(links.get(v.group, ())) > 1)
    )


def _check_block(vip: VipEntry, bound: Mapping[str, Port], ports: Ports, problems: Problems) -> None:
    """Refuse a router's VIP in a further block whose hosts the router would seek by its default route's interface."""
    for node, port in bound.items():
        if port != ports[node][0] and (block := port.network_of(vip.address)) in port.further:
            reason = f"the block of {node}'s own address: it would not forward to {block} by {port.interface}"
            problems.add(f"{vip.label}.address", vip.raw["address"], f"an address in {port.subnet}, {reason}")
            return


def _check_next_hops(
    vip: VipEntry, vips: Sequence[VipEntry], bound: Mapping[str, Port], ports: Ports, problems: Problems
) -> None:
    """Refuse a VIP's networks whose next hop is missing, outside of the VIP's subnet, or an address of this cluster."""
    own = {other.address for other in vips} | {port.address for each in ports.values() for port in each}
    for node, port in bound.items():
        attached = [each for each in port.networks(4) if each not in port.further]
        for network in vip.router_settings.networks:
            if network.via is None and port.gateway is None:
                expectation = f"the router that leads there: {node} knows no gateway on {port.interface}"
            elif network.via and not any(network.via in each for each in attached):
                expectation = f"a router in {' or '.join(map(str, attached))}, the subnet of {vip.name}"
            elif network.via in own:
                expectation = "the address of another router, not one of this cluster"
            else:
                continue
            problems.add(f"{network.label}.via", network.via and str(network.via), expectation)


def _check_interface(vip: VipEntry, vips: Sequence[VipEntry], bindings: Bindings, problems: Problems) -> None:
    """Refuse `snat` and `isolated` if they conflict with other uses of the interface: they affect all its traffic."""
    for node, port in bindings[vip.name].items():
        same_interface = [
            other for other in vips if other.address.version == 4 and bindings[other.name].get(node) == port
        ]
        first = next((other for other in same_interface if other.router_settings.snat), vip)
        if vip.router_settings.snat and first is not vip:
            expectation = f"false: {first.name} is already the SNAT address of {port.interface}"
            problems.add(f"{vip.label}.snat", True, expectation)
        if not vip.router_settings.isolated:
            continue
        for other in same_interface:
            if not other.router_settings.isolated and port.network_of(other.address) != port.network_of(vip.address):
                expectation = f"the same for {other.name}: all subnets of {port.interface} would be isolated"
                problems.add(f"{vip.label}.isolated", True, expectation)


def _check_sync(groups: Sequence[str], ports: Ports, problems: Problems) -> None:
    variable = "cloudvip_sync_connections"
    if not groups:
        expectation = "false, as the nodes route nothing. A connection that ends on a node cannot survive a failover"
        problems.add(variable, True, expectation)
    elif len(groups) > 1:
        expectation = (
            f"all routed VIPs in one group, not in {' and '.join(groups)}: a node has only one conntrack table. "
            "Routers that share the load do without connection sync, and each of their groups needs a transit VIP of "
            f"its own: see {DOCS}"
        )
        problems.add(variable, True, expectation)
    for node in (node for node, own in ports.items() if own[0].address.version == 6):
        problems.add(variable, True, f"an IPv4 address on the first interface of {node}, for conntrackd")
