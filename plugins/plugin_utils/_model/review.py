# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The filters about VIPs, nodes and clusters, as the user wrote them. Their documentation is in files beside this one.

For each task with a filter, Ansible loads all filters of a collection, in a process for each host. So only the filters
that need slow modules import them.
"""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError
from jinja2 import Undefined, UndefinedError

from .. import _model
from .._inventory import clusters as _clusters
from .._inventory import files as _inventory
from .._inventory import rivals as _rivals
from .._inventory import role_inputs as _role_inputs
from .._inventory import timers as _engine_inputs
from .._problems import ModelError, RefusalError
from .._settings import Settings
from . import absence as _absence
from . import build, present_vips


def _build(vips: object, inputs: Mapping[str, Any]) -> dict[str, Any]:
    return build(vips, Settings(**{"elector": "", **inputs}))


def vip_model(vips: object, **inputs: Any) -> dict[str, Any]:
    """Check ``cloudvip_vips`` and the PODs, and complete them with the nodes' interfaces."""
    try:
        return _build(vips, inputs)
    except ModelError as error:
        raise RefusalError(str(error)) from error


def vip_review(vips: object, **inputs: Any) -> dict[str, Any]:
    """Return the model and the problems of the input. One of them is empty."""
    try:
        return {"model": _build(vips, inputs), "problems": []}
    except ModelError as error:
        return {"model": {}, "problems": error.problems}


def vip_problems(vips: object, **inputs: Any) -> list[str]:
    """Return the problems for which ``vip_model`` would refuse the input."""
    problems: list[str] = vip_review(vips, **inputs)["problems"]
    return problems


def inventory_problems(
    sources: Sequence[str] | None,
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Mapping[str, Any]],
    root: str = "cloudvip",
) -> list[str]:
    """Return the reasons why an inventory has no usable clusters."""
    return _inventory.problems(sources or [], groups, root) or _clusters.all_problems(hostvars, groups, root)


def silent_nodes(nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the nodes of a cluster that did not answer, and what to do."""
    return _clusters.silent(nodes, hostvars)


def absent_problems(
    nodes: Sequence[str], absent: Sequence[str], groups: Mapping[str, Sequence[str]], root: str = "cloudvip"
) -> list[str]:
    """Return what is wrong with the list of a cluster's absent nodes."""
    return _absence.list_problems(nodes, absent, groups.get(root) or nodes)


def absent_nodes(
    nodes: Sequence[str],
    absent: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    pods: object = (),
    engine: str = "pacemaker",
) -> dict[str, Any]:
    """Return the facts of absent nodes that the others remember, and the reasons not to go on without them."""
    new = [(pod.name, pod.address) for pod in present_vips([], pods, "", nodes) if pod.address.version == 4]
    facts, problems = _absence.recall(nodes, absent, hostvars, new, engine)
    return {"facts": facts, "problems": problems}


def former_nodes(
    present: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], known: Iterable[str] = ()
) -> dict[str, str]:
    """Return the nodes that a cluster with keepalived had, with the address of each."""
    return _absence.former(present, hostvars, known)


def cluster_conflicts(
    nodes: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    groups: Mapping[str, Sequence[str]],
    hosts: Sequence[str],
) -> list[str]:
    """Return the conflicts of the nodes' clusters with the clusters before them in the inventory."""
    return _rivals.conflicts(nodes, hostvars, groups, hosts)


def cluster_differences(
    nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], variables: Iterable[str]
) -> list[str]:
    """Return the settings of a cluster in which its nodes differ."""
    return _clusters.differences(nodes, hostvars, variables)


def role_input_problems(
    context: Any, nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], roles: Iterable[str]
) -> list[str]:
    """Return the inputs of roles that the inventory or the play sets to what the role cannot use."""
    roles = list(roles)
    # Only the context has the variables of a playbook that imports ours.
    given = [*(hostvars[node] for node in nodes), context]
    found = _role_inputs.problems(given, roles, failure=AnsibleError)
    for role, variables in itertools.product(roles, given):
        inputs = {}
        for name in _engine_inputs.names(role):
            # The default of an input may need facts that the run has not gathered yet.
            with contextlib.suppress(AnsibleError, UndefinedError):
                value = variables.get(name)
                inputs[name] = None if isinstance(value, Undefined) else value
        found += _engine_inputs.problems(role, nodes, inputs)
    return list(dict.fromkeys(found))


def virtual_routers(
    vips: object,
    cluster: str,
    vnics: Mapping[str, Mapping[str, Any] | None],
    pods: object = (),
    virtual_router_ids: object = None,
) -> dict[str, Any]:
    """Return the virtual routers of a cluster and the VNICs on which they talk."""
    settings = Settings(
        cluster=cluster, nodes=list(vnics), vnics=vnics, pods=pods, virtual_router_ids=virtual_router_ids
    )
    return _model.virtual_routers(vips, settings)


def virtual_router_conflicts(own: Mapping[str, Any], others: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the virtual routers of a cluster that have the same id as one of another cluster in the same subnet."""
    return _clusters.conflicts(own, others)
