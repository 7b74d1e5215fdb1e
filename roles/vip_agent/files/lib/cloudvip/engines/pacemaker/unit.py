# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCF resource agent ocf:cloudvip:unit, which runs a systemd service where a VIP group is.

Pacemaker has a class of its own for units, but up to version 3.0.0 it looks every two seconds whether a start or a stop
has ended, and a takeover would wait for that.
"""

import re
import time
from typing import Mapping, Sequence, TextIO, Tuple

from cloudvip import VERSION
from cloudvip.base import crash, process
from cloudvip.base.systemd import RUNNING, Systemctl, Unit, known_as, systemctl
from cloudvip.core.service_check import CHECK_PAUSE, Health, ServiceHealth

OCF_SUCCESS = 0
OCF_ERR_GENERIC = 1
OCF_ERR_ARGS = 2
OCF_ERR_UNIMPLEMENTED = 3
OCF_NOT_RUNNING = 7

# Seconds that are left for reporting, and the least that a health check gets.
_MARGIN = 2.0
_PAUSE = 0.1
_UNIT = re.compile(r"[A-Za-z0-9][A-Za-z0-9:_.@\\-]*\Z")


def main(
    argv: Sequence[str],
    environment: Mapping[str, str],
    output: TextIO,
    errors: TextIO,
    run: Systemctl = systemctl,
) -> int:
    """Run one action and return its OCF code.

    argv: the program's name and the action. environment: OCF_RESKEY_unit and OCF_RESKEY_CRM_meta_timeout in
    milliseconds. errors: where a reason for a failure goes in the form that the cluster shows to people.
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
        # Pacemaker knows no parameters of a deleted resource that it had found running and not started itself.
        name = known_as(resource)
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
    try:
        once = environment.get("OCF_RESKEY_CRM_meta_interval", "0") in ("", "0")
        code, reason = _act(action, unit, resource, once)
    except (process.ProcessError, OSError) as error:
        code, reason = OCF_ERR_GENERIC, str(error)
    if reason:
        errors.write("ocf-exit-reason:{}\n".format(reason.replace("\n", " ")))
    return code


def _act(action: str, unit: Unit, resource: str, once: bool) -> Tuple[int, str]:
    """Do it, and return the OCF code and the reason. once: a probe, which the cluster does not repeat."""
    watch = ServiceHealth(unit.name, unit.started)
    if action == "start":
        unit.permit(resource)
        watch.forget()
    elif action == "stop":
        unit.forbid()
    problem = unit.do(action) if action in ("start", "stop") else ""
    state = unit.state()
    running = state in RUNNING
    trouble = f"{unit.name} is {state}; see journalctl -u {unit.name}"
    if action == "validate-all":
        return OCF_SUCCESS, ""
    if action == "start":
        problem = _wait_for_check(unit, watch) if running else problem or trouble
        return (OCF_ERR_GENERIC, problem) if problem else (OCF_SUCCESS, "")
    if action == "stop":
        # A unit that systemd does not know is not running either.
        return (OCF_SUCCESS, "") if state in ("inactive", "failed") else (OCF_ERR_GENERIC, problem or trouble)
    if running:
        if not once:
            # The cluster has taken over a service that ran already.
            unit.permit(resource)
            if watch.check(max(_PAUSE, unit.left() - _MARGIN)) is Health.FAILED:
                return OCF_ERR_GENERIC, watch.reason
        return OCF_SUCCESS, ""
    if state == "inactive" or (state == "failed" and once):
        return OCF_NOT_RUNNING, ""
    return OCF_ERR_GENERIC, trouble


def _wait_for_check(unit: Unit, watch: ServiceHealth) -> str:
    """Wait until the check of a service that has just started passes: the next one may need it. Return why not."""
    while True:
        health = watch.check(max(_PAUSE, unit.left() - _MARGIN))
        if health is Health.HEALTHY:
            return ""
        if health is Health.FAILED or unit.left() < 2 * _MARGIN or unit.state() not in RUNNING:
            return watch.reason
        time.sleep(CHECK_PAUSE)
