# SPDX-License-Identifier: GPL-3.0-or-later
"""Fence through management controllers, hypervisors and power switches, with the distribution's fence agents.

The options are stored in a file that only root can read, and passed to the fence agent on stdin. So no password appears
in the cluster's configuration or on a command line.
"""

import os
from typing import Dict, Mapping, NamedTuple, Tuple

from cloudvip.base import crash, process
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config, Reader, read
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind, raise_if_aborted
from cloudvip.base.state import State
from cloudvip.clouds.fence_flags import false_options, is_off_by_default
from cloudvip.clouds.fencing import ANSWER_SECONDS
from cloudvip.clouds.power import Power, PowerGoal
from cloudvip.clouds.timed_tie_breaker import TimedFenceDriver

FILE = "/etc/cloudvip/fence-devices.json"
DIRECTORY = "/usr/sbin"
ON = "on"
OFF = "off"
# A fence agent's exit status for "the machine is off". An invalid option gives the same status.
_IS_OFF = 2


class FenceDevice(NamedTuple):
    """The fence device of one node. `secrets` are the option values to mask in messages."""

    agent: str
    options: Dict[str, str]
    secrets: Tuple[str, ...]


def _call(agent: str, options: Mapping[str, str], deadline: Deadline) -> Tuple[int, str]:
    """Run a fence agent with the options on stdin, and return its exit status and output. Raises CloudError."""
    lines = "".join(f"{name}={value}\n" for name, value in options.items())
    try:
        return process.run_unchecked([agent], lines.encode("utf-8"), max(1.0, deadline.remaining()))
    except process.ProcessError as error:
        raise CloudError(ErrorKind.RETRYABLE, str(error)) from error


class DevicePower(Power):
    """Power control through the nodes' fence devices. The instance ID is the node's name. Raises ConfigError."""

    def __init__(self, clock: Clock, file: str = FILE) -> None:
        super().__init__(clock, PowerGoal(OFF, (OFF,), ()), PowerGoal(ON, (ON,), ()), ON)
        self._metadata: Dict[str, str] = {}
        top = Reader(read(file), file)
        self.devices = {
            node: FenceDevice(
                os.path.join(DIRECTORY, reader.text("agent", bool, "the name of a fence agent")),
                reader.object("options").values(),
                reader.texts("secrets", bool, "a list of texts"),
            )
            for node, reader in ((node, top.object(node)) for node in top.names())
        }
        crash.register_secrets(*(secret for device in self.devices.values() for secret in device.secrets))

    def state(self, instance_id: str, deadline: Deadline) -> str:
        status, output = self._run(instance_id, "status", min(ANSWER_SECONDS, deadline.remaining()))
        if status != 0 and not (status == _IS_OFF and "status: off" in output.lower()):
            raise self._failure(instance_id, status, output)
        self.queried_uptime = self.clock.uptime()
        self.response_time = self.clock.now()
        return OFF if status else ON

    def act(self, instance_id: str, action: str, deadline: Deadline, abort_reason: AbortReason = str) -> str:
        """Switch the node on or off, and return the new state. The fence agent blocks until the switch is done."""
        raise_if_aborted(abort_reason)
        status, output = self._run(instance_id, action, deadline.remaining())
        if status != 0:
            raise self._failure(instance_id, status, output)
        return action

    def _run(self, node: str, action: str, seconds: float) -> Tuple[int, str]:
        if node not in self.devices:
            raise CloudError(ErrorKind.FATAL, f"there is no fence device for {node}")
        device = self.devices[node]
        deadline = Deadline(self.clock, seconds)
        options = dict(device.options, action=action)
        for name in false_options(device.options):
            if device.agent not in self._metadata:
                self._metadata[device.agent] = _call(device.agent, {"action": "metadata"}, deadline)[1]
            if is_off_by_default(name, self._metadata[device.agent]):
                del options[name]
        return _call(device.agent, options, deadline)

    def _failure(self, node: str, status: int, output: str) -> CloudError:
        """Return a CloudError with the output of a failed fence agent, with the secrets masked."""
        device = self.devices[node]
        for secret in device.secrets:
            output = output.replace(secret, "...")
        text = " ".join(output.split())[-500:] or f"it ended with status {status}"
        return CloudError(ErrorKind.RETRYABLE, f"{os.path.basename(device.agent)}: {text}")


class DeviceFenceDriver(TimedFenceDriver):
    """Fences the cluster's nodes through their fence devices.

    `own_instance_id` is empty, because a server often cannot reach its own management controller.
    """

    start_seconds = 30.0
    # A management controller responds slowly, but this is still less than the other node's fencing delay.
    prompt_seconds = 8.0

    def __init__(self, config: Config, state: State, clock: Clock, file: str = FILE) -> None:
        self._devices = DevicePower(clock, file)
        super().__init__(self._devices, "", {node: node for node in self._devices.devices}, config.node, state)

    def monitor(self, deadline: Deadline) -> None:
        """Check only that the fence agents are installed.

        One Pacemaker resource represents all devices, so a single broken device must not fail it.
        """
        del deadline
        for node, device in self._devices.devices.items():
            if node != self._node and not os.access(device.agent, os.X_OK):
                raise CloudError(ErrorKind.FATAL, f"{node}: there is no {device.agent}")
