# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver of OpenStack. Only the playbook calls the cloud for a VIP, so a node acts as in a plain network."""

import os
from typing import TYPE_CHECKING, Any, Dict, Iterator

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.state import State
from cloudvip.clouds.driver import NodeView
from cloudvip.clouds.l2.driver import L2

if TYPE_CHECKING:
    from cloudvip.base.findings import Finding

# Seconds for all that `cloudvip doctor` asks Nova.
_EXAMINE_SECONDS = 30.0


class OpenStack(L2):
    """A plain network whose nodes may fence each other."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        super().__init__(config, state, clock)
        # The servers that the cluster's nodes switch off, by the node's name; none without fencing.
        settings = config.file.values().get(config.cloud) or {}
        self._instances: Dict[str, str] = settings.get("instances") or {}

    def facts(self) -> Dict[str, Any]:
        """Which servers are fenced."""
        return {"fencing": self._instances} if self._instances else {}

    def examine(self, node: NodeView) -> "Iterator[Finding]":
        """The network, and whether this node could fence the others."""
        yield from super().examine(node)
        if self._instances:
            yield from self._examine_fencing(node)

    def _examine_fencing(self, node: NodeView) -> "Iterator[Finding]":
        from cloudvip.base.findings import PLAYBOOK, failure
        from cloudvip.clouds.fencing import examine_fencing
        from cloudvip.clouds.openstack.nova import FILE, Nova

        # Beside the configuration, which is not the one in force during a trial.
        file = os.path.join(os.path.dirname(node.config_file), os.path.basename(FILE))
        try:
            nova = Nova(node.state, self._clock, file)
        except ConfigError as error:
            yield failure("fencing", str(error), PLAYBOOK)
            return
        yield from examine_fencing(nova, self._instances, Deadline(self._clock, node.at_most(_EXAMINE_SECONDS)))
