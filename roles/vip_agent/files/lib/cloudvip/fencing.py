# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fence agent does, whichever the cloud."""

import abc
from typing import Dict, Optional

from cloudvip.clock import Deadline
from cloudvip.config import Config, ConfigError
from cloudvip.errors import CloudError, ErrorKind
from cloudvip.mover import Mover
from cloudvip.power import Instances
from cloudvip.process import ProcessError, run

# Seconds for one action. Less than the timeout in the cluster's configuration, so that the reason is reported.
_POWER_SECONDS = 150.0
ANSWER_SECONDS = 30.0
# The cluster waits for the end of the agent before it starts anything that ran on the node. So a node that cannot be
# started at once stays off.
_START_SECONDS = 10.0
_END_SECONDS = 3.0
_CRM_SECONDS = 5.0
# What Pacemaker takes for true, in any case. pcs writes `on`.
_TRUE = (b"true", b"on", b"yes", b"y", b"1")


class Turn(abc.ABC):
    """What a node of a pair has to take before it may switch off the other one."""

    @abc.abstractmethod
    def take(self, deadline: Deadline) -> None:
        """Raises CloudError if it is the other node's, or if the API does not say."""

    @abc.abstractmethod
    def over(self) -> str:
        """Why the request must not be sent any more, if so. A node may have stood still meanwhile."""

    @abc.abstractmethod
    def end(self, deadline: Deadline) -> None:
        """The other node is off."""


class Fencing(abc.ABC):
    """The instances that this one can switch off. All of it raises CloudError, and making it ConfigError too.

    own: what the cloud calls this instance. nodes: what it calls all of the cluster, by name.
    """

    def __init__(self, mover: Mover, power: Instances, own: str, nodes: Dict[str, str]) -> None:
        self.mover = mover
        self._power = power
        self._own = own
        self._nodes = nodes

    @abc.abstractmethod
    def turn(self) -> Optional[Turn]:
        """None if only one of two nodes that have lost sight of each other would switch off the other one."""

    @abc.abstractmethod
    def regain(self, instance_id: str, state: str) -> None:
        """Take back what a node that is being switched off, and is in this state, has taken from this one.

        VIPs do not wait for the fencing. So when two nodes lose sight of each other, the loser takes them right before
        it goes, and only the next audit would notice.
        """

    def instances(self) -> Dict[str, str]:
        """What the cloud calls the instances that can be fenced, by name."""
        return self._nodes

    def examine(self) -> None:
        """Ask for the state of every node."""
        deadline = self.within(ANSWER_SECONDS)
        for name, instance_id in self._nodes.items():
            try:
                self._power.state(instance_id, deadline)
            except CloudError as error:
                raise CloudError(error.kind, f"{name}: {error}") from error

    def is_off(self, instance_id: str) -> bool:
        """Whether the instance is known to be off. Any state in which it may still run counts as on."""
        return self._power.state(instance_id, self.within(ANSWER_SECONDS)) in self._power.off.done

    def switch_on(self, instance_id: str) -> None:
        """Start an instance, and return when it runs."""
        self._power.reach(instance_id, self._power.on, self.within(_POWER_SECONDS))

    def switch_off(self, instance_id: str, name: str, start: bool) -> None:
        """Switch an instance off, and return when the cloud says that it is.

        name: of the node in the cluster; one in maintenance stays on. start: start it again; if that fails, it is off.
        """
        if _in_maintenance(name):
            raise CloudError(ErrorKind.FATAL, "it is in maintenance, so the cluster is to leave it alone")
        # It would switch off the node that serves, and then serve nothing. A person, who names no node, may do it.
        if name != instance_id and _in_maintenance():
            raise CloudError(ErrorKind.FATAL, "this node is in maintenance, so it switches off no other")
        power, log, deadline = self._power, self.mover.log, self.within(_POWER_SECONDS)
        turn = self.turn()
        log.info(f"fencing {name}: {instance_id} is to be switched off")
        try:
            power.reach(
                instance_id,
                power.off,
                deadline,
                tell=lambda state: self.regain(instance_id, state),
                may_act=lambda: self._overtaken(turn, deadline),
                may_send=turn.over if turn else None,
            )
        except CloudError as error:
            log.warning(f"fencing {name}: not known to be off: {error}")
            raise CloudError(error.kind, f"not known to be off: {error}") from error
        log.info(f"fencing {name}: it is off")
        if start:
            try:
                power.reach(instance_id, power.started, self.within(_START_SECONDS))
            except CloudError as error:
                log.warning(f"fencing {name}: it is off and stays off, start it yourself: {error}")
        if turn:
            turn.end(self.within(_END_SECONDS))

    def _overtaken(self, turn: Optional[Turn], deadline: Deadline) -> str:
        """Why this node must switch off no other one, if so. Raises CloudError if that is not known yet.

        Of two nodes that have lost sight of each other, the one whose request the cloud accepts first stays.
        """
        if turn:
            turn.take(deadline)
        state = self._power.state(self._own, deadline)
        is_leaving = state in self._power.off.done + self._power.off.under_way
        return f"this node is {state} itself, so it switches off no other" if is_leaving else ""

    def within(self, seconds: float) -> Deadline:
        """The end of so much time."""
        return Deadline(self.mover.clock, seconds)


def configured(mover: Mover) -> Optional[Config]:
    """The node's configuration; None on an instance that has none."""
    try:
        return mover.config()
    except ConfigError as error:
        if isinstance(error.__cause__, FileNotFoundError):
            return None
        raise


def connect() -> Fencing:
    """The fencing of this node's cloud. An instance without our cluster is in Oracle Cloud."""
    mover = Mover()
    config = configured(mover)
    if config and config.cloud == "openstack":
        from cloudvip.clouds.openstack.fencing import OpenStackFencing

        return OpenStackFencing(mover)
    from cloudvip.clouds.oci.fencing import OciFencing

    return OciFencing(mover)


def _in_maintenance(name: str = "") -> bool:
    """Whether a node is in maintenance, by default this one. Pacemaker would fence it all the same."""
    node = ["--node", name] if name else []
    # An attribute that lasts until the next reboot overrides a permanent one.
    for lifetime in ("reboot", "forever"):
        query = ["crm_attribute", *node, "--lifetime", lifetime, "--name", "maintenance", "--query", "--quiet"]
        try:
            value = run(query, timeout=_CRM_SECONDS).strip().lower()
        except ProcessError:
            # The attribute is not set, or a person has named an instance and no node.
            continue
        if value:
            return value in _TRUE
    return False
