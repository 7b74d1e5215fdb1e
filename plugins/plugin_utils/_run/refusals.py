# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Preflight checks that query a node before a run changes anything. A failed check raises RefusalError."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from urllib.parse import urlsplit

from ...module_utils._maintenance import MAINTENANCE_FILE
from .._agent import fapolicyd, hooks, kernel_modules, link_limits
from .._agent.bindings import interface_mtus
from .._agent.routing import diverted_route_problems
from .._base.action import Action
from .._base.problems import RefusalError
from .._base.types import Model
from .._clouds import cloud_of
from .._engines import engine_named, engine_of
from .._engines.record import EngineRecord
from .._inventory.inputs import facts_of, refuse
from .._model.applied import applied_model
from .._model.networks import all_networks
from .._roles.firewall import refuse_conflicting_rules
from .new_address import refuse_other_routes, units_to_stop
from .regrouping import forced_moves


def _hooks(task: Action, model: Model) -> None:
    """Refuse notification hooks whose programs the node could not run."""
    if model.get("notify") and (programs := hooks.programs(task.variable("vip_agent_notify"))):
        answer = task.command(hooks.command(programs))
        if answer["rc"] != 0:
            raise RefusalError(f"The programs of cloudvip_notify could not be looked for: {answer['stderr']}")
        if problems := hooks.problems(task.node, programs, answer["stdout"]):
            raise RefusalError("\n- ".join(["A hook would never run; nothing was touched.", *problems]))


def _fapolicyd(task: Action, model: Model) -> None:
    """Refuse a node on which fapolicyd would keep a hook, a health check or a resource agent from starting."""
    programs = hooks.programs(task.variable("vip_agent_notify")) if model.get("notify") else []
    if trials := fapolicyd.trials(model, programs):
        answer = task.command(fapolicyd.command(trials))
        if problem := fapolicyd.problem(task.node, trials, answer["stdout"]):
            raise RefusalError(problem)


def _elector(task: Action, model: Model) -> None:
    """Refuse an elector (the external service that elects the holder) whose URL does not point to this node."""
    if model.get("elector"):
        url = model.get("electors", {}).get(task.node, model["elector"])
        task.module_or_refuse("cloudvip.ha.elector_info", {"host": urlsplit(url).hostname})


def refuse_blocking_routes(task: Action, *, model: Model) -> dict[str, Any]:
    """Refuse routed networks whose routes would divert the node's own traffic, such as its calls to the cloud's API."""
    if any(subnet["networks"] for subnet in model.get("routing", {}).get("subnets", ())):
        fact = task.variable("vip_agent_vnic")
        settings = cloud_of(model).node_settings(task.variable, fact).values()
        hosts = [urlsplit(value).hostname for value in settings if isinstance(value, str) and "://" in value]
        needed = task.module_or_refuse("cloudvip.ha.path_info", {"api_hosts": [host for host in hosts if host]})[
            "paths"
        ]
        refuse(diverted_route_problems(model, task.node, fact["vnics"], needed))
    return {}


def _has_networks_of(task: Action, model: Model) -> bool:
    """Return whether the node has the model's networks already, so that the run gives it no new route."""
    applied = applied_model(facts_of([task.node], task.hostvars, {})[task.node])
    return applied is not None and all_networks(applied) == all_networks(model)


def _kernel(task: Action, model: Model) -> None:
    """Refuse a router whose kernel lacks modules that its rules need."""
    if "routing" in model:
        answer = task.command(kernel_modules.command(kernel_modules.needed(model)))
        if problem := kernel_modules.problem(task.node, answer["stdout"]):
            raise RefusalError(problem)


def _mtus(task: Action, model: Model) -> None:
    """Refuse an `mtu` that the VIP's interface cannot take."""
    if interface_mtus(model, task.node):
        refuse(link_limits.mtu_problems(model, task.node, task.command(link_limits.COMMAND)["stdout"]))


def _maintenance(task: Action, model: Model) -> None:
    """Refuse to change the engine of a node in maintenance: the new engine would put it into service."""
    site = task.variables["ansible_facts"].get("cloudvip_vnic", {}).get("site") or {}
    engine = site.get("engine", model["engine"])
    if engine != model["engine"] and task.command(["test", "-e", MAINTENANCE_FILE])["rc"] == 0:
        raise RefusalError(
            f"cloudvip_engine = '{model['engine']}': expected '{engine}' while {task.node} is in maintenance. Run "
            "cloudvip maintenance off there first. Nothing was touched."
        )


def _foreign_engine(task: Action, model: Model) -> None:
    """Refuse a change from or to a foreign engine, whose cluster no run may start, stop or take over."""
    installed = (facts_of([task.node], task.hostvars, {})[task.node].get("site") or {}).get("engine", model["engine"])
    if installed != model["engine"] and (engine_named(installed).is_foreign or engine_of(model).is_foreign):
        raise RefusalError(
            f"cloudvip_engine = '{model['engine']}': expected '{installed}', which {task.node} has. To change it, "
            f"first run playbooks/teardown.yml with '{installed}', which deletes the VIPs that cloudvip has created. "
            "Nothing was touched."
        )


def refuse_used_addresses(task: Action, *, model: Model) -> dict[str, Any]:
    """Refuse VIPs that a device outside the cluster already uses. Only the cluster's first node probes for them."""
    if model["exclusive"] or task.in_play(model["nodes"])[:1] != [task.node]:
        return {}
    vips = [vip for group in model["groups"] for vip in group["vips"]]
    names = {vip["address"]: vip["name"] for vip in vips}
    routed = {vip["address"]: vip["routed_to"] for vip in vips if "routed_to" in vip}
    ours = [interface["mac"] for member in model["members"].values() for interface in member["vnics"]]
    found = task.module_or_refuse(
        "cloudvip.ha.neighbour_info", {"addresses": list(names), "interfaces": routed, "expected": ours}
    )
    refusals = [
        f"cloudvip_vips ({names[address]}).address = '{address}': expected one that nobody has, but "
        f"{' and '.join(devices)} answers for it and is no node of this cluster. Choose another address, or give "
        "that device another one. Nothing was touched."
        for address, devices in found["strangers"].items()
    ]
    if refusals:
        raise RefusalError("\n".join(refusals))
    return {}


def check_model_on_node(task: Action, *, model: Model, probes_neighbours: bool) -> dict[str, Any]:
    """Refuse a model that cannot work on the node. Call it as root.

    Return the roles' `entry_points` with more preflight checks, and in `stopping` the engine's units that have to stop
    because the node has a new address.

    :param probes_neighbours: whether to probe the network, and refuse VIPs that a device outside the model already uses
    """
    refuse_conflicting_rules(task, model)
    task.load_role("vip_agent")
    _foreign_engine(task, model)
    _hooks(task, model)
    _fapolicyd(task, model)
    _elector(task, model)
    if not _has_networks_of(task, model):
        refuse_blocking_routes(task, model=model)
    refuse_other_routes(task, model)
    _kernel(task, model)
    _mtus(task, model)
    _maintenance(task, model)
    refuse(forced_moves(model, facts_of(task.in_play(model["nodes"]), task.hostvars, {})))
    if probes_neighbours:
        refuse_used_addresses(task, model=model)
    first = next(iter(task.in_play(model["nodes"])), task.node)
    site = facts_of([first], task.hostvars, {})[first].get("site", {})
    if (before := _installed_engine(task)) is not engine_of(model):
        before.check_stoppable(task, f"cloudvip_engine = '{model['engine']}': expected the present engine. A change")
    return {"entry_points": entry_points(model, site.get("addresses", {})), "stopping": units_to_stop(task, model)}


def check_teardown_on_node(task: Action, *, model: Model) -> dict[str, Any]:
    """Refuse a teardown that would stop or break something of the user's. Call it as root."""
    _foreign_engine(task, model)
    # A node without the agent may be in a foreign cluster whose resources need the cloud's objects.
    engine = engine_of(model) if engine_of(model).is_foreign else _installed_engine(task)
    engine.check_stoppable(task, "The teardown")
    return {}


def _installed_engine(task: Action) -> EngineRecord:
    return engine_of(facts_of([task.node], task.hostvars, {})[task.node].get("site", {}))


def entry_points(model: Model, known: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the roles' entry points that run preflight checks for this model, in the order in which they run.

    :param known: each node's address, as stored on the cluster's first node by the previous run
    """
    cloud = cloud_of(model)
    found = []
    if cloud.checks_removal and model["addresses"] != known:
        # The nodes have changed, so check early that they are the cluster's machines. The cloud's role does so in every
        # run, but only after fence agents are installed, new PODs attached and a leaving node removed.
        found.append((cloud.role, "members"))
    found += [(role, "preflight") for role in engine_of(model).preflights]
    if model.get("checks") or any(s.get(key) for key in ("check", "test", "agent") for s in model.get("services", ())):
        found.append(("vip_agent", "try"))
    if "fence_agents" in model:
        # Test the fence devices last, because that may have to install fence agents.
        found.append(("pacemaker", "devices"))
    # Ansible merges the includes of equal loop items across clusters, which could reorder them. `after` makes items
    # equal only if their predecessors are equal too.
    return [{"role": role, "entry": entry, "after": str(found[:n])} for n, (role, entry) in enumerate(found)]
