# SPDX-License-Identifier: GPL-3.0-or-later
"""The interfaces that a cloud implements for fencing, and the fencing checks of `cloudvip doctor`."""

import abc
from typing import Dict, Iterator, Optional

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.errors import CloudError, ErrorKind, prefixed
from cloudvip.base.findings import PLAYBOOK, Finding, failure, ok, warning
from cloudvip.clouds.power import InstancePower, Power

# Timeout for a status query to the cloud or a fence device.
ANSWER_SECONDS = 30.0


class TieBreaker(abc.ABC):
    """Prevents a fence race: a node of a pair takes its turn before it switches off the other one."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        # The uptime at which this node's turn ends.
        self._end = 0.0

    @abc.abstractmethod
    def acquire(self, deadline: Deadline) -> None:
        """Acquire this node's turn to fence. Raises CloudError if the other node has the turn, or may have it."""

    def expiry_reason(self) -> str:
        """Return a reason if this node's turn has expired, for example during a stall, or else an empty string."""
        return (
            "" if self._clock.uptime() < self._end else "this node was too slow to use its turn to fence the other node"
        )

    @abc.abstractmethod
    def release(self, deadline: Deadline) -> None:
        """Give up the turn, after the other node has been switched off."""


class FenceDriver(abc.ABC):
    """The base class of fencing backends: the instances that this node can switch off. The methods raise CloudError.

    own_instance_id: this node's instance ID; empty if its power state cannot be read from here.
    nodes: the instance ID of each cluster node, by name.
    """

    # How long to try to restart a fenced node before leaving it off. Keep it short: the cluster recovers the node's
    # resources only after the fence agent has exited.
    start_seconds = 10.0

    def __init__(self, power: Power, own_instance_id: str, nodes: Dict[str, str]) -> None:
        self.power = power
        self.own_instance_id = own_instance_id
        self.nodes = nodes

    @abc.abstractmethod
    def tie_breaker(self) -> Optional[TieBreaker]:
        """Return the tie-breaker for a split brain, or None if only one side would fence the other."""

    def instances(self) -> Dict[str, str]:
        """Return the IDs of the instances that can be fenced, by name."""
        return self.nodes

    def prepare(self) -> None:
        """Renew in advance whatever fencing depends on, such as a token. The default is a no-op."""
        return

    def monitor(self, deadline: Deadline) -> None:
        """Check that the power state of every node can be read."""
        for name, instance_id in self.nodes.items():
            with prefixed(name):
                self.power.state(instance_id, deadline)


def examine_fencing(instances: InstancePower, nodes: Dict[str, str], deadline: Deadline) -> Iterator[Finding]:
    """Read each instance's state, test the permissions to stop and start it without doing so, and yield findings."""
    for name, instance_id in nodes.items():
        subject = "fencing of " + name
        try:
            state = instances.require_known(instances.state(instance_id, deadline))
            if state in instances.on.done:
                instances.check_may_stop(instance_id, deadline)
        except CloudError as error:
            text = f"its state is unknown: {error}"
            wait = failure(subject, text, error.remedy or "the cluster would try again", temporary=True)
            yield instances.denial_finding(subject, error) or wait
            continue
        advice = instances.advice(instance_id, state)
        if advice:
            yield warning(subject, f"{instance_id} is {state}, and cannot be fenced while it stays so", advice)
        elif state in instances.off.done:
            yield warning(subject, f"{instance_id} is {state}", f"start it, or if it was replaced, {PLAYBOOK}")
        else:
            yield _start(instances, subject, instance_id, deadline) or ok(subject, f"allowed; {instance_id} is {state}")


def _start(instances: InstancePower, subject: str, instance_id: str, deadline: Deadline) -> Optional[Finding]:
    """Return a warning if this node may not restart the instance after fencing it, or else None."""
    try:
        instances.check_may_start(instance_id, deadline)
    except CloudError as error:
        refusal = instances.denial_finding(subject, error) if error.kind is ErrorKind.PERMISSION else None
        if refusal:
            return warning(subject, f"{instance_id} would stay off after a fencing: {error}", refusal.remedy)
    return None
