# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a holder that cannot serve all of a group gives way to a healthier node, and make that move."""

from typing import Dict, List, Sequence

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.core.mover import GIVING_WAY, MOVING, Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import Exchange, Health
from cloudvip.engines.move import delivered_to, move, steering_to
from cloudvip.engines.steering import MoveError

# Seconds for which another node has to be healthier. That outlasts a reload, and a change that reaches the nodes one
# by one.
_PATIENCE = 10.0
_MOST_PATIENCE = 3600.0


def better(own: Health, others: Dict[str, Health], group: str) -> List[str]:
    """The nodes that would serve all that this one serves of a group, and more. The best one comes first."""
    able = {
        name: health
        for name, health in others.items()
        if health.revision == own.revision and group not in health.ineligible and health.lacks(group) < own.lacks(group)
    }
    return sorted(able, key=lambda name: (len(able[name].lacks(group)), bool(able[name].connections), name))


class GiveWay:
    """The decision for the groups that this node holds."""

    def __init__(self, mover: Mover, config: Config, engine: Engine, exchange: Exchange) -> None:
        self._mover, self._config, self._engine, self._exchange = mover, config, engine, exchange
        # By group: since when another node is healthier, and for how long it has to be.
        self._outdone: Dict[str, float] = {}
        self._patience: Dict[str, float] = {}

    @property
    def is_pending(self) -> bool:
        """Whether a move is being considered, so that step() needs a fresh examination in every round."""
        return bool(self._outdone)

    def step(self, own: Health) -> None:
        """Compare this node's health with that of its peers, and move the groups that are due. Raises OSError."""
        held = set(self._mover.state.claimed_groups())
        sick = held.intersection(own.unserved)
        others, now = self._exchange.ask() if sick else {}, self._mover.clock.monotonic()
        self._outdone = {group: self._outdone.get(group, now) for group in sick if better(own, others, group)}
        self._patience = {group: seconds for group, seconds in self._patience.items() if group not in held - sick}
        for group, since in list(self._outdone.items()):
            if now - since >= self._patience.get(group, _PATIENCE):
                del self._outdone[group]
                self._move(group, better(own, others, group), own.why)

    def _move(self, group: str, nodes: Sequence[str], why: str) -> None:
        mover, config = self._mover, self._config
        try:
            with mover.state.lock(MOVING + group):
                steering = steering_to(self._engine, mover, config, group, nodes)
                # Without the cloud, no node could claim what this one still serves.
                delivered_to(mover, config, group)
                self._patience[group] = min(2 * self._patience.get(group, _PATIENCE), _MOST_PATIENCE)
                mover.state.write(GIVING_WAY + group, {"reason": why})
                move(mover, config, {group: steering}, lambda ended: mover.log.warning("health: " + ended.result))
        except (BusyError, MoveError, ProcessError) as error:
            mover.log.warning(f"health: {group} stays on this node: {error}")
        finally:
            mover.state.remove(GIVING_WAY + group)
