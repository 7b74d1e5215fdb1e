# SPDX-License-Identifier: GPL-3.0-or-later
"""How a master that cannot serve a group has keepalived elect another node, and holds the VIPs until then."""

from typing import Dict

from cloudvip.base.config import ConfigError
from cloudvip.base.model import Group, Presence
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.engines.keepalived import adverts
from cloudvip.engines.keepalived.damping import count_failed_claim, count_fault
from cloudvip.engines.peers import peers
from cloudvip.engines.worker import GroupWorker

# A holder that is stopping answers at most this many probes, which come twice a second.
_RELEASE_PROBES = 4
# After so many unanswered probes, so many seconds apart, the other holder is gone: a takeover is shorter.
_SILENT_PROBES, _PROBE_EVERY = 3, 5.0
# Seconds within which a master sends an advert, with every profile.
_LISTEN = 1.1
# keepalived adds the number in this file to the priority of a group's instance; the lowest means FAULT. That lasts
# long enough for another node to become master, and no longer, because this one may be the only one.
WEIGHT = "weight-"
FAULT, NEUTRAL = -254, 0
_FAULT_SECONDS = 2.0
# Until this node is master again if it is the only one, with all profiles but the slowest.
_ALONE_SECONDS = 5.0
# The state file that says until when a handover lasts.
_HANDOVER = "handover"


class VrrpWorker(GroupWorker):
    """Steps down by putting the group's VRRP instance into FAULT."""

    def demote(self, spare: float = 0.0, planned: bool = False) -> None:
        """Release first, and then count an unplanned loss of the group for the flap damping."""
        claim = self._mover.state.claim(self._name) if self.schedule.master and not planned else None
        super().demote(spare, planned)
        if claim:
            count_fault(self._mover, claim)

    def _is_told(self, _old: Group, new: Group) -> bool:
        return has_instance(self._mover.state, new.name)

    def _defer_to_holder(self) -> bool:
        """Stay in FAULT while nodes serve the group that send this one no adverts: it may have been removed.

        It must not advertise either, because adverts from an unknown peer disturb the election of the others.
        """
        self._alone = False
        mover, name = self._mover, self._name
        # A holder that has just given way may answer once more. It would take the group back from a node in FAULT.
        others = mover.taken_by(name) and mover.taken_by(name)
        if not others:
            return False
        mover.state.write(WEIGHT + name, FAULT)
        # A holder that stops is silent soon, and this node is the next one.
        if all(mover.taken_by(name) for _probe in range(_RELEASE_PROBES)):
            mover.log.warning(
                f"vrrp {name}: {others} has the group and sends no adverts to this node, which stays in FAULT: "
                "has it been removed from the cluster?"
            )
            silent = 0
            while silent < _SILENT_PROBES and not self._hears_a_peer():
                mover.clock.sleep(_PROBE_EVERY - _LISTEN)
                silent = 0 if mover.taken_by(name) else silent + 1
        mover.state.write(WEIGHT + name, NEUTRAL)
        return True

    def _hears_a_peer(self) -> bool:
        """Whether the adverts of a master get through by now, as they do once a firewall has been opened."""
        try:
            config = self._mover.config()
            routers = [config.vrrp[self._name]]
            return adverts.listen(routers, _LISTEN).heard.get(routers[0]) in peers(config)
        except (ConfigError, KeyError, OSError):
            return False

    def _step_down(self) -> None:
        """Fail over to another node: the fault may be local to this one, and VRRP does not see it.

        Stay in FAULT while the cloud does not answer: a preferred node would take the group back
        again and again, only to fail. A release that is still to be done does not wait for that.
        """
        state, clock = self._mover.state, self._mover.clock
        state.write(WEIGHT + self._name, FAULT)
        clock.sleep(_FAULT_SECONDS)
        while not state.has_claim(self._name) and self._presences() <= {Presence.UNKNOWN}:
            clock.sleep(_FAULT_SECONDS)
        state.write(WEIGHT + self._name, NEUTRAL)

    def _step_down_for_claim(self) -> None:
        count_failed_claim(self._mover, self._name)
        self._step_down()

    def _step_down_for_service(self) -> None:
        if self._mover.exclusive():
            # The addresses themselves are well, and stay until another node has them.
            handover(self._mover, _ALONE_SECONDS)
        self._step_down()


def last_state(state: State, group: str) -> str:
    """The state that keepalived last reported for a group, such as MASTER. The consumer writes it down."""
    return str((state.read("vrrp-" + group) or {}).get("word", ""))


def has_instance(state: State, group: str) -> bool:
    """Return whether the running keepalived has reported an instance for a group. keepalived.conf may be newer."""
    return last_state(state, group) not in ("", "DELETED")


def has_stepped_down(mover: Mover, group: str) -> bool:
    """Whether this program has put keepalived into FAULT, which it does with a weight below 0."""
    try:
        with open(mover.state.path(WEIGHT + group), encoding="ascii") as stream:
            return stream.read().startswith("-")
    except OSError:
        return False


def handover(mover: Mover, seconds: float) -> None:
    """Have the consumer hold what it holds for so long at least, although no keepalived says so: another engine takes
    over, or keepalived itself when it has looked around. Raises OSError.
    """
    until = mover.clock.uptime() + seconds
    mover.state.write(_HANDOVER, {"until": max(until, held_until(mover))})


def held_until(mover: Mover) -> float:
    """The uptime until which the consumer releases nothing."""
    said: Dict[str, float] = mover.state.read(_HANDOVER) or {}
    return said.get("until", 0.0)
