# SPDX-License-Identifier: GPL-3.0-or-later
"""What the steps of `cloudvip doctor` share."""

from typing import Dict

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.clouds.driver import NodeView
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import EngineStatus


class Node(NodeView):
    """This node with its mover, and with what doctor has learnt so far.

    engine_status: what the engine says. failing: why each health check fails that does.
    """

    def __init__(self, mover: Mover, config: Config, deadline: Deadline) -> None:
        super().__init__(config, mover.config_file, mover.state, deadline)
        self.mover = mover
        self.driver = mover.cloud(config)
        self.engine_status = EngineStatus("")
        self.failing: Dict[str, str] = {}
        # Whether what the cloud has answered lately may stand for a new answer.
        self.uses_cache = False
