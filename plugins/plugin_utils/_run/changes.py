# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""List the changes of a cluster's inventory for the user, and those among them that vips.yml refuses."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from .._agent.network import taken_over
from .._base.settings import TABLE
from .._base.types import Model
from .._clouds import cloud_of
from .._engines import engine_of
from .._model.absence import is_same_machine
from .._model.applied import applied_model, with_distinct_models
from .difference import Change, difference
from .entries import Kind
from .wording import line_of

Data = Mapping[str, Any]


def changes(model: Model, nodes: Mapping[str, Data], program: str) -> list[str]:
    """Return one line for each difference between the model and the nodes' current configuration.

    :param nodes: the fact ``cloudvip_vnic`` of each node in the run, from before any change
    :param program: the fingerprint of the agent that the run installs
    """
    renamed = {old: name for name, facts in nodes.items() if (old := _former_name(name, facts, model))}
    built = {name: facts for name, facts in nodes.items() if _is_built(name, facts) or name in renamed.values()}
    if built:
        lines = [*_node_lines(model, nodes, built, renamed), *_update_lines(model, built.values(), program)]
    else:
        lines = list(_new_cluster_lines(model))
    for name, facts in nodes.items():
        lines += [f"interface {each} of {name} now configured by cloudvip" for each in taken_over(model, name, facts)]
    return [f"{model['cluster']}: {line}" for line in dict.fromkeys(lines)]


def site_changes(model: Model, nodes: Mapping[str, Data], program: str) -> list[str]:
    """Describe each difference between the inventory and the nodes that only site.yml can apply."""
    lines = []
    sites = {name: _site(nodes[name]) for name in model["nodes"]}
    for name, site in sites.items():
        if not site:
            lines.append(f"{name} is new, or has not stored its settings")
        elif site["addresses"].keys() != model["addresses"].keys():
            lines.append(
                f"the nodes are {', '.join(model['addresses'])}, and {name} knows {', '.join(site['addresses'])}"
            )
        if site and site.get("program") != program:
            lines.append(f"{name} has the program of another version of this playbook")
    found = _differences(model, [nodes[name] for name in model["nodes"]])
    return list(dict.fromkeys([*lines, *(line_of(change) for change in found if _needs_site(change))]))


def only_customers_differ(model: Model, nodes: Mapping[str, Data]) -> bool:
    """Return whether the model has changes, and all concern networks or routes that no failover has to move."""
    has_fixed_routes = not cloud_of(model).routes_addresses
    found = list(_differences(model, nodes.values()))
    return bool(found) and all(
        change.entry.kind is Kind.NETWORK or (change.key == "routes" and has_fixed_routes) for change in found
    )


def _needs_site(change: Change) -> bool:
    kind = change.entry.kind
    if kind in (Kind.CLUSTER, Kind.NODE) and change.key in TABLE:
        return TABLE[change.key].needs_site
    return kind in (Kind.NODE, Kind.CHECK)


def _differences(model: Model, nodes: Iterable[Data]) -> Iterator[Change]:
    """Yield the changes from each node's applied model. A node that has missed a run has another one."""
    for facts in with_distinct_models(nodes):
        yield from difference(applied_model(facts), model)


def _update_lines(model: Model, built: Collection[Data], program: str) -> Iterator[str]:
    """Yield the changes of the settings and of the agent, from the facts of the nodes that a run has configured."""
    for change in _differences(model, built):
        # `_node_lines` reports another instance as a replaced node.
        if change.key != "instance":
            yield line_of(change)
    if any(_site(facts).get("program") != program for facts in built):
        yield "cloudvip updated"


def _new_cluster_lines(model: Model) -> Iterator[str]:
    """Yield a heading for a cluster that no node has yet, and then everything that it gets."""
    names = ", ".join(model["nodes"])
    if engine_of(model).is_foreign:
        yield f"agent installed on {names}"
    else:
        yield f"new cluster of {names} with the engine {model['engine']}"
    for change in difference(None, model):
        if change.key not in ("engine", "cloud"):
            yield line_of(change)


def _site(facts: Data) -> Data:
    """Return the section `site` of a node's configuration: what site.yml has last set up. Empty on a new node."""
    return facts.get("site") or {}


def _node_lines(
    model: Model, nodes: Mapping[str, Data], built: Mapping[str, Data], renamed: Mapping[str, str]
) -> Iterator[str]:
    """Yield the nodes that leave, join or are replaced. Only the machines' facts tell these cases apart."""
    sites = [_site(facts) for facts in built.values()]
    staying = {*model["nodes"], *renamed}
    known = [name for site in sites for name in site.get("addresses", ())]
    for name in known:
        if name not in staying:
            yield f"node {name} removed"
    for name, facts in nodes.items():
        if name not in built:
            yield f"node {name} {_arrival(name, facts, sites)}"
    for name, facts in built.items():
        if _is_clone(name, facts):
            yield f"node {name} replaced"
    for old, name in renamed.items():
        yield f"node {old} renamed to {name}"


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
    known = _site(facts).get("members", {}).get(node, {}).get("instance_id")
    # Without a cloud, the instance ID is a MAC address, which may change on the same machine.
    is_mac = any(vnic.get("mac") == facts.get("instance_id") for vnic in facts.get("vnics", ()))
    return bool(known) and facts.get("instance_id", "") not in ("", known) and not is_mac


def _former_name(node: str, facts: Data, model: Model) -> str:
    """Return a renamed node's old name, or "": the name stored for its address, if the inventory has dropped it."""
    known = _site(facts).get("addresses", {})
    if node in known:
        return ""
    with_same_address = (name for name, address in known.items() if address == model["addresses"].get(node))
    return next((name for name in with_same_address if name not in model["nodes"]), "")
