# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The steps that the actions of all clouds have."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .._base.action import Action, Steps
from .._base.problems import RefusalError
from .._base.types import Model
from .._inventory.clusters import shared_addresses
from .client import CloudClient, node_facts
from .objects import CloudObjects, CloudRequest, Result

# Seconds. During an outage of the cloud, status.yml must not wait for the outage to end.
_EXAMINE_TIMEOUT = 5


def cloud_steps(cloud: str) -> Steps:
    """Return the steps that plan, create, examine and delete the objects of a cluster in this cloud."""
    methods = {
        "check_members": CloudObjects.check_cloud_members,
        "plan": CloudObjects.plan_cloud_objects,
        "create": CloudObjects.create_cloud_objects,
        "create_routes": CloudObjects.create_cloud_routes,
        "create_references": CloudObjects.create_cloud_references,
        "delete_absent": CloudObjects.delete_absent_cloud_objects,
        "check_teardown": CloudObjects.check_cloud_teardown,
        "delete_all": CloudObjects.delete_all_cloud_objects,
    }
    return {**{step: _step(cloud, method) for step, method in methods.items()}, "examine": _examination(cloud)}


def _step(cloud: str, method: Callable[[CloudObjects], Result]) -> Callable[..., Result]:
    """Return a function that builds `CloudObjects` from a task's arguments and calls `method`."""

    def function(
        task: Action,
        *,
        model: Model,
        nodes: list[str],
        connection: dict[str, Any],
        settings: dict[str, Any],
        former: Sequence[str] = (),
        earlier: Mapping[str, Any] | None = None,
    ) -> Result:
        request = CloudRequest(cloud, model, node_facts(task, nodes), settings, former)
        assume_drift = bool(task.variable("__cloudvip_assume_drift"))
        return method(CloudObjects(request, CloudClient(task, connection).run, earlier or {}, assume_drift))

    function.__doc__ = method.__doc__
    return function


def _examination(cloud: str) -> Callable[..., Result]:
    def examine(
        task: Action,
        *,
        model: Model,
        nodes: list[str],
        connection: dict[str, Any],
        settings: dict[str, Any],
        former: Sequence[str] = (),
    ) -> Result:
        """Return in `examined` what the cloud lacks, its security rules, and the calls that have failed."""
        client = CloudClient(task, {**connection, "timeout": min(int(connection["timeout"]), _EXAMINE_TIMEOUT)})
        request = CloudRequest(cloud, model, node_facts(task, nodes), settings, former)
        try:
            found = CloudObjects(request, client.run).examine()
        except RefusalError as refusal:
            examined = {"unexamined": str(refusal).partition("\n")[0]}
        else:
            examined = {key: found[key] for key in ("lacks", "public", "security")}
        return {"examined": {**examined, "failed_calls": client.failed_calls}}

    return examine


def refuse_shared_addresses(task: Action, *, plan: str, objects: str) -> Result:
    """Refuse a VIP that two clusters of the play both have. Call it once for the play.

    :param plan: the variable in which the first node of each cluster has the result of the step `plan`
    :param objects: the key of that result that has the VIPs' objects by address
    """
    if problems := shared_addresses(task.variables["ansible_play_hosts_all"], task.hostvars, plan, objects):
        raise RefusalError("\n".join(problems))
    return {}
