# SPDX-License-Identifier: GPL-3.0-or-later
"""The services that follow a VIP group, and their state on this node."""

from typing import Dict, List, NamedTuple

from cloudvip.base.config import Reader
from cloudvip.base.process import ProcessError
from cloudvip.base.state import State
from cloudvip.base.systemd import RUNNING, Systemctl, systemctl
from cloudvip.core.service_check import last_failure

# Seconds for systemctl to answer.
_ANSWER = 10.0


class Service(NamedTuple):
    """A unit that follows a group. essential: the group moves if it fails."""

    unit: str
    essential: bool


def configured(file: Reader, group: str) -> List[Service]:
    """The services of a group in their order. Raises ConfigError."""
    if "services" not in file.names():
        return []
    found = file.object("services")
    if group not in found.names():
        return []
    return [
        Service(service.text("unit", bool, "the name of a unit"), service.values().get("essential") is not False)
        for service in found.objects(group)
    ]


def states(file: Reader, group: str, run: Systemctl = systemctl) -> Dict[str, str]:
    """What systemd says of each unit of a group: `active`, `inactive` and so on, or why it is of no use."""
    found = {}
    for service in configured(file, group):
        try:
            shown = run(["show", "--property=LoadState,ActiveState", service.unit + ".service"], _ANSWER)
        except ProcessError as error:
            found[service.unit] = f"unknown: {error}"
            continue
        properties = dict(line.split("=", 1) for line in shown.decode("utf-8", "replace").splitlines() if "=" in line)
        loaded = properties.get("LoadState", "")
        found[service.unit] = properties.get("ActiveState", "") if loaded == "loaded" else loaded
        failure = last_failure(State(), service.unit) if found[service.unit] in RUNNING else ""
        if failure:
            found[service.unit] += f", but {failure}"
    return found
