# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filters about VIPs, nodes and clusters, as the user wrote them. Their documentation is in files beside this one.

For each task with a filter, Ansible loads all filters of a collection, in a process for each host. So only the filters
that need slow modules import them.
"""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError, AnsibleFilterError
from jinja2 import Undefined, UndefinedError, pass_context

from ..module_utils import _clusters
from ..module_utils._problems import ModelError


def _build(vips: object, inputs: Mapping[str, Any]) -> dict[str, Any]:
    from ..module_utils._model import build
    from ..module_utils._model.settings import Settings

    return build(vips, Settings(**inputs))


def vip_model(vips: object, **inputs: Any) -> dict[str, Any]:
    """Check ``cloudvip_vips`` and the PODs, and complete them with the nodes' interfaces."""
    try:
        return _build(vips, inputs)
    except ModelError as error:
        raise AnsibleFilterError(str(error)) from error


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


def cluster_of(
    group_names: Sequence[str],
    groups: Mapping[str, Sequence[str]],
    root: str = "cloudvip",
    hostvars: Mapping[str, Mapping[str, Any]] | None = None,
) -> str:
    """Return the name of the cluster that a host belongs to."""
    try:
        return _clusters.cluster_of(group_names, groups, root, hostvars)
    except ModelError as error:
        raise AnsibleFilterError(str(error)) from error


def cluster_hosts(
    groups: Mapping[str, Sequence[str]], root: str = "cloudvip", sources: Sequence[str] | None = None
) -> str:
    """Return the hosts for a first play. Without clusters, it is a host that can report the problem."""
    from ..module_utils import _forks, _inventory

    # Ansible reads the variables of hosts next, and would fail without the name of the file.
    if unreadable := _inventory.unreadable_variables(sources or [], groups):
        raise AnsibleFilterError("; ".join(unreadable))
    # Ansible evaluates `hosts` in its main process, before the first task.
    _forks.prepare()
    return root if groups.get(root) else "localhost"


def inventory_problems(
    sources: Sequence[str] | None,
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Mapping[str, Any]],
    root: str = "cloudvip",
) -> list[str]:
    """Return the reasons why an inventory has no usable clusters."""
    from ..module_utils import _inventory

    return _inventory.problems(sources or [], groups, root) or _clusters.all_problems(hostvars, groups, root)


def silent_nodes(nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the nodes of a cluster that did not answer, and what to do."""
    return _clusters.silent(nodes, hostvars)


def absent_problems(
    nodes: Sequence[str], absent: Sequence[str], groups: Mapping[str, Sequence[str]], root: str = "cloudvip"
) -> list[str]:
    """Return what is wrong with the list of a cluster's absent nodes."""
    from ..module_utils import _absence

    return _absence.list_problems(nodes, absent, groups.get(root) or nodes)


def absent_nodes(
    nodes: Sequence[str],
    absent: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    pods: object = (),
    engine: str = "pacemaker",
) -> dict[str, Any]:
    """Return the facts of absent nodes that the others remember, and the reasons not to go on without them."""
    from ..module_utils import _absence
    from ..module_utils._model import present_vips

    new = [(pod.name, pod.address) for pod in present_vips([], pods, "", nodes) if pod.address.version == 4]
    facts, problems = _absence.recall(nodes, absent, hostvars, new, engine)
    return {"facts": facts, "problems": problems}


def former_nodes(
    present: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], known: Iterable[str] = ()
) -> dict[str, str]:
    """Return the nodes that a cluster with keepalived had, with the address of each."""
    from ..module_utils import _absence

    return _absence.former(present, hostvars, known)


def cluster_conflicts(
    nodes: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    groups: Mapping[str, Sequence[str]],
    hosts: Sequence[str],
) -> list[str]:
    """Return the conflicts of the nodes' clusters with the clusters before them in the inventory."""
    from ..module_utils import _rivals

    return _rivals.conflicts(nodes, hostvars, groups, hosts)


def cluster_differences(
    nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], variables: Iterable[str]
) -> list[str]:
    """Return the settings of a cluster in which its nodes differ."""
    return _clusters.differences(nodes, hostvars, variables)


@pass_context
def role_input_problems(
    context: Any, nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], roles: Iterable[str]
) -> list[str]:
    """Return the inputs of roles that the inventory or the play sets to what the role cannot use."""
    from ..module_utils import _role_inputs
    from ..plugin_utils import _engine_inputs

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
    from ..module_utils import _model
    from ..module_utils._model.settings import Settings

    settings = Settings(
        cluster=cluster, nodes=list(vnics), vnics=vnics, pods=pods, virtual_router_ids=virtual_router_ids
    )
    return _model.virtual_routers(vips, settings)


def virtual_router_conflicts(own: Mapping[str, Any], others: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the virtual routers of a cluster that have the same id as one of another cluster in the same subnet."""
    return _clusters.conflicts(own, others)


class FilterModule:
    """The class that Ansible looks for in a filter file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters of this file by name."""
        return {
            "vip_model": vip_model,
            "vip_problems": vip_problems,
            "vip_review": vip_review,
            "cluster_of": cluster_of,
            "cluster_hosts": cluster_hosts,
            "inventory_problems": inventory_problems,
            "silent_nodes": silent_nodes,
            "absent_problems": absent_problems,
            "absent_nodes": absent_nodes,
            "former_nodes": former_nodes,
            "cluster_conflicts": cluster_conflicts,
            "cluster_differences": cluster_differences,
            "role_input_problems": role_input_problems,
            "virtual_routers": virtual_routers,
            "virtual_router_conflicts": virtual_router_conflicts,
        }
