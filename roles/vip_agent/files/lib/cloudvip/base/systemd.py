# SPDX-License-Identifier: GPL-3.0-or-later
"""Start, stop and watch the systemd services that follow a VIP group."""

import contextlib
import os
import time
from typing import Callable, Sequence

from cloudvip.base import process

# Seconds between two looks at a unit that is about to change.
_PAUSE = 0.1
# systemd starts a unit only while its file is here: see service.conf.
PERMITS = "/run/cloudvip/units"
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


def is_shutting_down(run: Systemctl = systemctl, seconds: float = 10.0) -> bool:
    """Whether the node is. Raises ProcessError."""
    return run(["show", "--property=SystemState", "--value"], seconds).strip() == b"stopping"


def notify(state: str) -> None:
    """Tell systemd, if it has asked to be told. Raises OSError."""
    # Imported here: the monitor of a service does without it.
    import socket

    address = os.environ.get("NOTIFY_SOCKET", "")
    if address:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as channel:
            channel.sendto(state.encode("ascii"), "\0" + address[1:] if address.startswith("@") else address)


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

    def awaits_adoption(self) -> bool:
        """Whether the playbook lets it run only until it is known where its group is."""
        with contextlib.suppress(OSError), open(os.path.join(PERMITS, self.name), encoding="utf-8") as stream:
            return stream.read() == "until adoption"
        return False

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
        return ["--job-mode=ignore-dependencies"] if verb == "stop" and is_shutting_down(self._run, self.left()) else ()

    def active_state(self) -> str:
        """What systemd calls its state now. Raises ProcessError."""
        shown = self._run(["show", "--property=ActiveState", "--value", self.name], self.left())
        return shown.decode("utf-8", "replace").strip()

    def started(self) -> float:
        """When it last became active, in seconds of the monotonic clock. Raises ProcessError."""
        shown = self._run(["show", "--property=ActiveEnterTimestampMonotonic", "--value", self.name], self.left())
        text = shown.strip() or b"0"
        if not text.isdigit():
            raise process.ProcessError(f"systemctl does not say when {self.name} has started")
        return int(text) / 1e6

    def state(self) -> str:
        """What systemd calls its state, as soon as that lasts. Raises ProcessError."""
        while True:
            state = self.active_state()
            if state not in _CHANGING or self.left() <= _PAUSE:
                return state
            time.sleep(_PAUSE)

    def left(self) -> float:
        """The seconds that are left."""
        return max(_PAUSE, self._end - time.monotonic())
