# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Describe the resources that the owner of an existing cluster has to create: for pcs, crmsh and ha_cluster."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ..._base.types import Model
from ..pacemaker import fencing
from ..pacemaker.resources import AGENT, CLAIM_SECONDS

_Values = Mapping[str, str]
# Without it, a start that fails during an outage of the cloud's API would bar the node until a cleanup.
_META = {"failure-timeout": "60s"}


class Resource(NamedTuple):
    """A primitive resource.

    :param operations: the operations that differ from the agent's metadata, from which pcs takes the others
    :param usual_operations: those others, which not every version of crmsh adds by itself
    """

    id: str
    agent: str
    parameters: _Values
    operations: Sequence[tuple[str, _Values]]
    usual_operations: Sequence[tuple[str, _Values]] = ()


def vip_resource(model: Model, group: str) -> Resource:
    """Return the resource of a VIP group."""
    seconds = max(CLAIM_SECONDS, model.get("pace", {}).get("claim_timeout", 0))
    operations = [
        ("start", {"interval": "0s", "timeout": f"{seconds}s"}),
        ("stop", {"interval": "0s", "timeout": "20s"}),
        ("monitor", {"interval": "5s", "timeout": "20s"}),
        ("monitor", {"interval": "60s", "timeout": "30s", "OCF_CHECK_LEVEL": "10"}),
    ]
    differing = int(seconds > CLAIM_SECONDS)
    return Resource(f"vips-{group}", AGENT, {"group": group}, operations[:differing], operations[differing:])


def fence_device(model: Model, names: _Values) -> Resource:
    """Return the cloud's fence device. `names` has Pacemaker's name of each node, as far as it is known."""
    known = {node: name for node, name in names.items() if name and list(names.values()).count(name) == 1}
    instances = {known.get(node, node): instance for node, instance in model["instances"].items()}
    device = fencing.device({**model, "instances": instances})
    operations = [(op["name"], {"interval": op["interval"], **op["attributes"]}) for op in device["operations"]]
    return Resource("fence-cloud", fencing.AGENT, device["params"], operations)


def instructions(cluster: str, resources: Sequence[Resource]) -> list[str]:
    """Return the lines that tell the cluster's owner how to create the resources."""
    return [
        f"Pacemaker of cluster '{cluster}' lacks {', '.join(each.id for each in resources)}. If a resource such as "
        "ocivip or IPaddr2 has a VIP now, follow docs/existing-pacemaker.md: its stop would take the VIP away.",
        "With pcs:",
        *(f"  {_pcs(each)}" for each in resources),
        "With crmsh:",
        *(f"  {_crm(each)}" for each in resources),
        "With the role ha_cluster, add to its variables:",
        "  ha_cluster_resource_primitives:",
        *(f"    {line}" for each in resources for line in _variables(each)),
    ]


def _pairs(values: _Values) -> str:
    return " ".join(f"{name}={shlex.quote(value)}" for name, value in values.items())


def _options(resource: Resource, operations: Sequence[tuple[str, _Values]]) -> str:
    words = [_pairs(resource.parameters), "meta", _pairs(_META)]
    return " ".join([*words, *(f"op {name} {_pairs(values)}" for name, values in operations)])


def _pcs(resource: Resource) -> str:
    kind, agent = ("resource", AGENT) if resource.agent == AGENT else resource.agent.split(":")
    return f"pcs {kind} create {resource.id} {agent} {_options(resource, resource.operations)}"


def _crm(resource: Resource) -> str:
    options = _options(resource, [*resource.operations, *resource.usual_operations])
    return f"crm configure primitive {resource.id} {resource.agent} params {options}"


def _attrs(values: _Values) -> str:
    return f"attrs: [{', '.join(f'{{name: {name}, value: {json.dumps(value)}}}' for name, value in values.items())}]"


def _variables(resource: Resource) -> Iterator[str]:
    yield f"- id: {resource.id}"
    yield f"  agent: {resource.agent}"
    yield f"  instance_attrs: [{{{_attrs(resource.parameters)}}}]"
    yield f"  meta_attrs: [{{{_attrs(_META)}}}]"
    if resource.operations:
        yield "  operations:"
        yield from (f"    - {{action: {name}, {_attrs(values)}}}" for name, values in resource.operations)
