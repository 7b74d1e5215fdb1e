# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""What a run tells the user once about the cloud's security rules. None of it is a problem in later verdicts."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from .._base.types import Model
from .._model.applied import applied_model
from .._model.networks import all_networks, known_as
from .links import Data, SecurityView, rules_for_ports
from .route_tables import inbound_routes
from .routers import Router
from .traffic import ConnectionSet, between, collapsed
from .wording import listed, rule_text


def new_customers(model: Model, facts: Mapping[str, Data], view: SecurityView) -> Iterator[str]:
    """Yield the lines of a notice for each new POD or network whose customers could open no connection.

    :param facts: the fact `cloudvip_vnic` of each node, from before the run has configured the nodes
    """
    had_vips = {address for fact in facts.values() for address in fact.get("vips", ())}
    applied = filter(None, map(applied_model, facts.values()))
    had_networks = {known_as(network) for each in applied for _vip, network in all_networks(each)}
    vips = {vip["address"] for link in view.links for vip in link.vips} - had_vips
    networks = {network for link in view.links for network in link.known_networks} - had_networks
    for finding in Router(view, model["nodes"][0]).unserved_customers(vips, networks):
        yield f"Notice: {finding.text}. If that is not intended:"
        yield from (f"  -> {step}" for step in finding.remedy.splitlines())
    # Terraform may have the route, but hardly beside routes in the inventory.
    routes = inbound_routes(view)
    for link in view.links:
        unrouted = between(networks.intersection(link.mapped.values())) - routes if routes else ConnectionSet()
        if unrouted:
            yield (
                f"Notice: no entry of `routes` leads {listed(collapsed(box[1] for box in unrouted.boxes))} to the "
                "routers. Clients reach a network with `mapped_to` only at those addresses."
            )


def rules_to_add(model: Model) -> Iterator[str]:
    """Yield the lines that list the rules for the VIPs' `ports`, for a user who manages the security groups."""
    for vip in (vip for group in model["groups"] for vip in group["vips"] if "ports" in vip):
        interfaces = ", ".join(f"{node}'s {each['primary']}" for node, each in vip["bindings"].items())
        yield f"cloudvip_{model['cloud']}_security is false, so VIP {vip['name']} needs rules of yours on {interfaces}:"
        yield from (f"  - {rule_text(rule)}" for rule in rules_for_ports(vip))
