# SPDX-License-Identifier: GPL-3.0-or-later
"""The OpenStack driver. Only the playbook calls the API for VIPs, so a node moves them as in a plain network."""

import os
from typing import Any, Dict

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.state import State
from cloudvip.clouds.driver import Findings, NodeView
from cloudvip.clouds.l2.driver import L2Driver

# Timeout for all Nova calls of `cloudvip doctor` together.
_EXAMINE_SECONDS = 30.0


class OpenStackDriver(L2Driver):
    """The driver of a plain network, extended by status and checks for fencing through Nova."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        super().__init__(config, state, clock)
        # The server IDs of the nodes to fence, by node name; empty without fencing.
        settings = config.file.values().get(config.cloud) or {}
        self._instances: Dict[str, str] = settings.get("instances") or {}

    def facts(self) -> Dict[str, Any]:
        return {"fencing": self._instances} if self._instances else {}

    def examine(self, node: NodeView) -> Findings:
        """Yield doctor's findings on the network, and on whether this node could fence the others."""
        yield from super().examine(node)
        if self._instances:
            yield from self._examine_fencing(node)

    def _examine_fencing(self, node: NodeView) -> Findings:
        from cloudvip.base.findings import PLAYBOOK, failure
        from cloudvip.clouds.fencing import examine_fencing
        from cloudvip.clouds.openstack.nova import FILE, Nova
        from cloudvip.clouds.resolver import examine_resolver

        # Read the credential from the configuration's directory, so that a trial tests the staged file.
        file = os.path.join(os.path.dirname(node.config_file), os.path.basename(FILE))
        try:
            nova = Nova(node.state, self._clock, file)
        except ConfigError as error:
            yield failure("fencing", str(error), PLAYBOOK)
            return
        for endpoint in nova.endpoints:
            endpoint.cache_addresses()
        yield from examine_resolver(nova.endpoints)
        yield from examine_fencing(nova, self._instances, Deadline(self._clock, node.at_most(_EXAMINE_SECONDS)))
