# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The steps of a drill that query a node before and after the fault. Call them as root, with the drill's `plan`."""

from __future__ import annotations

import shlex
from typing import Any

from ...module_utils._pacemaker import cib, cib_groups
from .._base.action import Action
from .._base.problems import RefusalError
from .._engines import systemd
from .._engines.pacemaker.services import PREFIX
from .._operations import link_drill
from .._operations.drill import REFUSED

Result = dict[str, Any]
# Seconds that a node may take to reboot or to restore its link, without the time for its services.
_RECOVERY = 600
_STATES = ("sh", "-c", f"systemctl is-system-running; systemctl show --property=LoadState --value {link_drill.UNIT}")


def examine_drilled_holder(task: Action, *, plan: dict[str, Any]) -> Result:
    """Refuse a link that the holder might not restore. Return the `service_seconds` by which all waits are longer."""
    if "interface" in plan:
        answer = task.command([*shlex.split(plan["command"]), "--check"])
        if problems := link_drill.holder_problems(plan, answer):
            raise RefusalError("\n- ".join([REFUSED, *problems]))
    return {"service_seconds": _service_seconds(task, plan) if plan["services"] else 0}


def _service_seconds(task: Action, plan: dict[str, Any]) -> int:
    """Return how long the engine lets all services take to stop and to start."""
    answer = task.command(["cibadmin", "--query"] if plan["has_cib"] else systemd.command(plan["services"]))
    if answer["rc"]:
        raise RefusalError(f"{REFUSED}\n- the timeouts of the services are unknown: {answer['stderr']}")
    if plan["has_cib"]:
        return cib_groups.restart_seconds(cib.parse(answer["stdout"]), PREFIX)
    timeouts = systemd.timeouts([systemd.parse(answer["stdout"])])
    return sum(sum(timeouts[unit].values()) for unit in plan["services"] if unit in timeouts)


def await_drilled_node(task: Action, *, plan: dict[str, Any], service_seconds: int) -> Result:
    """Wait while the node shuts down, restores its link, or starts or stops a service. A timeout raises no error."""
    # The drill waits here on the former holder, and then on all nodes if there are services, before it reads the
    # cluster's status. A node that never answers is not awaited: drill.yml has already waited for its connection.
    has_answered = False

    def awaited() -> str:
        nonlocal has_answered
        answer = task.try_command(_STATES)
        if "rc" not in answer:
            return "the node reboots" if has_answered else ""
        has_answered = True
        states = answer["stdout"].split()
        if "stopping" in states:
            return "the node shuts down"
        if "loaded" in states:
            return "the link is not restored yet"
        seen = task.module("cloudvip.ha.handover_info", {"has_cib": plan["has_cib"]}) if service_seconds else {}
        return "; ".join(f"the {busy['operation']} of {busy['name']} goes on" for busy in seen.get("busy", ()))

    task.wait(awaited, _RECOVERY + service_seconds, pause=2)
    return {}
