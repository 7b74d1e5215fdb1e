# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry of engines, and the lookup of the engine that is active on this node."""

from typing import Dict

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine, EngineStatus, QuorumStatus
from cloudvip.engines.existing_pacemaker.engine import ExistingPacemakerEngine
from cloudvip.engines.external.engine import ExternalEngine
from cloudvip.engines.keepalived.engine import KeepalivedEngine
from cloudvip.engines.pacemaker.engine import PacemakerEngine
from cloudvip.engines.steering import MoveError

# While a node changes its engine, two engines are set up. The later one in this list is then the active one.
ENGINES: Dict[str, Engine] = {
    engine.name: engine
    for engine in (PacemakerEngine(), KeepalivedEngine(), ExternalEngine(), ExistingPacemakerEngine())
}


def active_engine(config: Config) -> Engine:
    """Return the engine that is active on this node. Raises MoveError if none is set up."""
    found = [engine for engine in ENGINES.values() if engine.is_set_up(config)]
    if not found:
        raise MoveError("this node has no engine (such as Pacemaker or keepalived) yet; run site.yml, which sets it up")
    return found[-1]


def engine_status(mover: Mover, config: Config) -> EngineStatus:
    """Return the status of this node's active engine. A failed query is reported in the field `unknown`."""
    try:
        engine = active_engine(config)
    except MoveError:
        return EngineStatus("")
    try:
        return engine.engine_status(mover, config)
    except (ProcessError, OSError) as error:
        return EngineStatus(engine.name, (), str(error))


def quorum(config: Config) -> QuorumStatus:
    """Return the cluster's quorum status; an empty QuorumStatus if the engine has no quorum."""
    return next(
        (votes for votes in (engine.votes(config) for engine in ENGINES.values()) if votes.text), QuorumStatus()
    )


def manual_move_warning(group: str, consequence: str) -> str:
    """Return the managing engine's warning for a manual claim or release of a group; empty if no engine manages it."""
    return next(filter(None, (engine.manual_move_warning(group, consequence) for engine in ENGINES.values())), "")
