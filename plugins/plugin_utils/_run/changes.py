# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Describe the changes of a cluster's inventory, by comparing the model with the nodes' configuration."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ...module_utils._sealed import sealed_checks
from .._agent.network import taken_over
from .._agent.site import (
    customer_keys,
    ocf_services,
    parse_customer_keys,
    routing_summary,
    service_digests,
    vip_mtus,
    vip_ports,
)
from .._base.types import Model
from .._engines import engine_of
from .._model.absence import is_same_machine
from .._model.networks import all_networks, known_as
from .new_address import old_address

Data = Mapping[str, Any]

_SWITCHES = {
    "fencing": "fencing",
    "notify": "notifications",
    "router": "packet forwarding",
    "sync_connections": "sharing of connections",
    "log_drops": "logging of dropped packets",
}
# The model's keys whose change the list only names, because their values may be secret.
_KEYS = {
    "cloud_settings": "time limit or rate limit of the script",
    "node_ids": "node IDs",
    **dict.fromkeys(("elector", "electors", "elector_tls"), "elector"),
}


def changes(model: Model, nodes: Mapping[str, Data], program: str) -> list[str]:
    """Return one line for each difference between the model and the nodes' current configuration.

    :param nodes: the fact ``cloudvip_vnic`` of each node in the run, from before any change
    :param program: the fingerprint of the agent that the run installs
    """
    renamed = {old: name for name, facts in nodes.items() if (old := _former_name(name, facts, model))}
    built = {name: facts for name, facts in nodes.items() if _is_built(name, facts) or name in renamed.values()}
    if not built:
        names, is_guest = ", ".join(model["nodes"]), engine_of(model).is_foreign
        new = f"agent installed on {names}" if is_guest else f"new cluster of {names} with the engine {model['engine']}"
        lines = [new, *_settings(model, {})]
    else:
        sites = [facts.get("site") or {} for facts in built.values()]
        lines = [f"node {name} {_arrival(name, facts, sites)}" for name, facts in nodes.items() if name not in built]
        lines += [f"node {name} replaced" for name, facts in built.items() if _is_clone(name, facts)]
        lines += [f"node {old} renamed to {name}" for old, name in renamed.items()]
        lines += [
            f"address of node {name} changed from {old} to {model['addresses'][name]}"
            for name, facts in built.items()
            if (old := old_address(name, facts, model))
        ]
        staying = {*model["nodes"], *renamed}
        for facts in built.values():
            site = facts.get("site") or {}
            lines += [f"node {name} removed" for name in site.get("addresses", ()) if name not in staying]
            # If the node's settings are unknown, only its VIPs can be compared.
            lines += _settings(model, facts) if site else _vips(model, facts)
            if site.get("program") != program:
                lines.append("cloudvip updated")
    for name, facts in nodes.items():
        lines += _listed("interface", (), taken_over(model, name, facts), f"of {name} now configured by cloudvip")
    return [f"{model['cluster']}: {line}" for line in dict.fromkeys(lines)]


def _is_built(node: str, facts: Data) -> bool:
    """Return whether a run has configured the node. A cloned machine, whose configuration lacks its name, is new."""
    site = facts.get("site")
    return node in site.get("addresses", [node]) if site else bool(facts.get("vips"))


def _arrival(node: str, facts: Data, sites: Iterable[Data]) -> str:
    """Return what the run does with a machine that has no configuration, given the other nodes' sections `site`."""
    knowing = [site for site in sites if node in site.get("addresses", ())]
    if not knowing:
        return "added"
    return "set up again" if any(is_same_machine(node, facts, site) for site in knowing) else "replaced"


def _is_clone(node: str, facts: Data) -> bool:
    """Return whether the machine's own configuration knows another instance by the node's name."""
    known = (facts.get("site") or {}).get("members", {}).get(node, {}).get("instance_id")
    # Without a cloud, the instance ID is a MAC address, which may change on the same machine.
    is_mac = any(vnic.get("mac") == facts.get("instance_id") for vnic in facts.get("vnics", ()))
    return bool(known) and facts.get("instance_id", "") not in ("", known) and not is_mac


def _former_name(node: str, facts: Data, model: Model) -> str:
    """Return a renamed node's old name, or "": the name stored for its address, if the inventory has dropped it."""
    known = (facts.get("site") or {}).get("addresses", {})
    names = (name for name, address in known.items() if address == model["addresses"].get(node))
    return "" if node in known else next((name for name in names if name not in model["nodes"]), "")


def _settings(model: Model, facts: Data) -> Iterator[str]:
    site = facts.get("site") or {}
    for key in ("engine", "profile"):
        if site.get(key, model[key]) != model[key]:
            yield f"{key} changed from {site[key]} to {model[key]}"
    for key, words in (("linger", "lingering"), ("give_way", "giving way")):
        if site and site.get(key, True) != model.get(key, True):
            yield f"{words} switched {'on' if model.get(key) else 'off'}"
    if site.get("failback_delay") != (delay := model.get("failback_delay")):
        yield f"failback after {delay} s" if delay else "failback switched off"
    yield from (f"{text} changed" for key, text in _KEYS.items() if site and site.get(key) != model.get(key))
    yield from _vips(model, facts)
    yield from _listed("port", _ports(site.get("ports", ())), _ports(vip_ports(model)), "opened", "closed")
    yield from _mtus(site.get("mtus", {}), vip_mtus(model))
    if "groups" in site:
        yield from _listed("VIP group", site["groups"], (group["name"] for group in model["groups"]))
    yield from _routing(site.get("behind") or routing_summary({}), routing_summary(model))
    yield from _customers(site, model)
    units = [service["unit"] for service in model.get("services", ()) if service["unit"]]
    yield from _listed("service", [*site.get("units", ()), *site.get("agents", ())], [*units, *ocf_services(model)])
    yield from _service_settings(site.get("services", ()), service_digests(model))
    had, wanted = (
        _by_name(sealed_checks(each.get("checks", ()))) for each in (facts.get("health_checks") or {}, model)
    )
    yield from _listed("health check", had, wanted)
    yield from (f"health check {name} changed" for name in wanted if had.get(name, wanted[name]) != wanted[name])
    had_device, wanted_device = (filter(None, [source.get("quorum_device")]) for source in (site, model))
    yield from _listed("quorum device", had_device, wanted_device)
    for key, name in _SWITCHES.items():
        before, after = (bool(source.get(key)) and source.get(key) != "none" for source in (site, model))
        if before != after:
            yield f"{name} switched {'on' if after else 'off'}"


def _service_settings(before: Iterable[Data], after: Iterable[Data]) -> Iterator[str]:
    had, wanted = ({each["id"]: each for each in services} for services in (before, after))
    kept = [name for name in wanted if name in had]
    if kept != [name for name in had if name in wanted]:
        yield "order of the services changed"
    for name in kept:
        yield from (f"{key} of {name} changed" for key in sorted(dict(had[name].items() ^ wanted[name].items())))


def _vips(model: Model, facts: Data) -> Iterator[str]:
    return _listed("VIP", facts.get("vips", ()), (vip["address"] for group in model["groups"] for vip in group["vips"]))


def _ports(ports: Iterable[Data]) -> list[str]:
    return ["{ports}/{protocol} of {address} for {source}".format_map(port) for port in ports]


def _mtus(had: Mapping[str, int], wanted: Mapping[str, int]) -> Iterator[str]:
    yield from (f"mtu of VIP {vip} set to {mtu}" for vip, mtu in wanted.items() if had.get(vip) != mtu)
    yield from (f"mtu of VIP {vip} removed" for vip in had if vip not in wanted)


def _routing(had: Data, wanted: Data) -> Iterator[str]:
    yield from _listed("network", had["networks"], wanted["networks"])
    placed = {place.split()[0] for place in had.get("places", ())}
    for name, vip in (place.split() for place in wanted["places"] if place not in had.get("places", ())):
        if name in placed:
            yield f"network {name} moved behind VIP {vip}"
    for key, name in (("snat", "SNAT"), ("isolated", "isolation")):
        yield from (
            f"{name} of {line}" for line in _listed("VIP", had[key], wanted[key], "switched on", "switched off")
        )


def _customers(site: Data, model: Model) -> Iterator[str]:
    """Yield a line for the networks that stay, and get other filters. A new mapping shows as a new network."""
    had, wanted = map(parse_customer_keys, (site.get("customers", ""), customer_keys(model)))
    known = set(site.get("behind", {}).get("networks", ()))
    staying = ((vip, each) for vip, each in all_networks(model) if f"{known_as(each)} of {each['name']}" in known)
    names = {f"{vip} {each['destination']}": each["name"] for vip, each in staying}
    yield from _listed(
        "filter", (), (f"of {name}" for key, name in names.items() if had.get(key) != wanted.get(key)), "changed"
    )


def _by_name(entries: Iterable[Data]) -> dict[str, Data]:
    return {entry["name"]: entry for entry in entries}


def _listed(
    what: str, before: Iterable[str], after: Iterable[str], added: str = "added", removed: str = "removed"
) -> Iterator[str]:
    """Yield one line for the added names, and one for the removed names. More than 8 names are only counted."""
    old, new = dict.fromkeys(before), dict.fromkeys(after)
    for verb, these, others in ((added, new, old), (removed, old, new)):
        names = [name for name in these if name not in others]
        if len(names) > 8:
            yield f"{len(names)} {what}s {verb}"
        elif names:
            yield f"{what}{'s' if len(names) > 1 else ''} {', '.join(names)} {verb}"
