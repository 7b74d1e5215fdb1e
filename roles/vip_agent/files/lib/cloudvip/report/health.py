# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that lets the engine know which VIPs this node could claim, but not serve.

Such a standby is the last choice. Such a holder moves its group to a node that does better, and keeps it otherwise.
"""

import contextlib
import hashlib
import math
import os
import signal
import sys
from typing import Dict, List, NoReturn, Optional, Sequence

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.netlink import Changes
from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.core.mover import GIVING_WAY, MOVING, Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import Exchange, Health
from cloudvip.engines.move import delivered_to, move, steering_to
from cloudvip.engines.registry import deciding
from cloudvip.engines.steering import MoveError
from cloudvip.report.connections import connections
from cloudvip.report.doctor import SERVING
from cloudvip.report.doctor.node import Node
from cloudvip.report.verdict import Verdict

# Seconds: between two rounds, and between two examinations while the kernel tells of no change.
_ROUND, _LONGEST = 2.0, 30.0
# For so long another node has to do better. That outlasts a reload, and a change that reaches the nodes one by one.
_PATIENCE = 10.0
# It doubles with each move that does not help, up to this.
_MOST_PATIENCE = 3600.0


def health_of(mover: Mover, config: Config) -> Health:
    """Examine this node, except for its connections. Raises ConfigError."""
    node = Node(mover, config, Deadline(mover.clock, math.inf))
    reasons = Verdict([finding for step in SERVING for finding in step(node)]).reasons()
    unserved = {
        name: sorted({vip.interface: vip.address for vip in group.vips if vip.address in node.unserved}.values())
        for name, group in config.groups.items()
    }
    revisions = sorted((name, group.revision) for name, group in config.groups.items())
    return Health(
        hashlib.sha256(repr(revisions).encode("utf-8")).hexdigest()[:12],
        {name: addresses for name, addresses in unserved.items() if addresses},
        reasons[0]["text"][:300] if reasons else "",
        "",
    )


def better(own: Health, others: Dict[str, Health], group: str) -> List[str]:
    """The nodes that would serve all that this one serves of a group, and more. The best one comes first."""
    able = {
        name: health
        for name, health in others.items()
        if health.revision == own.revision and group not in health.ineligible and health.lacks(group) < own.lacks(group)
    }
    return sorted(able, key=lambda name: (len(able[name].lacks(group)), bool(able[name].connections), name))


class Watcher:
    """What one node does while its configuration and its engine stay the same."""

    def __init__(self, mover: Mover, config: Config, engine: Engine, exchange: Exchange) -> None:
        self._mover, self._config, self._engine, self._exchange = mover, config, engine, exchange
        self._health = Health("", {}, "", "")
        self._due = 0.0
        # By group: since when another node does better, and for how long it has to.
        self._outdone: Dict[str, float] = {}
        self._patience: Dict[str, float] = {}

    def step(self, has_changed: bool) -> None:
        """Do one round. has_changed: the kernel has told of a change. Raises ConfigError and OSError."""
        mover, config = self._mover, self._config
        if has_changed or self._outdone or mover.clock.monotonic() >= self._due:
            self._examine()
        held = set(mover.state.claimed_groups())
        sick = held.intersection(self._health.unserved)
        others, now = self._exchange.ask() if sick else {}, mover.clock.monotonic()
        self._outdone = {group: self._outdone.get(group, now) for group in sick if better(self._health, others, group)}
        self._patience = {group: seconds for group, seconds in self._patience.items() if group not in held - sick}
        for group, since in list(self._outdone.items()):
            if now - since >= self._patience.get(group, _PATIENCE):
                del self._outdone[group]
                self._give_way(group, better(self._health, others, group))
        shared = connections(mover, config) or {"problem": "", "running": True}
        behind = [] if shared["running"] else config.routed
        # A holder is never marked: the engine might then move its group to a node whose health is unknown.
        last_choice = {*self._health.unserved, *behind}.difference(mover.state.claimed_groups())
        self._exchange.tell(self._health._replace(connections=shared["problem"]), last_choice, _ROUND)

    def _examine(self) -> None:
        before, self._health = self._health, health_of(self._mover, self._config)
        self._due = self._mover.clock.monotonic() + _LONGEST
        if self._health.unserved and self._health != before:
            self._mover.log.warning(
                f"health: cannot serve all of {', '.join(self._health.unserved)}: {self._health.why}"
            )
        elif before.unserved and not self._health.unserved:
            self._mover.log.info("health: can serve all groups again")

    def _give_way(self, group: str, nodes: Sequence[str]) -> None:
        mover, config = self._mover, self._config
        try:
            with mover.state.lock(MOVING + group):
                steering = steering_to(self._engine, mover, config, group, nodes)
                # Without the cloud, no node could claim what this one still serves.
                delivered_to(mover, config, group)
                self._patience[group] = min(2 * self._patience.get(group, _PATIENCE), _MOST_PATIENCE)
                mover.state.write(GIVING_WAY + group, {"reason": self._health.why})
                move(mover, config, {group: steering}, lambda ended: mover.log.warning("health: " + ended.result))
        except (BusyError, MoveError, ProcessError) as error:
            mover.log.warning(f"health: {group} stays on this node: {error}")
        finally:
            mover.state.remove(GIVING_WAY + group)


def watch(mover: Mover) -> NoReturn:
    """Run the service. Raises ConfigError and OSError; systemd then starts it again."""
    # So that a move that is under way takes back what it has told the engine.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    changes = Changes()
    while True:
        written, config = os.stat(mover.config_file).st_mtime_ns, mover.config()
        engine = _engine(config)
        if engine is None:
            mover.clock.sleep(_ROUND)
            continue
        with contextlib.closing(engine.exchange(mover, config)) as exchange:
            watcher = Watcher(mover, config, engine, exchange)
            while os.stat(mover.config_file).st_mtime_ns == written and _engine(config) is engine:
                watcher.step(changes.wait(0))


def _engine(config: Config) -> Optional[Engine]:
    with contextlib.suppress(MoveError):
        return deciding(config)
    return None
