# SPDX-License-Identifier: GPL-3.0-or-later
"""The systemd services that run on the holder of a VIP group, and their state on this node."""

from typing import Dict, List, NamedTuple, Optional, Sequence

from cloudvip.base.config import Reader
from cloudvip.base.process import ProcessError
from cloudvip.base.state import State
from cloudvip.base.systemd import RUNNING, Systemctl, properties_of_unit, systemctl
from cloudvip.core.disks import Disk
from cloudvip.core.service_check import last_failure
from cloudvip.core.service_watch import is_unproved, is_watched

# Timeout of a systemctl call, in seconds.
_TIMEOUT = 10.0


class Service(NamedTuple):
    """A systemd unit that runs on a group's holder. essential: the group fails over if the unit fails.

    agent: the OCF agent that Pacemaker runs in place of a unit; `unit` is then the service's name.
    """

    unit: str
    essential: bool
    agent: str = ""
    disk: Optional[Disk] = None


def configured_services(file: Reader, group: str) -> List[Service]:
    """Return a group's configured services in start order. Raises ConfigError."""
    if "services" not in file.names() or group not in file.object("services").names():
        return []
    return [
        Service(service.text("unit", bool, "the name of a unit"), service.values().get("essential") is not False)
        for service in file.object("services").objects(group)
    ]


def all_services(file: Reader, group: str) -> List[Service]:
    """Return a group's OCF agents and units in start order. Raises ConfigError."""
    services = configured_services(file, group)
    for index, each in enumerate(file.values().get("ocf_services", {}).get(group, ())):
        disk = Disk(**each["disk"]) if each.get("disk") else None
        services.insert(each.get("position", index), Service(each["name"], each["essential"], each["agent"], disk))
    return services


def agent_names(file: Reader) -> Dict[str, str]:
    """Return the name of each service with an OCF agent, by the name in its resource's ID, which a renaming keeps."""
    services = (each for group in file.values().get("ocf_services", {}).values() for each in group)
    return {each.get("resource", each["name"]): each["name"] for each in services}


def starting_groups(file: Reader, state: State, held: Sequence[str]) -> List[str]:
    """Return those of the `held` groups with an incomplete claim or an unproved essential unit. Raises ConfigError."""
    units = ((group, each.unit) for group in held for each in configured_services(file, group) if each.essential)
    unproved = {group for group, unit in units if is_unproved(state, unit) or not is_watched(state, unit)}
    return sorted(unproved.union(group for group in held if state.has_claim(group) and not state.held(group)))


def service_states(file: Reader, group: str, run: Systemctl = systemctl) -> Dict[str, str]:
    """Return the state of each of a group's units: its ActiveState, or a load error, plus any failing health check."""
    found = {}
    for service in configured_services(file, group):
        try:
            shown = run(["show", "--property=LoadState,ActiveState", service.unit + ".service"], _TIMEOUT)
        except ProcessError as error:
            found[service.unit] = f"unknown: {error}"
            continue
        properties = properties_of_unit(shown)
        loaded = properties.get("LoadState", "")
        found[service.unit] = properties.get("ActiveState", "") if loaded == "loaded" else loaded
        failure = last_failure(State(), service.unit) if found[service.unit] in RUNNING else ""
        if failure:
            found[service.unit] += f", but {failure}"
    return found
