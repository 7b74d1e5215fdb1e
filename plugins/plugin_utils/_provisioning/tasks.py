# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The functions that the roles of all clouds call. Each role's `tasks/call_cloud.yml` passes the same arguments."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .._base.action import Action
from .._base.problems import RefusalError
from .._base.types import Model
from .._inventory.clusters import shared_addresses
from .client import CloudClient, node_facts
from .objects import CloudObjects, CloudRequest, Result

# Seconds. During an outage of the cloud, status.yml must not wait for the outage to end.
_EXAMINE_TIMEOUT = 5


def _task_function(method: Callable[[CloudObjects], Result]) -> Callable[..., Result]:
    """Return a function of the same name that builds `CloudObjects` from a task's arguments and calls `method`."""

    def function(
        task: Action,
        *,
        cloud: str,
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

    function.__name__ = method.__name__
    return function


def examine_cloud(
    task: Action,
    *,
    cloud: str,
    model: Model,
    nodes: list[str],
    connection: dict[str, Any],
    settings: dict[str, Any],
    former: Sequence[str] = (),
    earlier: Mapping[str, Any] | None = None,
) -> Result:
    """Return in `examined` the result of `CloudObjects.examine` or why it is `unexamined`, and the `failed_calls`."""
    client = CloudClient(task, {**connection, "timeout": min(int(connection["timeout"]), _EXAMINE_TIMEOUT)})
    request = CloudRequest(cloud, model, node_facts(task, nodes), settings, former)
    try:
        found = CloudObjects(request, client.run, earlier or {}).examine()
    except RefusalError as refusal:
        examined = {"unexamined": str(refusal).partition("\n")[0]}
    else:
        examined = {key: found[key] for key in ("lacks", "public", "security")}
    return {"examined": {**examined, "failed_calls": client.failed_calls}}


def refuse_shared_addresses(task: Action, *, plan: str, objects: str) -> Result:
    """Refuse a VIP that two clusters of the play both have. Call it once for the play.

    :param plan: the variable in which the first node of each cluster has the result of `plan_cloud_objects`
    :param objects: the key of that result that has the VIPs' objects by address
    """
    if problems := shared_addresses(task.variables["ansible_play_hosts_all"], task.hostvars, plan, objects):
        raise RefusalError("\n".join(problems))
    return {}


FUNCTIONS = (
    _task_function(CloudObjects.check_cloud_members),
    _task_function(CloudObjects.plan_cloud_objects),
    _task_function(CloudObjects.create_cloud_objects),
    _task_function(CloudObjects.create_cloud_routes),
    _task_function(CloudObjects.create_cloud_references),
    _task_function(CloudObjects.delete_absent_cloud_objects),
    _task_function(CloudObjects.check_cloud_teardown),
    _task_function(CloudObjects.delete_all_cloud_objects),
    examine_cloud,
    refuse_shared_addresses,
)
