# SPDX-License-Identifier: GPL-3.0-or-later
"""The context object that the steps of `cloudvip doctor` share."""

from typing import Any, Container, Dict, Iterable, List, Optional, Set, Tuple

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.findings import Finding
from cloudvip.base.fitness import Loss
from cloudvip.base.model import Vip
from cloudvip.base.netcopy.snapshot import Snapshot
from cloudvip.base.netdev import name_of
from cloudvip.clouds.driver import NodeView
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import EngineStatus
from cloudvip.report.verdict import UNSERVED

# Total timeout, in seconds, of the examination for status and metrics. systemd kills the metrics unit after 50 s.
CACHED_SECONDS = 40.0


class ExaminedNode(NodeView):
    """This node's mover and configuration, and the results that doctor's steps have collected so far.

    engine_status: the state that the engine reports. failing_checks: the reason for each failing health check, by name.
    """

    def __init__(self, mover: Mover, config: Config, deadline: Deadline) -> None:
        super().__init__(config, mover.config_file, mover.state, deadline)
        self.mover = mover
        self.driver = mover.cloud(config)
        self.engine_status = EngineStatus("")
        self.failing_checks: Dict[str, str] = {}
        # By unit: the fingerprints of its files, and the time of its last start. The controller compares the nodes.
        self.units: Dict[str, Dict[str, Any]] = {}
        # The dates of the starts that are the only tests of their services.
        self.starts: Dict[str, str] = {}
        # The unit that answers at the URL of an external elector. Patroni's also has the database.
        self.elector_unit = ""
        # Whether the cloud checks may use cached results instead of calling the API.
        self.uses_cache = False
        # Whether to try the firewall even if nothing has changed since the last trial.
        self.tries_afresh = False
        # Whether to skip the costly checks that can only give warnings, or that concern single routed networks.
        self.only_failures = False
        # The addresses of the VIPs whose clients this node could not serve, although it could claim them.
        self.unserved: Set[str] = set()
        # The interfaces with the cloud's source/destination check, if this examination has queried the cloud for them.
        self.source_checks: Optional[Dict[str, Any]] = None
        # The traffic that the steps so far have found the firewall to drop.
        self.firewall_losses: Set[Loss] = set()
        # The node's network and firewall, once a step has read them: see firewall.py.
        self.snapshot: Optional[Snapshot] = None

    @property
    def has_routing(self) -> bool:
        """True if cloudvip-router.service manages this node's forwarding."""
        return "routing" in self.config.file.names()

    @property
    def client_interfaces(self) -> Tuple[str, ...]:
        """Return the interfaces through which clients may reach any VIP: those of all VIPs, and the node's first."""
        own = self.config.site.get("addresses", {}).get(self.config.node)
        names = {name_of(self.interfaces, vip) for vip in self.by_interface.values()}
        return tuple(sorted(names.union(each.name for each in self.interfaces if own in each.addresses)))

    def vips_on(self, interface: str, vips: Iterable[Vip]) -> List[Vip]:
        return [vip for vip in vips if name_of(self.interfaces, vip) == interface]

    def cannot_serve(self, vips: Iterable[Vip], finding: Finding) -> Finding:
        """Add `vips` to `unserved`, and return the finding restricted to these VIPs and their groups."""
        addresses = {vip.address for vip in vips}
        self.unserved.update(addresses)
        groups = self.groups_of(addresses)
        return finding._replace(kind=finding.kind or UNSERVED, groups=groups, vips=tuple(sorted(addresses)))

    def groups_of(self, addresses: Container[str]) -> Tuple[str, ...]:
        """Return the names of the groups that have any of these VIPs."""
        groups = self.config.groups.items()
        return tuple(name for name, group in groups if any(vip.address in addresses for vip in group.vips))
