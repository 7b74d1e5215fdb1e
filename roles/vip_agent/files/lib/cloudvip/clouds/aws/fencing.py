# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fence agent does in AWS."""

from typing import Callable, Dict, Optional

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.findings import PLAYBOOK, Finding, failure
from cloudvip.base.state import State
from cloudvip.clouds.aws.client import Client, date_of, parsed, text_in
from cloudvip.clouds.fencing import FenceDriver
from cloudvip.clouds.power import Goal, Instances
from cloudvip.clouds.slots import TimedTieBreaker

_STOP = "StopInstances"
# Force alone would first wait for the operating system.
_AT_ONCE = {"Force": "true", "SkipOsShutdown": "true"}
_OFF = Goal(_STOP, ("stopped", "terminated"), ("stopping", "shutting-down"), gentle=("stopping",))
_ON = Goal("StartInstances", ("running",), ("pending", "stopping"), ("shutting-down", "terminated"))


def refused(subject: str, error: CloudError) -> Finding:
    """What to do about a call that the policy does not permit. A new policy takes a while."""
    remedy = f"{PLAYBOOK}; if that does not help, a permissions boundary or a service control policy forbids it"
    return failure(subject, str(error), remedy, temporary=True)


class Ec2Instances(Instances):
    """A read may say `stopped` of an instance that runs again. So only the answer to a stop proves that it is off."""

    start_advice = "if a volume is encrypted with a KMS key of your own, the nodes need kms:CreateGrant for that key"

    def __init__(self, client: Client) -> None:
        super().__init__(client.clock, _OFF, _ON, "pending")
        self._client = client
        self._unproved: Optional[str] = None
        # The field and the call that each state was last read from.
        self._sources: Dict[str, str] = {}

    def reach(
        self,
        instance_id: str,
        goal: Goal,
        deadline: Deadline,
        tell: Callable[[str], object] = str,
        may_act: Callable[[], str] = str,
        may_send: Optional[Callable[[], str]] = None,
    ) -> None:
        """See Power.reach()."""
        self._unproved = instance_id if goal is self.off else None
        super().reach(instance_id, goal, deadline, tell, may_act, may_send)

    def state(self, instance_id: str, deadline: Deadline) -> str:
        """Describe the instance."""
        path = "reservationSet/item/instancesSet/item/instanceState/name"
        state = self._ask("DescribeInstances", {"InstanceId.1": instance_id}, path, deadline)
        return "said to be stopped" if (instance_id, state) == (self._unproved, "stopped") else state

    def act(
        self, instance_id: str, action: str, deadline: Deadline, may_send: Optional[Callable[[], str]] = None
    ) -> str:
        """Stop or start it."""
        parameters = {"InstanceId.1": instance_id, **(_AT_ONCE if action == _STOP else {})}
        state = self._ask(action, parameters, "instancesSet/item/currentState/name", deadline, may_send)
        if state == "stopped":
            self._unproved = None
        return state

    def unrecognised(self, state: str) -> str:
        """By the values that EC2's API reference lists."""
        is_known = state in (*_OFF.done, *_OFF.under_way, *_ON.done, *_ON.under_way)
        return "" if is_known else self._sources.get(state, "")

    def ask_to_stop(self, instance_id: str, deadline: Deadline) -> None:
        """A dry run."""
        self._client.call(_STOP, {"InstanceId.1": instance_id, "DryRun": "true", **_AT_ONCE}, deadline)

    def ask_to_start(self, instance_id: str, deadline: Deadline) -> None:
        """A dry run."""
        self._client.call(_ON.action, {"InstanceId.1": instance_id, "DryRun": "true"}, deadline)

    def refused(self, subject: str, error: CloudError) -> Optional[Finding]:
        """Only the policy refuses for good."""
        return refused(subject, error) if error.kind is ErrorKind.PERMISSION else None

    def _ask(
        self,
        action: str,
        parameters: Dict[str, str],
        path: str,
        deadline: Deadline,
        may_send: Optional[Callable[[], str]] = None,
    ) -> str:
        asked = self.clock.uptime()
        response = self._client.call(action, parameters, deadline, may_send)
        self.asked, self.answered = asked, date_of(response, self.clock)
        state = text_in(parsed(response, action), action, path)
        self._sources[state] = f"{path} in the response to {action}"
        return state


class AwsFenceDriver(FenceDriver):
    """The instances of the cluster."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        client = Client(config, state, clock)
        super().__init__(Ec2Instances(client), client.instance_id, client.instances)
        self._node = config.node
        self._state = state

    def tie_breaker(self) -> Optional[TimedTieBreaker]:
        """Of more than two nodes, only the majority stops any."""
        is_pair = len(self.nodes) == 2
        return TimedTieBreaker(self.power, self._state, sorted(self.nodes).index(self._node)) if is_pair else None
