# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the run for a node that has kept its name and has a new address.

The node's engine stops before anything else changes, and later joins like the engine of a new node. Until then the
engine would receive no heartbeats, and consider its peers dead. Nodes that change to another network cannot do so one
at a time, so a person first stops the engine on all of them.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from ipaddress import ip_address
from typing import Any

from .._base.action import Action
from .._base.problems import RefusalError
from .._base.types import Model
from .._engines import engine_of
from .._engines.record import restart_advice
from .._model.absence import is_same_machine
from .._model.ports import Port
from .._reports.status import STATUS, status_of

_PROCEDURE = "See docs/operations.md, 'Change the address of a node'. Nothing was touched."


def old_address(node: str, fact: Mapping[str, Any], model: Model) -> str:
    """Return the node's previously configured address if its address has changed, otherwise an empty string."""
    site = fact.get("site") or {}
    known = site.get("addresses", {})
    address = model["addresses"].get(node)
    # A node that the run removes has no address in the model.
    if not address or known.get(node, address) == address:
        return ""
    # If the address belongs to another member and the machine is not this node's, then that member was renamed.
    return known[node] if address not in known.values() or is_same_machine(node, fact, site) else ""


def _former_link(fact: Mapping[str, Any], old: str, new: str) -> str | None:
    """Return the interface that still has the node's old address, if the new address is in another network."""
    ports = (Port.from_fact(each) for each in fact["vnics"] if each["private_ip"] == old)
    return next((port.interface for port in ports if not port.reaches(ip_address(new))), None)


def refuse_other_routes(task: Action, model: Model) -> None:
    """Refuse an interface for the cluster's traffic, other than the first, by which the node does not reach a peer."""
    node = task.node
    interfaces = task.variables["ansible_facts"]["cloudvip_vnic"]["vnics"]
    own = model["addresses"].get(node)
    for port in (Port.from_fact(each) for each in interfaces[1:] if each["private_ip"] == own):
        for peer, address in model["addresses"].items():
            if port.reaches(ip_address(address)):
                continue
            route = task.command(["ip", "-4", "route", "get", address, "from", str(own)])["stdout"]
            if (used := re.findall(r"\bdev (\S+)", route)[:1]) != [port.interface]:
                raise RefusalError(
                    f"cloudvip_interface of {node} = '{port.interface}': expected an interface that leads to {peer} at "
                    f"{address} ({model['interfaces'][peer]}), but {node} has "
                    f"{f'its route there on {used[0]}' if used else 'no route there'}. Name on each node its interface "
                    "in the same network. Nothing was touched."
                )


def units_to_stop(task: Action, model: Model) -> list[dict[str, Any]]:
    """Return the engine's units if the node has a new address, in the order in which they stop.

    :raises RefusalError: if the stop would interrupt a VIP, or a peer would not recognise the node
    """
    node = task.node
    fact = task.variables["ansible_facts"]["cloudvip_vnic"]
    old = old_address(node, fact, model)
    new = model["addresses"][node]
    engine = engine_of(fact.get("site") or {})
    if not old or not engine.traffic:
        return []
    for other, address in fact["site"]["addresses"].items():
        if address == new:
            raise RefusalError(
                f"node '{node}' at {new}: expected {old} or an address that no node has had, but the cluster knows "
                f"{other} at {new}. Finish the change of {other} first. {_PROCEDURE}"
            )
    if absent := sorted(set(model["nodes"]) - set(task.in_play(model["nodes"]))):
        raise RefusalError(
            f"node '{node}' at {new}: expected {old} while {', '.join(absent)} is absent, which would come back and "
            f"not hear {node}. Change the address when all nodes are up. {_PROCEDURE}"
        )
    units = engine.units[::-1]
    if task.command(["systemctl", "is-active", "--quiet", units[0]])["rc"] == 0:
        if former := _former_link(fact, old, new):
            raise RefusalError(
                f"cloudvip_interface of {node} = '{model['interfaces'][node]}': expected {former}, by which the "
                f"running engine talks, as all nodes have to change it at once. {restart_advice(engine.stop_steps)}"
            )
        groups = status_of(node, task.command(STATUS))["groups"]
        if held := [name for name, group in groups.items() if group["claimed"]]:
            raise RefusalError(
                f"node '{node}' at {new}: expected {old}, as it holds the VIP group {', '.join(held)}, which a change "
                f"of its address would interrupt. Give it {old} back and put it into maintenance first. Or accept a "
                f"failover: run 'systemctl stop {' '.join(units)}' on {node}, and this playbook again. {_PROCEDURE}"
            )
    # Disable the first unit, so that a reboot does not start the engine. The engine's role enables it again.
    return [{"name": unit, **({"enabled": False} if unit == units[0] else {})} for unit in units]
