# SPDX-License-Identifier: GPL-3.0-or-later
"""The engines, and which of them decides on this node."""

from typing import Dict, List

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine, EngineStatus, Votes
from cloudvip.engines.external.engine import External
from cloudvip.engines.keepalived.engine import Keepalived
from cloudvip.engines.pacemaker.engine import Pacemaker
from cloudvip.engines.steering import MoveError

# A node that changes its engine has two for a while. The later one in this list decides then.
ENGINES: Dict[str, Engine] = {engine.name: engine for engine in (Pacemaker(), Keepalived(), External())}


def _set_up(config: Config) -> List[Engine]:
    return [engine for engine in ENGINES.values() if engine.is_set_up(config)]


def deciding(config: Config) -> Engine:
    """The engine of this node. Raises MoveError without one."""
    found = _set_up(config)
    if not found:
        raise MoveError("this node has no engine yet; the playbook sets it up")
    return found[-1]


def engine_status(mover: Mover, config: Config) -> EngineStatus:
    """What the engine of this node says."""
    found = _set_up(config)
    if not found:
        return EngineStatus("")
    try:
        return found[-1].engine_status(mover, config)
    except (ProcessError, OSError) as error:
        return EngineStatus(found[-1].name, (), str(error))


def quorum(config: Config) -> Votes:
    """The votes of the cluster, if its engine counts any."""
    return next((votes for votes in (engine.votes(config) for engine in ENGINES.values()) if votes.text), Votes())


def manual_move_warning(group: str, consequence: str) -> str:
    """What the engine that manages a group tells a person who moves it by hand; empty if none does."""
    return next(filter(None, (engine.manual_move_warning(group, consequence) for engine in ENGINES.values())), "")
