# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the cluster resources of the services that follow VIP groups."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..._base.problems import RefusalError
from ..._base.values import format_value

# The ID prefix of the services' objects. It cannot collide with a VIP group's ID, which never contains a dot.
PREFIX = "cloudvip."
UNIT_AGENT = "ocf:cloudvip:unit"
# Seconds for which a failure counts at least. A failed service restarts once in place, and then fails over.
_FAILURE_SECONDS = 600
# The timeouts of an OCF agent, unless the service has its own `timeouts`.
_AGENT_SECONDS = {"start": 120, "stop": 120, "monitor": 60}
# Timeouts for a unit whose own are unknown, as in check mode on a new node: systemd's default plus a margin.
_UNIT_SECONDS = {"start": 100, "stop": 100}
# Pacemaker's spellings of false.
_OFF = ("false", "no", "n", "off", "0")
# The values of cluster properties with which two nodes could mount a disk.
_UNSAFE_FOR_DISKS = {
    "no-quorum-policy": ("ignore",),
    "stonith-enabled": _OFF,
    "fencing-enabled": _OFF,
    "startup-fencing": _OFF,
    "enable-startup-probes": _OFF,
}
# The agent's least start period, in which systemd may retry a unit's start.
_START_PERIOD = 60


def plan(
    services: Sequence[Mapping[str, Any]], timeouts: Mapping[str, Mapping[str, int]], is_fencing: bool = False
) -> dict[str, Any]:
    """Return the options of ``pacemaker_cib`` for the services of a model.

    The essential services of a VIP group form a Pacemaker group that is colocated with the VIPs and starts after them,
    so a change of the VIPs restarts no service. The others are single resources, because a failure moves a whole group.

    :param timeouts: unit -> seconds that its start and its stop may take
    :param is_fencing: whether the cluster uses fencing. The services of a VIP group then wait for the fencing, unless
        all of them may run twice. So do its VIPs, because they stop after their services.
    """
    guarded = {service["group"] for service in services if not service.get("may_run_twice")}
    groups: dict[str, list[str]] = {}
    followers: dict[str, str] = {}
    for service in services:
        if service["essential"]:
            groups.setdefault(service["group"], []).append(_id(service))
        else:
            followers[_id(service)] = service["group"]
    followers.update({f"{PREFIX}services.{group}": group for group in groups})
    expiry = {"failure-timeout": failure_timeout(services, timeouts)}
    return {
        "resources": [
            _resource(service, timeouts, expiry | (_requires(service["group"] in guarded) if is_fencing else {}))
            for service in services
        ],
        "groups": [{"id": f"{PREFIX}services.{group}", "members": members} for group, members in groups.items()],
        "colocations": [
            {"id": f"{name}.with", "resource": name, "with_resource": f"cloudvip-{group}"}
            for name, group in followers.items()
        ],
        "orders": [
            *({"id": f"{name}.after", "first": f"cloudvip-{group}", "then": name} for name, group in followers.items()),
            *_orders(services),
        ],
        "purge_prefix": PREFIX,
    }


def failure_timeout(services: Sequence[Mapping[str, Any]], timeouts: Mapping[str, Mapping[str, int]]) -> str:
    """Return a `failure-timeout` that outlasts the slowest recovery, during which the scheduler may not run.

    The nodes' health service clears a failure much earlier, once Pacemaker has acted on it.
    """
    times = [_timeouts(service, timeouts) for service in services]
    recovery = max((each["start"] for each in times), default=0) + sum(each["stop"] for each in times)
    return f"{max(_FAILURE_SECONDS, recovery + 60)}s"


def check_properties(properties: Mapping[str, object], disks: Sequence[str]) -> None:
    """Raise RefusalError if `pacemaker_properties` would let two nodes mount the disk of one of these services."""
    if not disks:
        return
    for name, value in properties.items():
        if str(value).lower() in _UNSAFE_FOR_DISKS.get(name, ()):
            raise RefusalError(
                f"pacemaker_properties has {name}: {format_value(value)}: expected no such property beside the disk "
                f"{disks[0]}, because two nodes could then mount it. Remove the property. Nothing was touched."
            )


def _orders(services: Sequence[Mapping[str, Any]]) -> Iterator[dict[str, str]]:
    """Order each service that is not essential after the essential services and the OCF agents before it."""
    for index, service in enumerate(services):
        earlier = [each for each in services[:index] if each["group"] == service["group"] and not service["essential"]]
        essential = [each for each in earlier if each["essential"]]
        for first in (*essential[-1:], *(each for each in earlier if each["agent"] and not each["essential"])):
            yield {"id": f"{_id(service)}.after.{resource_name(first)}", "first": _id(first), "then": _id(service)}


def resource_name(service: Mapping[str, Any]) -> str:
    """Return the name in a service's resource ID, which is its first name: Pacemaker restarts a renamed resource."""
    return str(service.get("resource", service["name"]))


def _id(service: Mapping[str, Any]) -> str:
    return f"{PREFIX}service.{resource_name(service)}"


def _requires(is_guarded: bool) -> dict[str, str]:
    return {"requires": "fencing" if is_guarded else "quorum"}


def _timeouts(service: Mapping[str, Any], timeouts: Mapping[str, Mapping[str, int]]) -> dict[str, int]:
    unit = service["unit"]
    times = timeouts.get(unit, _UNIT_SECONDS) if unit else {**_AGENT_SECONDS, **service.get("timeouts", {})}
    # A start is complete only when the service's check passes, so add the check's time to the start timeout.
    check = service.get("check")
    checking = check["start_period"] + 2 * check["timeout"] if check else 0
    return {**times, "start": times["start"] + checking + (_START_PERIOD if unit else 0)}


def _resource(
    service: Mapping[str, Any], timeouts: Mapping[str, Mapping[str, int]], meta: Mapping[str, str]
) -> dict[str, Any]:
    unit = service["unit"]
    times = _timeouts(service, timeouts)
    return {
        "id": _id(service),
        "state": "present",
        "agent": UNIT_AGENT if unit else service["agent"],
        "params": {"unit": unit} if unit else dict(service["options"]),
        # Always set `critical`, also to its default, because `pacemaker_cib` keeps meta attributes that it is not
        # given.
        "meta": {"migration-threshold": "2", "critical": str(service["essential"]).lower(), **meta},
        "operations": [
            _operation("start", "0s", times["start"]),
            _operation("stop", "0s", times["stop"]),
            _operation("monitor", "10s" if unit else "20s", 30 if unit else times["monitor"]),
        ],
    }


def _operation(name: str, interval: str, seconds: int) -> dict[str, Any]:
    return {"name": name, "interval": interval, "attributes": {"timeout": f"{seconds}s"}, "params": {}}
