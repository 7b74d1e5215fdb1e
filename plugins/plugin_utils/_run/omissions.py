# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find what a run would take from a running cluster, or change in it, only because the inventory lacks a line.

A stale checkout or a forgotten file of variables is a valid inventory. Only the nodes' configuration shows the gap.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from ipaddress import ip_address, ip_network
from typing import Any

from ...module_utils._secrets import masked
from .._agent.generation import own_generation
from .._agent.site import parse_customer_keys, service_digests
from .._base.problems import Problems
from .._base.settings import Settings
from .._base.types import Model
from .._clouds import cloud_of
from .._model.filters import ALL, EVERYONE, PEER_KEYS
from .._model.vips import VipEntry, parse_vips

Data = Mapping[str, Any]
# Whether the inventory gives a node a value for a setting, by the names of the setting and of the node.
IsWritten = Callable[[str, str], bool]


def omissions(model: Model, raw_vips: object, settings: Settings, is_written: IsWritten) -> list[str]:
    """Return a refusal, with both ways out, for each thing that the nodes run and the inventory does not mention."""
    settings = replace(settings, cloud=model["cloud"])
    vips = parse_vips(raw_vips, settings, Problems())
    # A generated VIP goes when the user writes an entry that replaces it.
    generated = parse_vips([], replace(settings, pods=[]), Problems())
    named = {str(vip.address) for vip in (*vips, *generated)}
    # The cloud may have given the address of a deleted VIP to a new node. No entry can name it then.
    named |= {port["private_ip"] for member in model["members"].values() for port in member["vnics"]}
    found = []
    for fact in _newest(model, settings.facts or {}):
        site = fact.get("site") or {}
        dropped = [address for address in fact["vips"] if address not in named]
        found += [_dropped_vip(address, site, vips, bool(cloud_of(model).pods)) for address in dropped]
        found += _dropped_services(model, site)
        found += _switches(site, vips, dropped)
        found += _customers(site, vips)
        found += _settings(model, site, is_written)
        if not dropped:
            found += _forwarding(model, fact, is_written)
    return [f"cluster '{model['cluster']}': {refusal}" for refusal in dict.fromkeys(found)]


def _newest(model: Model, facts: Mapping[str, Data | None]) -> list[Data]:
    """Return the facts of the nodes with the cluster's newest configuration.

    A node that was down has what its peers have removed since, and a reused machine has another cluster's.
    """

    def rank(fact: Data) -> tuple[bool, int]:
        site = fact.get("site") or {}
        return site.get("cluster", model["cluster"]) == model["cluster"], own_generation(site)

    configured = [fact for fact in facts.values() if fact and "vips" in fact and (fact["vips"] or fact.get("site"))]
    return [fact for fact in configured if rank(fact) == max(map(rank, configured))]


def _dropped_vip(address: str, site: Data, vips: Sequence[VipEntry], has_pods: bool) -> str:
    known = site.get("vips", {}).get(address, {})
    name = known.get("name", "")
    # The entry needs a name of its own if the VIP's name now has another address.
    free = name if name and all(vip.name != name for vip in vips) else _as_name(f"old-{address[-27:]}")
    line = f"{{name: {free}, address: '{address}/{known.get('prefix', 'PREFIX')}', state: absent}}"
    return (
        f"cloudvip_vips lacks {address}{f' ({name})' if name else ''}: expected every VIP that the cluster serves. "
        f"Restore its line; or, to remove the VIP, list it as {line}"
        + (". A POD goes into cloudvip_pods, with its subnet_id" if has_pods else "")
    )


def _dropped_services(model: Model, site: Data) -> Iterator[str]:
    wanted = service_digests(model)
    named = {each["id"] for each in wanted} | set(model.get("absent_services", ()))
    lines = {unit: f"name: {_as_name(unit)}, unit: {unit}" for unit in site.get("units", ())}
    lines |= {name: f"name: {name}" for name in site.get("agents", ())}
    # An agent has no unit to know it by. With the same options, it is the same service under a new name.
    agents = [(each["agent"], each["options"]) for each in wanted if each["id"] not in lines]
    for each in site.get("services", ()):
        if each["id"] in site.get("agents", ()) and (each["agent"], each["options"]) in agents:
            named.add(each["id"])
    for service in (each for each in lines if each not in named):
        yield (
            f"cloudvip_services lacks {service}: expected every service that the cluster runs. Restore its line; or, "
            f"to stop and remove the service, list it as {{{lines[service]}, state: absent}}"
        )


def _switches(site: Data, vips: Sequence[VipEntry], dropped: Sequence[str]) -> Iterator[str]:
    """Yield a refusal for each subnet that would go on being served, and lose its SNAT or isolation."""
    for key, words in (("snat", "SNAT"), ("isolated", "isolation")):
        for address in (each for each in site.get("behind", {}).get(key, ()) if each not in dropped):
            subnet = [vip for vip in vips if ip_address(address) in ip_network((vip.address, vip.prefix), strict=False)]
            present = [vip for vip in subnet if vip.state == "present"]
            # The key affects the whole subnet, so it passes to the other VIPs there when its own VIP is removed.
            heirs = [vip for vip in present if str(vip.address) == address] or present
            is_kept = any(getattr(vip.router_settings, key) for vip in present)
            if heirs and not is_kept and not any(key in vip.raw for vip in heirs):
                yield (
                    f"{heirs[0].label}.{key} is not set: expected a value, because the subnet of {address} has "
                    f"{words} now. Restore {key}: true; or, to end it, write {key}: false"
                )


def _customers(site: Data, vips: Sequence[VipEntry]) -> Iterator[str]:
    """Yield a refusal for each network that would stay, and lose its mapping, a filter, or the peers of a rule."""
    stored = parse_customer_keys(site.get("customers", ""))
    present = ((vip.address, each) for vip in vips if vip.state == "present" for each in vip.router_settings.networks)
    for address, network in present:
        had = stored.get(f"{address} {network.destination}", [])
        for key, value in (text.partition(" ")[::2] for text in had):
            if key == "mapped_to" and key not in network.written:
                yield (
                    f"{network.label}.{key} is not set: expected a value, because the network is mapped now. Restore "
                    f"{key}: {value}; or, to end that, write {key}: {network.destination}"
                )
            elif not value and key not in network.written:
                yield (
                    f"{network.label}.{key} is not set: expected a value, because the routers filter these connections "
                    f"now. Restore it; or, to let all pass, write {key}: {ALL}"
                )
        for key, rule in ((key, rule) for key, rules in network.filters.items() for rule in rules if not rule.peer):
            start, end = f"{key} {rule.protocol}/{rule.ports} ", PEER_KEYS[key]
            peers = [text.removeprefix(start) for text in had if text.startswith(start)]
            if peers and EVERYONE not in peers:
                yield (
                    f"{network.label}.{key} lacks `{end}` for {rule.ports or rule.protocol}: expected a value, "
                    f"because it has one now. Restore {end}: [{', '.join(peers)}]; or write {end}: {EVERYONE}"
                )


def _settings(model: Model, site: Data, is_written: IsWritten) -> Iterator[str]:
    for node in model["nodes"]:
        had, wanted = (_guarded(each, node) for each in (site, model))
        for name in (name for name in had if name in wanted and had[name] != wanted[name]):
            if not is_written(name, node):
                yield _unwritten(name, had[name], wanted[name])


def _guarded(values: Data, node: str) -> dict[str, str]:
    """Return the settings of a model or a `site` that decide who serves. Unknown ones are left out."""
    found = {name: values.get(name) for name in ("cloud", "engine", "fencing")}
    found["elector"] = values.get("electors", {}).get(node, values.get("elector"))
    return {name: value for name, value in found.items() if value is not None}


def _forwarding(model: Model, fact: Data, is_written: IsWritten) -> Iterator[str]:
    """Yield a refusal if routers would stop forwarding, although the inventory has removed no VIP, route or network."""
    site = fact.get("site") or {}
    if not site.get("router") or model["router"] or site.get("has_routes") or any(site.get("behind", {}).values()):
        return
    is_wanted = model["forwarding"] == "none" and is_written("forwarding", model["nodes"][0])
    if not is_wanted and not any(vip["address"] in fact["vips"] for vip in model["absent"]):
        yield (
            "no VIP group has several subnets any more: expected cloudvip_forwarding: none, because the nodes are "
            "routers now. Restore the `group` of the VIPs; or, to stop forwarding, write that line"
        )


def _unwritten(name: str, had: str, wanted: str) -> str:
    variable = f"cloudvip_{name}"
    old, new = (masked(variable, value) or "''" for value in (had, wanted))
    return (
        f"{variable} is not set: expected a value, because the cluster does not run with the default. Restore "
        f"{variable}: {old}; or, to change it, write {variable}: {new}"
    )


def _as_name(text: str) -> str:
    return re.sub(r"[^a-z0-9]+", "-", text.lower()).lstrip("-0123456789")[:32] or "old"
