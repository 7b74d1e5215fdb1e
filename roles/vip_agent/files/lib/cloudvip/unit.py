# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCF resource agent ocf:cloudvip:unit, which runs a systemd service where a VIP group is.

Pacemaker has a class of its own for units, but up to version 3.0.0 it looks every two seconds whether a start or a stop
has ended, and a takeover would wait for that.
"""

import contextlib
import os
import re
import time
from typing import Callable, Mapping, Sequence, TextIO, Tuple

from cloudvip import VERSION, process
from cloudvip.service_check import Health, Watch

OCF_SUCCESS = 0
OCF_ERR_GENERIC = 1
OCF_ERR_ARGS = 2
OCF_ERR_UNIMPLEMENTED = 3
OCF_NOT_RUNNING = 7

# systemd starts a unit only while its file is here: see service.conf.
PERMITS = "/run/cloudvip/units"
# Seconds that are left for reporting, and between two looks at a unit that is about to change.
_MARGIN = 2.0
_PAUSE = 0.1
# Seconds between two runs of the check of a service that is starting.
CHECK_PAUSE = 0.5
_UNIT = re.compile(r"[A-Za-z0-9][A-Za-z0-9:_.@\\-]*\Z")
# What systemd calls the state of a service that does its work.
RUNNING = ("active", "reloading", "refreshing")
_CHANGING = ("activating", "deactivating", "maintenance")

# Runs systemctl with these arguments for at most so many seconds. Raises ProcessError.
Systemctl = Callable[[Sequence[str], float], bytes]


def known_as(resource: str) -> str:
    """The unit that the cluster runs here as this resource; empty if there is none."""
    with contextlib.suppress(OSError):
        for name in os.listdir(PERMITS):
            with open(os.path.join(PERMITS, name), encoding="utf-8") as stream:
                if stream.read() == resource:
                    return name[: -len(".service")]
    return ""


def systemctl(arguments: Sequence[str], seconds: float) -> bytes:
    """Run systemctl."""
    return process.run(["systemctl", *arguments], timeout=seconds)


class Unit:
    """One service, and the time that there is for it."""

    def __init__(self, name: str, seconds: float, run: Systemctl) -> None:
        self.name = name + ".service"
        self._end = time.monotonic() + seconds
        self._run = run

    def permit(self, resource: str = "") -> None:
        """Let systemd start it, also when it fails or its package is upgraded. Raises OSError.

        resource: what the cluster calls it, for known_as().
        """
        os.makedirs(PERMITS, exist_ok=True)
        with open(os.path.join(PERMITS, self.name), "w", encoding="utf-8") as stream:
            stream.write(resource)

    def forbid(self) -> None:
        """Have systemd not start it any more."""
        with contextlib.suppress(OSError):
            os.unlink(os.path.join(PERMITS, self.name))

    def do(self, verb: str) -> str:
        """Have systemd start or stop it, and return what went wrong."""
        try:
            self._run([verb, *self._mode(verb), self.name], self.left())
        except process.ProcessError as error:
            return str(error)
        return ""

    def _mode(self, verb: str) -> Sequence[str]:
        """While the node shuts down, systemd is to stop the unit after the cluster, which waits for it to stop."""
        if verb != "stop":
            return ()
        state = self._run(["show", "--property=SystemState", "--value"], self.left()).decode("utf-8", "replace")
        return ["--job-mode=ignore-dependencies"] if state.strip() == "stopping" else ()

    def look(self) -> str:
        """What systemd calls its state now. Raises ProcessError."""
        shown = self._run(["show", "--property=ActiveState", "--value", self.name], self.left())
        return shown.decode("utf-8", "replace").strip()

    def started(self) -> float:
        """When it last became active, in seconds of the monotonic clock. Raises ProcessError."""
        shown = self._run(["show", "--property=ActiveEnterTimestampMonotonic", "--value", self.name], self.left())
        return int(shown.strip() or 0) / 1e6

    def state(self) -> str:
        """What systemd calls its state, as soon as that lasts. Raises ProcessError."""
        while True:
            state = self.look()
            if state not in _CHANGING or self.left() <= _PAUSE:
                return state
            time.sleep(_PAUSE)

    def left(self) -> float:
        """The seconds that are left."""
        return max(_PAUSE, self._end - time.monotonic())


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
    action = argv[1] if len(argv) == 2 else ""
    if action == "meta-data":
        from cloudvip.metadata import UNIT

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
    """Do it, and return the OCF code and the reason. once: a look that the cluster does not repeat."""
    watch = Watch(unit.name, unit.started)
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
            if watch.look(max(_PAUSE, unit.left() - _MARGIN)) is Health.FAILED:
                return OCF_ERR_GENERIC, watch.reason
        return OCF_SUCCESS, ""
    if state == "inactive" or (state == "failed" and once):
        return OCF_NOT_RUNNING, ""
    return OCF_ERR_GENERIC, trouble


def _wait_for_check(unit: Unit, watch: Watch) -> str:
    """Wait until the check of a service that has just started passes: the next one may need it. Return why not."""
    while True:
        health = watch.look(max(_PAUSE, unit.left() - _MARGIN))
        if health is Health.WELL:
            return ""
        if health is Health.FAILED or unit.left() < 2 * _MARGIN or unit.state() not in RUNNING:
            return watch.reason
        time.sleep(CHECK_PAUSE)
