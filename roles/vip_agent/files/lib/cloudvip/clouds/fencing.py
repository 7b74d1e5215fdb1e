# SPDX-License-Identifier: GPL-3.0-or-later
"""What fencing asks of a cloud, and how `cloudvip doctor` tries it."""

import abc
from typing import Dict, Iterator, Optional

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.findings import PLAYBOOK, Finding, failure, ok, warning
from cloudvip.clouds.power import Instances, Power

# Seconds for the cloud to answer a question.
ANSWER_SECONDS = 30.0


class TieBreaker(abc.ABC):
    """Prevents a fence race: a node of a pair takes its turn before it switches off the other one."""

    @abc.abstractmethod
    def take(self, deadline: Deadline) -> None:
        """Raises CloudError if it is the other node's, or if the API does not say."""

    @abc.abstractmethod
    def over(self) -> str:
        """Why the request must not be sent any more, if so. A node may have stood still meanwhile."""

    @abc.abstractmethod
    def end(self, deadline: Deadline) -> None:
        """The other node is off."""


class FenceDriver(abc.ABC):
    """The instances that this one can switch off. Its methods raise CloudError.

    own: what the cloud calls this instance; empty if its power cannot be read from here. nodes: what it calls each node
    of the cluster, by name.
    """

    # The cluster waits for the end of the agent before it starts anything that ran on the node. So a node that cannot
    # be started within so many seconds stays off.
    start_seconds = 10.0

    def __init__(self, power: Power, own: str, nodes: Dict[str, str]) -> None:
        self.power = power
        self.own = own
        self.nodes = nodes

    @abc.abstractmethod
    def tie_breaker(self) -> Optional[TieBreaker]:
        """The tie-breaker for a split brain; None if only one side would fence the other."""

    def instances(self) -> Dict[str, str]:
        """What the cloud calls the instances that can be fenced, by name."""
        return self.nodes

    def prepare(self) -> None:
        """Renew ahead of need what a fencing depends on."""
        return

    def monitor(self, deadline: Deadline) -> None:
        """Ask for the state of every node."""
        for name, instance_id in self.nodes.items():
            try:
                self.power.state(instance_id, deadline)
            except CloudError as error:
                raise CloudError(error.kind, f"{name}: {error}") from error


def examine_fencing(instances: Instances, nodes: Dict[str, str], deadline: Deadline) -> Iterator[Finding]:
    """Read the state of each node's instance, and try the permissions to stop and start it. Does neither."""
    for name, instance_id in nodes.items():
        subject = "fencing of " + name
        try:
            state = instances.known(instances.state(instance_id, deadline))
            if state in instances.on.done:
                instances.ask_to_stop(instance_id, deadline)
        except CloudError as error:
            text = f"its state is unknown: {error}"
            wait = failure(subject, text, error.remedy or "the cluster would try again", temporary=True)
            yield instances.refused(subject, error) or wait
            continue
        advice = instances.advice(instance_id, state)
        if advice:
            yield warning(subject, f"{instance_id} is {state}, and cannot be fenced while it stays so", advice)
        elif state in instances.off.done:
            yield warning(subject, f"{instance_id} is {state}", f"start it, or if it was replaced, {PLAYBOOK}")
        else:
            yield _start(instances, subject, instance_id, deadline) or ok(subject, f"allowed; {instance_id} is {state}")


def _start(instances: Instances, subject: str, instance_id: str, deadline: Deadline) -> Optional[Finding]:
    """A warning if this node may not start the instance. The fencing itself would work."""
    try:
        instances.ask_to_start(instance_id, deadline)
    except CloudError as error:
        refusal = instances.refused(subject, error) if error.kind is ErrorKind.PERMISSION else None
        if refusal:
            return warning(subject, f"{instance_id} would stay off after a fencing: {error}", refusal.remedy)
    return None
