# SPDX-License-Identifier: GPL-3.0-or-later
"""What the reports ask of every engine: above all, whether it would have this node take a group over."""

import abc
from typing import Callable, Dict, Iterator, List, NamedTuple, Optional, Tuple

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.base.findings import Finding
from cloudvip.base.process import ProcessError
from cloudvip.clouds.driver import NodeView
from cloudvip.core.maintenance import LEAVE
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import Exchange
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.engines.withdrawal import Withdrawal

# Kinds of obstacles. A person has asked for the first two.
STANDBY, MAINTENANCE, NO_QUORUM, NO_MEMBER, SETUP = "standby", "maintenance", "no quorum", "no member", "setup"
# Those that do not go away by themselves.
LASTING = (STANDBY, MAINTENANCE, SETUP)
# What an elector says. The last is a kind of obstacle too.
CHOSEN, NOT_CHOSEN, SILENT = "this node", "not this node", "silent"
_SECONDS = 5.0
NO_SPARE = "if one more node is lost, all VIPs stop"


class Obstacle(NamedTuple):
    """Why this node would not take over, and what to do about it.

    kind: for programs that treat some obstacles apart. groups: the VIP groups that it concerns; empty for all.
    """

    text: str
    remedy: str
    kind: str = ""
    groups: Tuple[str, ...] = ()


class Agent(NamedTuple):
    """A service that Pacemaker runs with a resource agent. node: where; empty if nowhere."""

    name: str
    agent: str
    node: str
    state: str


class EngineStatus(NamedTuple):
    """name: of the engine, empty if there is none yet. unknown: why nobody can tell.

    master_of: the groups for which the engine has chosen this node, where it may choose two. unheard: the nodes that
    this one does not hear, and which may be down. hearing_remedy: what to do if another node is up and not heard.
    findings: what else is wrong with the engine, although the node would take over.
    """

    name: str
    obstacles: Tuple[Obstacle, ...] = ()
    unknown: str = ""
    master_of: Tuple[str, ...] = ()
    unheard: Tuple[str, ...] = ()
    hearing_remedy: str = ""
    agents: Tuple[Agent, ...] = ()
    findings: Tuple[Finding, ...] = ()


class Votes(NamedTuple):
    """What the votes mean, empty if that is not known, and what to do about it, empty if all is well.

    device: whether the quorum device answers this node; None without one.
    """

    text: str = ""
    remedy: str = ""
    device: Optional[bool] = None

    @property
    def survives_loss(self) -> Optional[bool]:
        """Whether the cluster would keep its quorum without one more node; None if that is not known."""
        return not self.text.endswith(NO_SPARE) if self.text else None


class Engine(abc.ABC):
    """One engine. Its methods ask only what is answered within seconds.

    name: what the inventory calls it. has_membership: it knows of standby and quorum. steers: a move can tell it
    to which node a group is to go.
    """

    name = ""
    has_membership = steers = False

    @abc.abstractmethod
    def is_set_up(self, config: Config) -> bool:
        """Whether the playbook has set this engine up on this node."""

    @abc.abstractmethod
    def engine_status(self, mover: Mover, config: Config) -> EngineStatus:
        """Whether it would have this node take over. Raises ProcessError and OSError if it does not say."""

    @abc.abstractmethod
    def manual_move_warning(self, group: str, consequence: str) -> str:
        """What to tell a person who claims or releases a group by hand; empty unless this engine manages the group.

        consequence: what a cluster does that does not learn of it.
        """

    def steering(self, mover: Mover, config: Config, group: str, target: str) -> Steering:
        """How to move a group to a node, or to any other one. Raises MoveError and ProcessError."""
        del mover, config, target
        raise MoveError(f"another program decides where group {group} is: have it choose another node")

    def stand_aside(self, mover: Mover, config: Config, group: str, ready: Callable[[], None]) -> None:
        """Keep this node from taking a group over during its next move, for an engine that cannot be told where to.

        ready: called as soon as that is so. Raises MoveError.
        """
        del mover, config, group, ready
        raise MoveError(f"with {self.name}, no node has to stand aside")

    def withdrawal(self, mover: Mover, config: Config) -> Withdrawal:
        """How this node leaves service for maintenance, and returns. Raises MoveError."""
        del mover, config
        raise MoveError(
            f"with the engine '{self.name}', another program elects the holder, and could elect a node in maintenance: "
            "exclude this node there (Patroni: switch over, and set the tag nofailover)"
        )

    def votes(self, config: Config) -> Votes:
        """What the loss of one more node would mean; nothing for an engine without quorum."""
        del config
        return Votes()

    def examine(self, node: NodeView) -> Iterator[Finding]:
        """What `cloudvip doctor` examines for this engine only, once it knows who has the VIPs."""
        del node
        return iter(())

    def examine_change(self, node: NodeView, before: Config) -> Iterator[Finding]:
        """What `cloudvip trial` examines for this engine only. before: the configuration in force."""
        del node, before
        return iter(())

    def apply_damping(self, mover: Mover, config: Config) -> None:
        """Keep the engine from acting on the failures that core/damping.py suppresses. Raises OSError.

        The health service calls this in every round.
        """
        del mover, config

    def exchange(self, mover: Mover, config: Config) -> Exchange:
        """How the nodes tell each other of their health; not at all with an engine that could not act on it."""
        return Exchange(mover, config)


def stopped_units(*units: str) -> Dict[str, Obstacle]:
    """An obstacle for each of an engine's units that does not run, by the unit. Raises ProcessError."""
    return {
        unit: Obstacle(f"{unit} does not run ({state})", f"journalctl -u {unit}; systemctl start {unit}", NO_MEMBER)
        for unit, state in zip(units, unit_property("ActiveState", *units))
        if state not in ("active", "reloading")
    }


def disabled_by_hand(unit: str) -> Optional[Obstacle]:
    """The obstacle of a node whose engine a person has stopped and disabled, or None. Raises ProcessError."""
    if unit_property("ActiveState", unit) == ["inactive"] and unit_property("UnitFileState", unit) == ["disabled"]:
        return Obstacle(f"this node is in standby: {unit} is disabled", LEAVE, STANDBY)
    return None


def unit_property(name: str, *units: str) -> List[str]:
    """What systemd says of a property of each unit. Raises ProcessError."""
    shown = process.run(["systemctl", "show", "--property=" + name, "--value", *units], timeout=_SECONDS)
    return shown.decode("ascii", "replace").split()


def is_active(unit: str) -> bool:
    """Whether systemd says that a unit runs."""
    try:
        process.run(["systemctl", "is-active", "--quiet", unit], timeout=_SECONDS)
    except ProcessError:
        return False
    return True
