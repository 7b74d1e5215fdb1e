# SPDX-License-Identifier: GPL-3.0-or-later
"""Maintenance with Pacemaker: the node goes into standby and keeps its vote. A node attribute marks the maintenance."""

from typing import Callable

from cloudvip.base import process
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.systemd import systemctl
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import NO_MEMBER, NO_QUORUM, STANDBY, is_active
from cloudvip.engines.pacemaker import crm_mon
from cloudvip.engines.pacemaker.quorum import DEVICE_SUSPENDED, DEVICE_UNIT, force_quorum, quorum
from cloudvip.engines.steering import MoveError
from cloudvip.engines.withdrawal import UNIT_SECONDS, PendingHandover, Withdrawal

_UNIT = "pacemaker.service"
# Timeout of one command.
_SECONDS = 10.0
# Seconds to wait for the node to join its cluster.
_JOINING = 120.0
# Seconds between polls.
_PAUSE = 0.5
# Seconds for which a node that has joined waits for quorum. That is short, because the wait blocks `--force`.
_QUORUM_SECONDS = 15.0


class PacemakerWithdrawal(Withdrawal):
    """Puts the node into standby. The standby and maintenance attributes are permanent, so they survive a reboot."""

    advice = (
        "Pacemaker has it in standby. Before work that can stall the node, run systemctl stop pacemaker corosync: "
        "a cluster with fencing powers a silent member off."
    )

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover = mover
        self._config = config
        self._node = config.node
        device = [DEVICE_UNIT] if config.site.get("quorum_device") and not mover.state.read(DEVICE_SUSPENDED) else []
        self.units = ("corosync.service", *device, _UNIT)

    def is_running(self) -> bool:
        return is_active(_UNIT)

    def is_withdrawn(self) -> bool:
        return not self.is_running() or any(
            o.kind == STANDBY for o in crm_mon.find_obstacles(crm_mon.query(), self._node)
        )

    def quorum_problem(self) -> str:
        """Return why the cluster would lose its quorum without this node; empty if it would keep it.

        Other nodes in maintenance count as switched off, because they may be rebooted at any time.
        """
        status = crm_mon.query()
        votes = quorum(self._config)
        if status.find("summary/cluster_options[@no-quorum-policy='ignore']") is not None:
            return ""
        if votes.survives_loss is False:
            return f"{votes.text} ({votes.remedy})"
        online = {node.get("name", "") for node in status.findall("nodes/node[@online='true']")} - {self._node}
        in_maintenance = sorted(node for node in online if crm_mon.is_in_maintenance(status, node))
        expected = len(status.findall("nodes/node")) + (votes.device is not None)
        if in_maintenance and 2 * (len(online) - len(in_maintenance) + bool(votes.device)) <= expected:
            names = " and ".join(in_maintenance)
            return f"the cluster would lose its quorum if this node and {names} (in maintenance) were off"
        return ""

    def announce(self, is_entering: bool) -> None:
        """Set or clear this node's maintenance attribute.

        The CIB serializes all changes, so if two nodes enter maintenance at once, at least one of them sees the other.
        """
        if self.is_running() and crm_mon.is_in_maintenance(crm_mon.query(), self._node) != is_entering:
            self._set(crm_mon.MAINTENANCE_ATTRIBUTE, is_entering)

    def withdraw(self) -> None:
        """Put the node into standby. If Pacemaker is stopped and so cannot store that, disable its units instead."""
        if not self.is_running():
            systemctl(["disable", *self.units], UNIT_SECONDS)
        elif not self.is_withdrawn():
            self._set("standby", True)

    def remaining(self) -> PendingHandover:
        """Return the first resource that has not finished moving off this node. The user's own resources count too."""
        if not self.is_running():
            return PendingHandover()
        status = crm_mon.query()
        busy = crm_mon.busy_resources(status)
        if busy:
            return PendingHandover(f"{busy[0]} is starting or stopping", True)
        for resource in status.iter("resource"):
            if resource.find(f"node[@name='{self._node}']") is not None:
                return PendingHandover(f"{resource.get('id')} still runs on this node")
        idle = [each.get("id") for each in crm_mon.vip_resources(status) if each.get("role") != "Started"]
        return PendingHandover(f"no other node runs {idle[0]}" if idle else "")

    def is_restored(self) -> bool:
        """Return whether the units run and the maintenance attribute, which outlives a replaced machine, is gone."""
        return super().is_restored() and not crm_mon.is_in_maintenance(crm_mon.query(), self._node)

    def lacks_quorum(self) -> bool:
        return any(obstacle.kind == NO_QUORUM for obstacle in crm_mon.find_obstacles(crm_mon.query(), self._node))

    def resume(self, force: bool = False) -> None:
        """Start Pacemaker, wait until the node has joined the cluster, and then end its standby.

        Before it has joined, a node would change only its own copy of the CIB, which the cluster's copy then replaces.
        """
        super().resume()
        problem = self._wait_while(self._not_joined, _JOINING)
        if problem:
            raise MoveError(f"this node has not joined its cluster within {_JOINING:.0f} s: {problem}")
        if not force and self._wait_while(self.lacks_quorum, _QUORUM_SECONDS):
            raise MoveError("the cluster has no quorum, because too many of the other nodes are down or cut off")
        self.announce(False)
        self._set("standby", False)
        if self.is_withdrawn():
            # The node is also in a transient standby, as set by `crm_standby --lifetime reboot`.
            self._set("standby", False, "reboot")
        # Quorum comes last because it starts the fencing, and a later end of the standby would have to wait for that.
        if force and self.lacks_quorum():
            self._force_quorum()

    def _force_quorum(self) -> None:
        force_quorum(self._config, self._mover.state)
        self._mover.log.warning("maintenance off: the quorum is lowered until the missing nodes return")
        if self._wait_while(self.lacks_quorum, 2 * _SECONDS):
            raise MoveError("corosync still grants no quorum: bring a second node back")

    def _wait_while(self, problem_now: Callable[[], object], seconds: float) -> object:
        """Poll until there is no problem or the time is over, and return the last result."""
        deadline = Deadline(self._mover.clock, seconds)
        while True:
            problem = problem_now()
            if not problem or deadline.remaining() < 0:
                return problem
            self._mover.clock.sleep(_PAUSE)

    def _not_joined(self) -> str:
        member = f"//node_state[@uname='{self._node}'][@join='member']"
        try:
            for obstacle in crm_mon.find_obstacles(crm_mon.query(), self._node):
                if obstacle.kind == NO_MEMBER:
                    return f"{obstacle.text} ({obstacle.remedy})"
            process.run(["cibadmin", "--query", "--xpath", member], timeout=_SECONDS)
        except process.ProcessError as error:
            return str(error)
        return ""

    def _set(self, name: str, is_on: bool, lifetime: str = "forever") -> None:
        change = ["--update", "on"] if is_on else ["--delete"]
        process.run(
            ["crm_attribute", "--node", self._node, "--lifetime", lifetime, "--name", name, *change], timeout=_SECONDS
        )
