# SPDX-License-Identifier: GPL-3.0-or-later
"""Start, stop and watch the systemd services that follow a VIP group."""

import contextlib
import os
import re
import time
from typing import Callable, Dict, List, NamedTuple, Sequence, Tuple

from cloudvip.base import process

# Seconds between polls of a unit that is changing its state.
_PAUSE = 0.1
# systemd starts a managed unit only while it has a permit file in this directory: see service.conf.
PERMITS = "/run/cloudvip/units"
# The directories in which systemd looks for programs.
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# The ActiveState values of a running service.
RUNNING = ("active", "reloading", "refreshing")
_CHANGING = ("activating", "deactivating", "maintenance")
_SECONDS = {"s": 1, "min": 60, "h": 3600}
# Runs systemctl, given its arguments and a timeout in seconds, and returns its stdout. Raises ProcessError.
Systemctl = Callable[[Sequence[str], float], bytes]


def unit_of_resource(resource: str) -> str:
    """Return the name of the unit whose permit file names this cluster resource, or an empty string."""
    with contextlib.suppress(OSError):
        for name in os.listdir(PERMITS):
            with open(os.path.join(PERMITS, name), encoding="utf-8") as stream:
                if stream.read() == resource:
                    return name[: -len(".service")]
    return ""


def unit_of_process(pid: str) -> str:
    """Return the name of the service to which a process belongs, or an empty string."""
    with contextlib.suppress(OSError), open(f"/proc/{pid}/cgroup", encoding="utf-8") as stream:
        for line in stream:
            _hierarchy, controller, path = line.strip().split(":", 2)
            services = [part for part in path.split("/") if part.endswith(".service")]
            if services and controller in ("", "name=systemd"):
                return services[-1][: -len(".service")]
    return ""


def systemctl(arguments: Sequence[str], seconds: float) -> bytes:
    return process.run(["systemctl", *arguments], timeout=seconds)


def show_values(names: str, units: Sequence[str], seconds: float, run: Systemctl = systemctl) -> List[str]:
    """Return the words in the values of the units' properties, without the properties' names. Raises ProcessError.

    names: the properties, separated by commas. Without a unit, they are those of systemd itself.
    """
    return run(["show", "--property=" + names, "--value", *units], seconds).decode("ascii", "replace").split()


def parse_properties(shown: str) -> List[Tuple[str, str]]:
    """Parse the output of `systemctl show` for one unit into names and values. A name such as ExecStart may repeat."""
    return re.findall(r"(?m)^(\w+)=(.*)", shown)


def properties_of_units(shown: bytes) -> List[Dict[str, str]]:
    """Parse the output of `systemctl show` into the properties of each unit. Empty output gives one empty entry."""
    return [dict(parse_properties(block)) for block in os.fsdecode(shown).split("\n\n")]


def properties_of_unit(shown: bytes) -> Dict[str, str]:
    """Parse the output of `systemctl show` for one unit."""
    return dict(parse_properties(os.fsdecode(shown)))


def is_shutting_down() -> bool:
    """Return whether the node is shutting down. Raises ProcessError."""
    return show_values("SystemState", (), 10.0) == ["stopping"]


def notify(state: str) -> None:
    """Send an sd_notify message to systemd, if NOTIFY_SOCKET is set. Raises OSError."""
    # Imported lazily: the monitor operation of a service does not need it.
    import socket

    address = os.environ.get("NOTIFY_SOCKET", "")
    if address:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as channel:
            channel.sendto(state.encode("ascii"), "\0" + address[1:] if address.startswith("@") else address)


class UnitStatus(NamedTuple):
    """A unit's ActiveState, and its automatic restarts. The times are in seconds of the monotonic clock.

    awaits_restart: the unit has exited, and systemd waits for its `RestartSec`. `restarts` does not count that yet.
    is_queued: the unit's start waits for another unit. start_timeout: its `TimeoutStartSec`; 0 if it has none.
    """

    state: str
    is_changing: bool
    awaits_restart: bool
    restarts: int
    active_since: float
    changed_at: float
    is_queued: bool
    start_timeout: int


class Unit:
    """A systemd service. All calls on this object share one time budget of `seconds`."""

    def __init__(self, name: str, seconds: float, run: Systemctl) -> None:
        self.name = name + ".service"
        self._end = time.monotonic() + seconds
        self._run = run

    def permit(self, resource: str = "") -> None:
        """Create the permit file that lets systemd start or restart the unit. Raises OSError.

        resource: the cluster's name for the unit, which unit_of_resource() looks up.
        """
        os.makedirs(PERMITS, exist_ok=True)
        with open(os.path.join(PERMITS, self.name), "wb", buffering=0) as stream, contextlib.suppress(OSError):
            # The empty file is the permit, and needs no free space.
            stream.write(resource.encode("utf-8"))

    def awaits_adoption(self) -> bool:
        """Return whether the unit has the playbook's provisional permit, valid until its group's holder is known."""
        with contextlib.suppress(OSError), open(os.path.join(PERMITS, self.name), encoding="utf-8") as stream:
            return stream.read() == "until adoption"
        return False

    def forbid(self) -> None:
        """Delete the unit's permit file, so that systemd no longer starts it."""
        with contextlib.suppress(OSError):
            os.unlink(os.path.join(PERMITS, self.name))

    def run_verb(self, verb: str, seconds: float = float("inf")) -> str:
        """Run `systemctl VERB` on the unit for up to `seconds`. Return the error message, or "" on success."""
        try:
            if verb == "stop" and self._is_caller_stopping():
                # systemd orders the unit's stop after the engine's, but the engine waits for the unit. The first call
                # also stops the unit's dependents. The second call lifts the order.
                self._run([verb, "--no-block", self.name], self.seconds_left())
                self._run([verb, "--job-mode=ignore-dependencies", self.name], self.seconds_left())
            else:
                self._run([verb, self.name], min(seconds, self.seconds_left()))
        except process.ProcessError as error:
            return str(error)
        return ""

    def reset_failed(self) -> None:
        """Clear the state `failed`, the start limit and the count of restarts."""
        self.run_verb("reset-failed")

    def _is_caller_stopping(self) -> bool:
        """Return whether systemd is stopping the service to which this process belongs, or is about to."""
        jobs = self._run(["list-jobs", "--no-legend", unit_of_process("self") + ".service"], self.seconds_left())
        return not {b"stop", b"restart"}.isdisjoint(jobs.split())

    def active_state(self) -> str:
        """Return the unit's current ActiveState. Raises ProcessError."""
        return self._value("ActiveState")

    def _value(self, name: str) -> str:
        return " ".join(show_values(name, [self.name], self.seconds_left(), self._run))

    def status(self) -> UnitStatus:
        """Query systemd once. Raises ProcessError."""
        numbers = ("NRestarts", "ActiveEnterTimestampMonotonic", "StateChangeTimestampMonotonic")
        names = ",".join(("ActiveState", "SubState", "Job", "TimeoutStartUSec", *numbers))
        values = properties_of_unit(self._run(["show", "--property=" + names, self.name], self.seconds_left()))
        if "ActiveState" not in values:
            raise process.ProcessError(f"systemctl does not show the state of {self.name}")
        restarts, active_since, changed_at = (int(values.get(name) or 0) for name in numbers)
        state = values["ActiveState"]
        # Between the stop and the start of a restart, only the queued job shows that the unit is not down.
        has_job = values.get("Job", "") not in ("", "0")
        has_exited = values.get("SubState", "").startswith("auto-restart")
        timeout = re.findall(r"([0-9.]+)(s|min|h)\b", values.get("TimeoutStartUSec", ""))
        return UnitStatus(
            state,
            is_changing=state in _CHANGING or has_job,
            awaits_restart=has_exited and not has_job,
            restarts=restarts,
            active_since=active_since / 1e6,
            changed_at=changed_at / 1e6,
            is_queued=has_job and (has_exited or state in ("inactive", "failed")),
            start_timeout=int(sum(float(number) * _SECONDS[unit] for number, unit in timeout)),
        )

    def started(self) -> float:
        """Return when the unit last became active, in seconds of the monotonic clock. Raises ProcessError."""
        text = self._value("ActiveEnterTimestampMonotonic") or "0"
        if not text.isdigit():
            raise process.ProcessError(f"systemctl does not say when {self.name} has started")
        return int(text) / 1e6

    def settled_state(self) -> str:
        """Wait until the unit has settled or the time is up, and return its ActiveState. Raises ProcessError."""
        while True:
            state = self.active_state()
            if state not in _CHANGING or self.seconds_left() <= _PAUSE:
                return state
            time.sleep(_PAUSE)

    def seconds_left(self) -> float:
        """Return the seconds left of the unit's time budget, but at least one poll interval."""
        return max(_PAUSE, self._end - time.monotonic())
