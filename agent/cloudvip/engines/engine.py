# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface that every engine implements for status, doctor, planned moves and maintenance."""

import abc
from typing import Callable, Dict, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.base.findings import Finding
from cloudvip.base.link_loss import LinkLoss
from cloudvip.base.process import ProcessError
from cloudvip.base.systemd import show_values
from cloudvip.clouds.driver import NodeView
from cloudvip.core.maintenance import LEAVE_COMMAND
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthExchange
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.engines.withdrawal import Withdrawal

# Values of Obstacle.kind. STANDBY and MAINTENANCE are states that an administrator has requested.
STANDBY = "standby"
MAINTENANCE = "maintenance"
NO_QUORUM = "no quorum"
NO_MEMBER = "no member"
SETUP = "setup"
# The engine's own tracking of the health checks and of the heartbeat's interface bars this node.
TRACKED = "tracked"
# The owner of an existing Pacemaker cluster has not created the group's resource yet.
NO_RESOURCE = "no resource"
# The kinds of obstacles that do not go away by themselves, so waiting does not help.
PERMANENT_KINDS = (STANDBY, MAINTENANCE, SETUP, NO_RESOURCE)
# The answers of an external elector. SILENT (no response) is also a value of Obstacle.kind.
CHOSEN = "this node"
NOT_CHOSEN = "not this node"
SILENT = "silent"
_SECONDS = 5.0
_WAIT_ONLINE = "NetworkManager-wait-online.service"
NO_SPARE = "if one more node is lost, the VIPs may stop"


class Obstacle(NamedTuple):
    """A reason why this node would not take a group over, and the remedy.

    kind: a category for callers that treat some obstacles specially. groups: the affected VIP groups; empty for all.
    """

    text: str
    remedy: str
    kind: str = ""
    groups: Tuple[str, ...] = ()


class AgentResource(NamedTuple):
    """A service that Pacemaker runs through its own resource agent. node: where it runs; empty if it is stopped."""

    name: str
    agent: str
    node: str
    state: str


class EngineStatus(NamedTuple):
    """The engine's view of this node.

    name: the engine's; empty if none is set up. unknown: why the engine could not be queried.
    master_of: the groups for which this node is elected, with engines that can elect two masters.
    unreachable: the peers that this node cannot reach, which may be down. firewall_remedy: the advice if a peer is up.
    findings: other problems of the engine, which do not prevent a takeover.
    """

    name: str
    obstacles: Tuple[Obstacle, ...] = ()
    unknown: str = ""
    master_of: Tuple[str, ...] = ()
    unreachable: Tuple[str, ...] = ()
    firewall_remedy: str = ""
    agents: Tuple[AgentResource, ...] = ()
    findings: Tuple[Finding, ...] = ()


class QuorumStatus(NamedTuple):
    """The cluster's quorum status.

    text: whether one more node can be lost; empty if unknown. remedy: empty if all is well.
    device: whether the quorum device responds to this node; None without a device.
    """

    text: str = ""
    remedy: str = ""
    device: Optional[bool] = None

    @property
    def survives_loss(self) -> Optional[bool]:
        """True if the cluster would keep its quorum after losing one more node; None if unknown."""
        return not self.text.endswith(NO_SPARE) if self.text else None


class Engine(abc.ABC):
    """Base class of the engines. Its methods return within seconds.

    name: the engine's name in the inventory. has_membership: the engine has standby and quorum.
    chooses_target: a planned move can choose the target node. checks_standbys: it runs the health checks there too.
    unprivileged_commands: for each of our programs that the engine does not run as root, the user and a command that
    has no effect. Health checks are not listed.
    """

    name = ""
    has_membership = chooses_target = checks_standbys = False
    unprivileged_commands: Sequence[Tuple[str, Sequence[str]]] = ()

    @abc.abstractmethod
    def is_set_up(self, config: Config) -> bool:
        """Return whether the playbook has set this engine up on this node."""

    @abc.abstractmethod
    def engine_status(self, mover: Mover, config: Config) -> EngineStatus:
        """Return the engine's status, with any obstacles to a takeover here. Raises ProcessError and OSError."""

    @abc.abstractmethod
    def manual_move_warning(self, group: str, consequence: str) -> str:
        """Return the warning for a manual `cloudvip claim` or `release`; empty unless this engine manages the group.

        consequence: a sentence on how a cluster reacts that has not been informed of the change.
        """

    def steering(self, mover: Mover, config: Config, group: str, target: str) -> Steering:
        """Return the Steering that moves a group to `target` (empty: any node). Raises MoveError and ProcessError."""
        del mover, config, target
        raise MoveError(f"another program decides where group {group} is: have it choose another node")

    def stand_aside(self, mover: Mover, config: Config, group: str, ready: Callable[[], None]) -> None:
        """Keep this node from being elected during a group's next move, for an engine that cannot choose the target.

        ready: called as soon as the node is excluded. Raises MoveError.
        """
        del mover, config, group, ready
        raise MoveError(f"with {self.name}, no node has to stand aside")

    def withdrawal(self, mover: Mover, config: Config) -> Withdrawal:
        """Return the Withdrawal that takes this node out of service for maintenance and back. Raises MoveError."""
        del mover, config
        raise MoveError(
            f"with the engine '{self.name}', another program elects the holder, and could elect a node in maintenance: "
            "exclude this node there (Patroni: switch over, and set the tag nofailover)"
        )

    def votes(self, config: Config) -> QuorumStatus:
        """Return the cluster's quorum status; an empty QuorumStatus for an engine without quorum."""
        del config
        return QuorumStatus()

    def isolation_risks(self, config: Config, loss: LinkLoss) -> Iterator[str]:
        """Yield the reasons why a drill must not cut this node's heartbeat. Raises ProcessError."""
        del config, loss
        return iter(())

    def examine(self, node: NodeView) -> Iterator[Finding]:
        """Yield the engine-specific findings of `cloudvip doctor`. It is called after the VIPs have been located."""
        del node
        return iter(())

    def examine_change(self, node: NodeView, before: Config) -> Iterator[Finding]:
        """Yield the engine-specific findings of `cloudvip trial`. before: the configuration that is still active."""
        del node, before
        return iter(())

    def preempts(self) -> bool:
        """Return whether the engine itself moves groups back to their preferred nodes. Raises OSError."""
        return False

    def exchange(self, mover: Mover, config: Config) -> HealthExchange:
        """Return the transport for the nodes' health messages. The default sends and receives nothing."""
        return HealthExchange(mover, config)

    def withdraw_health(self, mover: Mover, config: Config) -> None:
        """Undo the health service's message and last choices, as it has ended. Raises ProcessError and OSError."""
        del mover, config


def stopped_units(*units: str) -> Dict[str, Obstacle]:
    """Return an obstacle for each of the given systemd units that is not running, by unit. Raises ProcessError."""
    states = zip(units, unit_property("ActiveState", *units))
    stopped = {unit: state for unit, state in states if state not in ("active", "reloading")}
    jobs = _start_jobs() if stopped else {}
    return {unit: _stopped(unit, state, jobs) for unit, state in stopped.items()}


def _start_jobs() -> Dict[str, str]:
    """Return the state of systemd's start jobs by unit, "waiting" or "running". Raises ProcessError."""
    listed = process.run(["systemctl", "list-jobs", "--no-legend", "--full"], timeout=_SECONDS)
    rows = (line.split() for line in listed.decode("utf-8", "replace").splitlines())
    return {row[1]: row[3] for row in rows if len(row) == 4 and row[2] == "start"}


def _stopped(unit: str, state: str, jobs: Dict[str, str]) -> Obstacle:
    if jobs.get(unit) != "waiting":
        return Obstacle(f"{unit} does not run ({state})", f"journalctl -u {unit}; systemctl start {unit}", NO_MEMBER)
    # A start by hand would only join the queued job.
    running = sorted(name for name in jobs if jobs[name] == "running")
    remedy = "it starts by itself; systemctl list-jobs shows the queue"
    if _WAIT_ONLINE in running:
        remedy = "it starts by itself when NetworkManager gives up on an interface without an address: see nmcli device"
    return Obstacle(f"{unit} waits for the start of {', '.join(running) or 'other units'}", remedy, NO_MEMBER)


def disabled_by_hand(unit: str) -> Optional[Obstacle]:
    """Return a standby obstacle if the engine's unit is both stopped and disabled, else None. Raises ProcessError."""
    if unit_property("ActiveState", unit) == ["inactive"] and unit_property("UnitFileState", unit) == ["disabled"]:
        return Obstacle(f"this node is in standby: {unit} is disabled", LEAVE_COMMAND, STANDBY)
    return None


def unit_property(name: str, *units: str) -> List[str]:
    """Return the value of a systemd property for each unit. Raises ProcessError."""
    return show_values(name, units, _SECONDS)


def is_active(unit: str) -> bool:
    """Return whether a systemd unit is active; False if systemctl fails."""
    try:
        process.run(["systemctl", "is-active", "--quiet", unit], timeout=_SECONDS)
    except ProcessError:
        return False
    return True
