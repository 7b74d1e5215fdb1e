# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Keep the `ports` of a router's VIPs from opening the hosts beyond the router.

The cloud's rules name no destination. So the routers do not forward what only the cluster's own rules have admitted.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...module_utils._cloud.rule_sets import Rule, RuleSet
from ...module_utils._security_rules import port_range
from .._base.types import Model, ModelLocalPort, ModelRouting
from .admission import INGRESS, Admitted, admitted
from .links import Data, Link, RuleFinding, SecurityView, matched_by
from .traffic import EVERYONE, TCP, UDP, ConnectionSet, Span, as_known, between, collapsed
from .wording import listed

_PROTOCOLS = {TCP: "tcp", UDP: "udp"}


def with_local_ports(model: Model, facts: Mapping[str, Data], view: SecurityView) -> Model:
    """Return the model with `routing.local_ports`, if there are any.

    :param facts: the fact `cloudvip_vnic` of each node, from before the run has configured the nodes
    """
    ports = _wanted(model, facts, view)
    routing: ModelRouting = {"subnets": [], "synced_group": "", **model.get("routing", {}), "local_ports": ports}
    return {**model, "routing": routing} if ports else model


def outdated(model: Model, facts: Mapping[str, Data], view: SecurityView) -> Iterator[RuleFinding]:
    """Yield a finding if the nodes have been configured for other security rules than the present ones."""
    had = _stored(facts)
    wanted = _wanted(model, facts, view)
    for ports, text in (
        ([each for each in wanted if each not in had], "open {} of the hosts beyond the routers too"),
        ([each for each in had if each not in wanted], "keep the routers from forwarding {}, which your rules admit"),
    ):
        if ports:
            yield RuleFinding(f"the VIPs' `ports` {text.format(_named(ports))}", "run site.yml")


def notice(model: Model, facts: Mapping[str, Data], view: SecurityView) -> Iterator[str]:
    """Yield a notice of the ports that the routers stop forwarding, and of new ones for which that is not possible."""
    had = _stored(facts)
    wanted = _wanted(model, facts, view)
    known = [port for fact in facts.values() for port in fact.get("site", {}).get("ports", ())]
    was_open = {(port["protocol"], port["ports"]) for port in known} - {(p["protocol"], p["ports"]) for p in had}
    if closed := [each for each in wanted if (each["protocol"], each["ports"]) in was_open]:
        yield (
            f"Notice: the routers no longer forward {_named(closed)} where only the VIPs' `ports` admit it. To forward "
            "it, add a security rule of your own, and run vips.yml."
        )
    for link in _links(model, view):
        is_new = not {vip["address"] for vip in link.vips} & {port["address"] for port in known}
        surely, possibly = _by_user(link)
        if is_new and (matched_by(link.opened) & possibly) - surely:
            yield (
                f"Notice: the ports of VIP {listed(vip['name'] for vip in link.vips if vip['ports'])} also admit their "
                "clients to the hosts beyond the routers, if they may be clients of your own security rules. One of "
                "these names a group, or cannot be read."
            )


def _links(model: Model, view: SecurityView) -> list[Link]:
    return [link for link in view.links if model["router"] and link.subnets and link.opened and link.interfaces]


def _stored(facts: Mapping[str, Data]) -> list[ModelLocalPort]:
    return next(filter(None, (fact.get("site", {}).get("local_ports") for fact in facts.values())), [])


def _wanted(model: Model, facts: Mapping[str, Data], view: SecurityView) -> list[ModelLocalPort]:
    found: list[ModelLocalPort] = []
    for link in _links(model, view):
        vip = next(vip["address"] for vip in link.vips if ":" not in vip["address"])
        if any(each.readable != each.sets for each in link.interfaces.values()):
            # A failed read must neither open a port nor close one.
            found += [each for each in _stored(facts) if each["vip"] == vip]
            continue
        traffic = (matched_by(link.opened) & between([EVERYONE[4]])) - _by_user(link).possibly
        sources: dict[tuple[int, Span], list[Span]] = {}
        for (protocol, _last), peers, ports in as_known(traffic, link.mapped).boxes:
            sources.setdefault((protocol, ports), []).append(peers)
        found += [
            {
                "vip": vip,
                "protocol": _PROTOCOLS[protocol],
                "ports": port_range(ports) or "",
                "sources": collapsed(spans),
            }
            for (protocol, ports), spans in sorted(sources.items())
        ]
    return found


def _by_user(link: Link) -> Admitted:
    """Return what the user's own rules admit on any node. A group may have new members in the subnets of its others."""
    every = [each.forwarding_sets for each in link.interfaces.values()]
    surely = (admitted(sets, INGRESS).surely for sets in every)
    possibly = (admitted(tuple(map(_with_networks, sets)), INGRESS).possibly for sets in every)
    return Admitted(ConnectionSet.union(surely), ConnectionSet.union(possibly))


def _with_networks(rule_set: RuleSet) -> RuleSet:
    """Return a list or group in which the rules name the subnets of a group's members, as far as they are known."""
    rules: list[Rule] = []
    for rule in rule_set.rules:
        peers = (rule.peer,) if rule.member_networks is None else rule.member_networks
        rules += (rule._replace(peer=each) for each in peers)
    return rule_set._replace(rules=tuple(rules))


def _named(ports: list[ModelLocalPort]) -> str:
    return listed(f"{port['protocol'].upper()} {port['ports']}" for port in ports)
