# SPDX-License-Identifier: GPL-3.0-or-later
"""What the steps of `cloudvip doctor` share."""

from typing import Dict, Iterable, List, Set

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.findings import Finding
from cloudvip.base.model import Vip
from cloudvip.base.netdev import name_of
from cloudvip.clouds.driver import NodeView
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import EngineStatus
from cloudvip.report.verdict import UNSERVED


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
        # The addresses of the VIPs whose clients this node could not serve, although it could claim them.
        self.unserved: Set[str] = set()

    @property
    def routed(self) -> List[Vip]:
        """The VIPs through which packets are routed."""
        return [vip for name in self.config.routed for vip in self.config.groups[name].vips if not vip.ipv6]

    def on(self, interface: str, vips: Iterable[Vip]) -> List[Vip]:
        """Those of the VIPs that an interface carries."""
        return [vip for vip in vips if name_of(self.interfaces, vip) == interface]

    def cannot_serve(self, vips: Iterable[Vip], finding: Finding) -> Finding:
        """Note which VIPs a failure concerns, and return the failure with their groups."""
        addresses = {vip.address for vip in vips}
        self.unserved.update(addresses)
        groups = (name for name, group in self.config.groups.items() if any(v.address in addresses for v in group.vips))
        return finding._replace(kind=finding.kind or UNSERVED, groups=tuple(groups))
