# SPDX-License-Identifier: GPL-3.0-or-later
"""Find a target for a planned move that serves what the holder serves, and has its connections."""

import contextlib
from typing import Dict

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import Health
from cloudvip.engines.move import steering_to
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.report.connections import connections
from cloudvip.report.health import health_of

# Seconds. A standby needs some to get the connections of a new holder.
PATIENCE = 20.0
_PAUSE = 0.5


def to_ready_node(
    engine: Engine, mover: Mover, config: Config, group: str, wanted: str, deadline: Deadline
) -> Steering:
    """How to move a group to the node that is wanted, or to any. Raises MoveError and ProcessError.

    A node that does not tell its health is not objected to.
    """
    while True:
        steering = engine.steering(mover, config, group, wanted)
        if steering.source == wanted or not config.watches_health:
            return steering
        told = _ask(engine, mover, config)
        source = told.pop(steering.source, Health("", {}, "", ""))
        objections = {node: _objection(config, group, source, health) for node, health in told.items()}
        ready = sorted(node for node, objection in objections.items() if not objection)
        if not told or (steering.target and not objections.get(steering.target)):
            return steering
        if ready and not wanted:
            with contextlib.suppress(MoveError):
                return steering_to(engine, mover, config, group, ready)
        if deadline.remaining() <= 0:
            reasons = "; ".join(f"{node} {text}" for node, text in objections.items() if text and wanted in ("", node))
            raise MoveError(f"{reasons}. Run cloudvip doctor there, or insist: cloudvip move {group} --force")
        mover.clock.sleep(_PAUSE)


def _ask(engine: Engine, mover: Mover, config: Config) -> Dict[str, Health]:
    shared = connections(mover, config)
    own = health_of(mover, config)._replace(connections=shared["problem"] if shared else "")
    with contextlib.closing(engine.exchange(mover, config)) as exchange:
        return {**exchange.ask(), config.node: own}


def _objection(config: Config, group: str, source: Health, target: Health) -> str:
    if target.lacks(group) - source.lacks(group):
        return f"cannot serve all of {group}: {target.why}"
    if group in target.ineligible:
        return f"would not be elected for {group}"
    if target.connections and group in config.routed:
        return f"would lose the connections: {target.connections}"
    return ""
