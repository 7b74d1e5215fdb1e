# SPDX-License-Identifier: GPL-3.0-or-later
"""The Engine for a Pacemaker cluster that its owner has built. It only reads the cluster."""

from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine, EngineStatus
from cloudvip.engines.pacemaker.engine import PacemakerEngine
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.engines.withdrawal import Withdrawal


class ExistingPacemakerEngine(Engine):
    """The engine `existing_pacemaker`. Resources may have any ID, and nodes other names than in the inventory."""

    name = "existing_pacemaker"
    has_membership = True
    unprivileged_commands = PacemakerEngine.unprivileged_commands

    def is_set_up(self, config: Config) -> bool:
        return config.has_foreign_engine

    def engine_status(self, mover: Mover, config: Config) -> EngineStatus:
        # Lazy import, so that `cloudvip claim` does not load an XML parser.
        from cloudvip.engines.existing_pacemaker.status import engine_status

        del mover
        return engine_status(self.name, config)

    def manual_move_warning(self, group: str, consequence: str) -> str:
        """Return nothing, because PacemakerEngine finds the resource under any ID."""
        del group, consequence
        return ""

    def steering(self, mover: Mover, config: Config, group: str, target: str) -> Steering:
        del mover, config, target
        raise MoveError(f"your Pacemaker cluster decides where group {group} is: use pcs resource move RESOURCE NODE")

    def withdrawal(self, mover: Mover, config: Config) -> Withdrawal:
        del mover, config
        raise MoveError("your Pacemaker cluster decides which nodes serve: use pcs node standby and unstandby")
