# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Parse ``systemctl show`` for the units of `cloudvip_services`, validate them, and derive their timeouts."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from ...module_utils import _systemctl

# In seconds: MARGIN is added to a unit's own timeouts, and MAX_TIMEOUT replaces an infinite or longer timeout.
MARGIN = 10
MAX_TIMEOUT = 3600
_SECONDS = {"us": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400, "w": 604800}
_PROGRAM = re.compile(r"\{ path=(.*?) ; ")
# Matches the ExecStart of a wrapper unit, which runs no program and only starts and stops other units.
_NO_PROGRAM = re.compile(r"(/usr)?/bin/true|true")
# The units behind Debian's wrappers, for a node on which systemd has loaded none of them.
_WRAPPED = {"postgresql": "postgresql@VERSION-main", "postfix": "postfix@-", "openvpn": "openvpn@NAME"}

Units = dict[str, dict[str, str]]


def command(units: Iterable[str]) -> list[str]:
    """Return the ``systemctl show`` command whose output `parse` reads."""
    properties = "Names,Id,LoadState,Type,RemainAfterExit,ExecStart,ConsistsOf,TimeoutStartUSec,TimeoutStopUSec"
    return ["systemctl", "show", f"--property={properties}", *(f"{unit}.service" for unit in units)]


def parse(shown: str) -> Units:
    """Return the properties of each unit by each of its names, without ``.service``."""
    units = {}
    for assignments in _systemctl.assignments(shown):
        properties = dict(assignments)
        # systemctl prints one ExecStart line for each command, so collect all of them.
        commands = [value for key, value in assignments if key == "ExecStart"]
        if programs := [found[1] for found in map(_PROGRAM.match, commands) if found]:
            properties["ExecStart"] = "\n".join(programs)
        for name in properties.get("Names", properties.get("Id", "")).split():
            units[name.removesuffix(".service")] = properties
    return units


def seconds(span: str) -> int:
    """Convert a systemd time span such as ``1min 30s`` to seconds. Zero and anything too long give MAX_TIMEOUT."""
    parts = re.findall(r"([0-9]{1,20}(?:\.[0-9]+)?)\s*([a-z]+)", span)
    total = sum(float(number) * _SECONDS.get(unit, 0) for number, unit in parts)
    return min(MAX_TIMEOUT, int(total) if parts and total else MAX_TIMEOUT)


def problems(node: str, wanted: Iterable[str], units: Units) -> list[str]:
    """Return an error for each wanted unit that is missing on the node, is an alias, or keeps no process or state."""
    found = []
    for name in wanted:
        unit = units.get(name, {})
        if unit.get("LoadState") != "loaded":
            state = unit.get("LoadState", "not-found")
            found.append(
                f"cloudvip_services: {node} has no usable unit {name} ({state}): expected it on every node. "
                "Install its package there first"
            )
        elif unit.get("Id", f"{name}.service") != f"{name}.service":
            real = unit["Id"].removesuffix(".service")
            found.append(f"cloudvip_services: on {node}, {name} is another name of {real}: write unit: {real}")
        elif unit.get("Type") == "oneshot" and unit.get("RemainAfterExit") == "no":
            found.append(
                f"cloudvip_services: on {node}, the unit {name} ends as soon as it has started, which the cluster "
                "takes for a failure: expected RemainAfterExit=yes in it. To run a command after each move, use "
                "cloudvip_notify"
            )
        elif unit.get("Type") == "oneshot" and all(map(_NO_PROGRAM.fullmatch, unit.get("ExecStart", "").splitlines())):
            found.append(
                f"cloudvip_services: on {node}, the unit {name} runs no program, and only stands for other units: "
                f"expected the one that does the work{_wrapped(name, unit)}"
            )
    return found


def _wrapped(name: str, unit: Mapping[str, str]) -> str:
    """Return the advice that names the services behind a wrapper unit, which are `PartOf` it."""
    parts = re.findall(r"([^\s\"]+)\.service\b", unit.get("ConsistsOf", ""))
    if parts:
        return "; write " + " or ".join(f"unit: {part}" for part in sorted(parts))
    if name in _WRAPPED:
        return f"; on Debian, write unit: {_WRAPPED[name]}"
    return f"; systemctl list-dependencies {name} shows them"


def unmonitored_warnings(services: Iterable[Mapping[str, object]], units: Units) -> list[str]:
    """Return a warning for each service with Type=oneshot and no check, because nothing would detect its failure."""
    return [
        f"cloudvip_services: {service['name']} follows its VIPs, but systemd cannot watch {service['unit']}: it counts "
        "as running once it has started (Type=oneshot). Give the service a check, so that the cluster notices a failure"
        for service in services
        if "check" not in service and units.get(str(service["unit"]), {}).get("Type") == "oneshot"
    ]


def unlimited_warnings(services: Iterable[Mapping[str, object]], units: Units) -> list[str]:
    """Return a warning for each service whose start may hang for MAX_TIMEOUT."""
    return [
        f"cloudvip_services: the unit {unit} has no start timeout below an hour. If its start hangs, its group waits "
        "that long, and Pacemaker recovers no other group meanwhile. Set TimeoutStartSec in the unit on every node, "
        "above its slowest honest start, and run the playbook"
        for unit in service_units(services)
        if unit in units and seconds(units[unit].get("TimeoutStartUSec", "")) >= MAX_TIMEOUT
    ]


def timeouts(nodes: Iterable[Units]) -> dict[str, dict[str, int]]:
    """Return each unit's start and stop timeouts for the cluster, in seconds: the longest on any node, plus MARGIN."""
    found: dict[str, dict[str, int]] = {}
    for units in nodes:
        for name, unit in units.items():
            known = found.setdefault(name, {"start": 0, "stop": 0})
            for operation, key in (("start", "TimeoutStartUSec"), ("stop", "TimeoutStopUSec")):
                known[operation] = max(known[operation], seconds(unit.get(key, "")) + MARGIN)
    return found


def service_units(services: Iterable[Mapping[str, object]]) -> list[str]:
    """Return the systemd unit names of the model's services, skipping services that use an OCF agent."""
    return [str(service["unit"]) for service in services if service["unit"]]
