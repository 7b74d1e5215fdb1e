# SPDX-License-Identifier: GPL-3.0-or-later
"""Fencing in AWS: stop and start EC2 instances."""

from typing import Any, Dict, Optional

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind
from cloudvip.base.findings import PLAYBOOK, Finding, failure
from cloudvip.base.state import State
from cloudvip.clouds.aws.client import Ec2Client, parsed, text_in
from cloudvip.clouds.power import InstancePower, PowerGoal
from cloudvip.clouds.timed_tie_breaker import TimedFenceDriver

_STOP = "StopInstances"
# With Force alone, EC2 would still wait for the operating system to shut down.
_HARD_STOP = {"Force": "true", "SkipOsShutdown": "true"}
_OFF = PowerGoal(_STOP, ("stopped", "terminated"), ("stopping", "shutting-down"), graceful=("stopping",))
_ON = PowerGoal("StartInstances", ("running",), ("pending", "stopping"), ("shutting-down", "terminated"))


def denial_finding(subject: str, error: CloudError) -> Finding:
    """Return the finding for a call that the IAM policy denies. It is temporary, because policies propagate slowly."""
    remedy = f"{PLAYBOOK}; if that does not help, a permissions boundary or a service control policy forbids it"
    return failure(subject, str(error), remedy, temporary=True)


class Ec2Instances(InstancePower):
    """Power control of EC2 instances.

    A stale read may report `stopped` for an instance that runs again. So a `stopped` counts as proof only after a
    response to StopInstances has reported it.
    """

    start_advice = "if a volume is encrypted with a KMS key of your own, the nodes need kms:CreateGrant for that key"

    def __init__(self, client: Ec2Client) -> None:
        super().__init__(client.clock, _OFF, _ON, "pending")
        self._client = client
        self._unconfirmed_stop: Optional[str] = None
        # Maps each state to the response field and the call that it was last read from, for error messages.
        self._sources: Dict[str, str] = {}

    def drive_to(self, instance_id: str, goal: PowerGoal, *arguments: Any, **options: Any) -> None:
        """Bring the instance to the goal as Power.drive_to() does, but distrust `stopped` until a stop confirms it."""
        self._unconfirmed_stop = instance_id if goal is self.off else None
        super().drive_to(instance_id, goal, *arguments, **options)

    def state(self, instance_id: str, deadline: Deadline) -> str:
        """Return the instance's state from DescribeInstances, or "said to be stopped" if that may be stale."""
        path = "reservationSet/item/instancesSet/item/instanceState/name"
        state = self._call_for_state("DescribeInstances", {"InstanceId.1": instance_id}, path, deadline)
        return "said to be stopped" if (instance_id, state) == (self._unconfirmed_stop, "stopped") else state

    def act(self, instance_id: str, action: str, deadline: Deadline, abort_reason: AbortReason = str) -> str:
        parameters = {"InstanceId.1": instance_id, **(_HARD_STOP if action == _STOP else {})}
        state = self._call_for_state(action, parameters, "instancesSet/item/currentState/name", deadline, abort_reason)
        if state == "stopped":
            self._unconfirmed_stop = None
        return state

    def unrecognised(self, state: str) -> str:
        is_known = state in (*_OFF.done, *_OFF.under_way, *_ON.done, *_ON.under_way)
        return "" if is_known else self._sources.get(state, "")

    def check_may_stop(self, instance_id: str, deadline: Deadline) -> None:
        self._client.call(_STOP, {"InstanceId.1": instance_id, "DryRun": "true", **_HARD_STOP}, deadline)

    def check_may_start(self, instance_id: str, deadline: Deadline) -> None:
        self._client.call(_ON.action, {"InstanceId.1": instance_id, "DryRun": "true"}, deadline)

    def denial_finding(self, subject: str, error: CloudError) -> Optional[Finding]:
        return denial_finding(subject, error) if error.kind is ErrorKind.PERMISSION else None

    def _call_for_state(
        self, action: str, parameters: Dict[str, str], path: str, deadline: Deadline, abort_reason: AbortReason = str
    ) -> str:
        sent_at = self.clock.uptime()
        response = self._client.call(action, parameters, deadline, abort_reason)
        self.queried_uptime = sent_at
        self.response_time = response.date or self.clock.now()
        state = text_in(parsed(response, action), action, path)
        self._sources[state] = f"{path} in the response to {action}"
        return state


class AwsFenceDriver(TimedFenceDriver):
    """Fences the cluster's nodes through the EC2 API."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        client = Ec2Client(config, state, clock)
        super().__init__(Ec2Instances(client), client.instance_id, client.instances, config.node, state)
