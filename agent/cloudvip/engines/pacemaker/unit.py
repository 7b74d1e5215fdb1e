# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCF resource agent ocf:cloudvip:unit, which runs a systemd service on the holder of a VIP group.

Pacemaker has its own `systemd` resource class, but up to version 3.0.0 that polls only every two seconds for the end of
a start or stop, which would delay a takeover.
"""

import re
import time
from typing import Mapping, Sequence, TextIO, Tuple

from cloudvip import VERSION
from cloudvip.base import crash, process
from cloudvip.base.clock import Clock
from cloudvip.base.state import State
from cloudvip.base.systemd import Systemctl, Unit, systemctl, unit_of_resource
from cloudvip.core.service_check import CHECK_PAUSE, HealthState, ServiceHealth
from cloudvip.core.service_watch import ServiceWatch, UnitCondition

OCF_SUCCESS = 0
OCF_ERR_GENERIC = 1
OCF_ERR_ARGS = 2
OCF_ERR_UNIMPLEMENTED = 3
OCF_ERR_INSTALLED = 5
OCF_NOT_RUNNING = 7

# Seconds of the operation's timeout that are reserved for reporting, and the minimum timeout of a health check.
_MARGIN = 2.0
_PAUSE = 0.1
# Seconds for which `systemctl start` may block. After that, polling shows what the start is waiting for.
_BLOCKING_START = 10.0
_ALIVE = (UnitCondition.UP, UnitCondition.CHANGING)
# Pacemaker restarts a resource in place after these codes. It moves the resource at once after OCF_ERR_INSTALLED.
_CODES = {UnitCondition.EXITED: OCF_NOT_RUNNING, UnitCondition.FAILED: OCF_ERR_GENERIC}
_UNIT = re.compile(r"[A-Za-z0-9][A-Za-z0-9:_.@\\-]*\Z")


def main(
    argv: Sequence[str],
    environment: Mapping[str, str],
    output: TextIO,
    errors: TextIO,
    run: Systemctl = systemctl,
) -> int:
    """Run one action of the resource agent, and return its OCF code.

    argv: the program's name and the action. environment: OCF_RESKEY_unit and OCF_RESKEY_CRM_meta_timeout in
    milliseconds. errors: the stream for the `ocf-exit-reason` line, which Pacemaker shows in its status.
    """
    try:
        return _run(argv, environment, output, errors, run)
    except Exception as error:
        errors.write(f"ocf-exit-reason:{crash.report(error)}\n")
        return OCF_ERR_GENERIC


def _run(argv: Sequence[str], environment: Mapping[str, str], output: TextIO, errors: TextIO, run: Systemctl) -> int:
    action = argv[1] if len(argv) == 2 else ""
    if action == "meta-data":
        from cloudvip.engines.pacemaker.metadata import UNIT

        output.write(UNIT.format(version=VERSION))
        return OCF_SUCCESS
    if action not in ("start", "stop", "monitor", "validate-all"):
        errors.write(f"ocf-exit-reason:unknown action {action!r}\n")
        return OCF_ERR_UNIMPLEMENTED
    name, resource = (environment.get(key, "") for key in ("OCF_RESKEY_unit", "OCF_RESOURCE_INSTANCE"))
    if action == "stop" and not name:
        # Pacemaker passes no parameters when it stops a deleted resource that it found running but never started.
        name = unit_of_resource(resource)
        if not name:
            return OCF_SUCCESS
    if not _UNIT.match(name):
        errors.write(f"ocf-exit-reason:parameter unit: {name!r}: expected the name of a systemd service\n")
        return OCF_ERR_ARGS
    try:
        allowed = float(environment["OCF_RESKEY_CRM_meta_timeout"]) / 1000
    except (KeyError, ValueError):
        allowed = 20.0
    unit = Unit(name, max(allowed - _MARGIN, allowed / 2), run)
    once = environment.get("OCF_RESKEY_CRM_meta_interval", "0") in ("", "0")
    watch = ServiceWatch(name, run, State(), Clock())
    try:
        code, reason = _act(action, unit, watch, resource, once)
    except (process.ProcessError, OSError) as error:
        code = OCF_ERR_GENERIC
        reason = str(error)
    if reason and action != "stop":
        watch.record_failure(reason)
    if reason:
        errors.write("ocf-exit-reason:{}\n".format(reason.replace("\n", " ")))
        _count_failure(name)
    return code


def _count_failure(unit: str) -> None:
    """Record the failure of an essential service, so that flapping is reported. Pacemaker paces the moves itself."""
    from cloudvip.core.failures import SERVICE
    from cloudvip.core.mover import Mover
    from cloudvip.core.services import Service, configured_services

    mover = Mover()
    for group in mover.state.claimed_groups():
        if Service(unit, True) in configured_services(mover.config().file, group):
            mover.failures(group).count(SERVICE)


def _act(action: str, unit: Unit, watch: ServiceWatch, resource: str, once: bool) -> Tuple[int, str]:
    """Run an action on the unit, and return the OCF code and the reason. once: a probe, not a recurring monitor."""
    if action == "validate-all":
        return OCF_SUCCESS, ""
    if action == "start":
        problem = _start(unit, watch, resource)
    elif action == "stop":
        problem = _stop(unit, watch)
    elif once:
        return OCF_NOT_RUNNING if unit.settled_state() in ("inactive", "failed") else OCF_SUCCESS, ""
    else:
        return _monitor(unit, watch, resource)
    return (OCF_ERR_GENERIC, problem) if problem else (OCF_SUCCESS, "")


def _start(unit: Unit, watch: ServiceWatch, resource: str) -> str:
    """Start the unit, and wait until it passes its check, as later services may need it. Return the failure, or ""."""
    checker = ServiceHealth(unit.name, unit.started)
    unit.permit(resource)
    checker.reset()
    watch.expect_start()
    problem = unit.run_verb("start", _BLOCKING_START)
    while True:
        # The first attempt's failure does not count while systemd retries.
        condition = watch.poll()
        if condition not in _ALIVE:
            return watch.describe(condition)
        is_late = unit.seconds_left() < 2 * _MARGIN
        if condition is UnitCondition.UP or not problem:
            health = checker.check(max(_PAUSE, unit.seconds_left() - _MARGIN))
            problem = ""
            if health is HealthState.HEALTHY:
                return ""
            if health is HealthState.FAILED or is_late:
                return checker.reason
        elif is_late:
            return f"{unit.name} has not started within its timeout, TimeoutStartSec; see journalctl -u {unit.name}"
        time.sleep(CHECK_PAUSE)


def _stop(unit: Unit, watch: ServiceWatch) -> str:
    unit.forbid()
    watch.forget()
    problem = unit.run_verb("stop")
    state = unit.settled_state()
    if state == "failed":
        unit.reset_failed()
    # systemd also reports a unit that does not exist as inactive, so stopping it succeeds.
    return "" if state in ("inactive", "failed") else problem or f"{unit.name} is {state}"


def _monitor(unit: Unit, watch: ServiceWatch, resource: str) -> Tuple[int, str]:
    condition = watch.settled(unit.seconds_left() / 2)
    if condition not in _ALIVE:
        return _CODES.get(condition, OCF_ERR_INSTALLED), watch.describe(condition)
    # Pacemaker never calls `start` for a service that it found already running.
    unit.permit(resource)
    if condition is UnitCondition.UP:
        checker = ServiceHealth(unit.name, unit.started)
        if checker.check(max(_PAUSE, unit.seconds_left() - _MARGIN)) is HealthState.FAILED:
            return OCF_ERR_GENERIC, checker.reason
        if not checker.reason:
            watch.record_success()
    return OCF_SUCCESS, ""
