# SPDX-License-Identifier: GPL-3.0-or-later
"""A planned move with keepalived: the group's instance is in FAULT on the holder until another node is master."""

import contextlib
from typing import Callable

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.fitness import FAILED, Fitness
from cloudvip.core.mover import Mover
from cloudvip.core.services import configured_services
from cloudvip.engines.keepalived.adverts import listen
from cloudvip.engines.keepalived.config import advert_seconds
from cloudvip.engines.keepalived.exchange import VrrpHealthExchange
from cloudvip.engines.keepalived.fault import MOVE, set_fault
from cloudvip.engines.keepalived.states import last_state
from cloudvip.engines.peers import peers
from cloudvip.engines.steering import MoveError, MoveProgress, Steering

# Seconds in FAULT while no new master appears. A slower backup still wins, and the move then succeeds, because this
# node next waits for the profile's master-down time. A longer limit would only prolong the gap if there is no backup.
_ELECTION = 4.0
# Maximum seconds for which stand_aside() keeps a backup in FAULT.
_ASIDE = 60.0
# Seconds after which the FAULT of a move ends by itself. It outlasts the election, and stand_aside() renews it.
_LIFETIME = 10.0
_PLAYBOOK = "playbooks/move.yml"


class VrrpSteering(Steering):
    """Moves a group by putting the holder's VRRP instance into FAULT. The constructor raises MoveError on other nodes.

    The holder cannot know beforehand whether a backup exists, because backups send no adverts.
    """

    def __init__(self, mover: Mover, config: Config, group: str, target: str) -> None:
        self._mover = mover
        self._group = group
        self._router = config.vrrp[group]
        self._config = config
        self._peers = peers(config)
        if last_state(mover.state, group) == "MASTER" and mover.state.held(group):
            self.source = config.node
        else:
            self.source = self._master()
            if not self.source or self.source != target:
                where = f"on its holder, {self.source}" if self.source else "on its holder"
                raise MoveError(f"keepalived moves group {group} only {where}: run this there, or run {_PLAYBOOK}")
        if len(self._peers) > 1 and target not in ("", self.source):
            raise MoveError(f"keepalived chooses among the other nodes by itself: leave --to out, or run {_PLAYBOOK}")
        self.target = target
        self._began = 0.0
        self._elected = ""

    def begin(self) -> None:
        """Put the group's VRRP instance into FAULT, so that a backup becomes master."""
        self._began = self._mover.clock.monotonic()
        set_fault(self._mover, self._group, MOVE, _LIFETIME)

    def progress(self) -> MoveProgress:
        """Return the move's progress from the VRRP adverts, which show the new master but not its claim's result."""
        state = self._mover.state
        group = self._group
        master = self._master()
        claim = state.claim(group)
        if not self._elected:
            # Keep the FAULT weight until the claim is gone: without it, the consumer would release without lingering.
            if master and claim is None:
                self._elected = master
                # Leave FAULT, so that this node takes the group back if the new master cannot claim it.
                self.end()
            elif self._mover.clock.monotonic() > self._began + _ELECTION and not master:
                self._elected = self.source
            else:
                return MoveProgress()
        # A peer that steps down sends a last advert, so this node's own state decides.
        is_master = last_state(state, group) == "MASTER"
        is_late = self._elected == self.source
        if not is_master and (master or not is_late):
            return self._services_on(master)
        if is_late:
            failure = "no other node has become master: does keepalived run there, and do its checks pass?"
        else:
            failure = f"{self._elected} has become master and given up; see journalctl -t cloudvip there"
        return MoveProgress(self.source if claim and claim.complete else "", failure)

    def _services_on(self, master: str) -> MoveProgress:
        """Return the progress of the essential services on the new master, which steps down if one of them fails."""
        if not (master and any(each.essential for each in configured_services(self._config.file, self._group))):
            return MoveProgress(master)
        with contextlib.closing(VrrpHealthExchange(self._mover, self._config)) as exchange:
            health = exchange.query().get(master)
        if health is None or self._group not in health.held:
            return MoveProgress()
        if self._group not in health.starting:
            return MoveProgress(master)
        # A master without a usable backup retries for ever. That is no progress.
        return MoveProgress(busy=not health.fitness.get(self._group, Fitness()).has(FAILED))

    def end(self) -> None:
        """Reset the weight, so that the group's VRRP instance leaves FAULT."""
        set_fault(self._mover, self._group, MOVE)

    def _master(self) -> str:
        """Return the name of the peer that advertises as the group's master; empty if no advert arrives."""
        return self._peers.get(listen([self._router], advert_seconds()).accepted.get(self._router, ""), "")


def stand_aside(mover: Mover, config: Config, group: str, ready: Callable[[], None]) -> None:
    """Keep this backup in FAULT until the group's master changes. ready: called once in FAULT. Raises MoveError."""
    router = config.vrrp[group]
    seconds = advert_seconds()
    master = listen([router], seconds).accepted.get(router)
    if master is None:
        raise MoveError(f"this node receives no VRRP adverts from a master of group {group}")
    deadline = Deadline(mover.clock, _ASIDE)
    try:
        set_fault(mover, group, MOVE, _LIFETIME)
        while last_state(mover.state, group) != "FAULT" and deadline.remaining() > _ASIDE - _ELECTION:
            mover.clock.sleep(0.05)
        ready()
        # Leave FAULT as soon as the old master stops advertising, because this node may be needed to take over.
        while deadline.remaining() > 0 and listen([router], seconds + 1.0).accepted.get(router) == master:
            set_fault(mover, group, MOVE, _LIFETIME)
            mover.clock.sleep(0.1)
    finally:
        set_fault(mover, group, MOVE)
