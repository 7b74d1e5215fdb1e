# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a VRRP backup in FAULT while the node lacks its own IP address, and any instance while that lacks an uplink.

Without the address, keepalived would receive no adverts, become master and advertise from the old address, and a
healthy master with a lower priority would yield. keepalived's own `track_src_ip` would also stop a master at every
renewal of a DHCP lease. And it sees only the carrier of a bridge, not the links below.
"""

from typing import Callable, Dict, List, NoReturn

from cloudvip.base.config import ConfigError
from cloudvip.base.netdev import Interface, NetdevError
from cloudvip.base.netlink import INTERFACES, NetlinkWatcher
from cloudvip.core.address import is_abandoned, lost_address
from cloudvip.core.event_filter import filter_events
from cloudvip.core.mover import Mover
from cloudvip.engines.keepalived.fault import FAULT, NEUTRAL

# Prefix of the track files, which keepalived.conf also refers to.
_TRACKED = "address-"
# Seconds between rounds while there is a problem and no netlink event arrives.
_PAUSE = 1.0
# Seconds between rounds while there is neither a problem nor an event.
_LONG_PAUSE = 30.0
# Consecutive rounds in which no node answers for a group before this node may leave FAULT and serve it. A healthy
# backup takes over sooner.
_SILENT_ROUNDS = 3


class AddressGuard:
    """Puts VRRP instances into FAULT, through their track files, while the node lacks its own address or an uplink.

    on_change: gets the interfaces in each round.
    """

    def __init__(self, mover: Mover, on_change: Callable[[List[Interface]], object] = len) -> None:
        self._mover = mover
        self._on_change = on_change
        self._weights: Dict[str, int] = {}
        self._silent: Dict[str, int] = {}
        self._problem = ""

    def run(self) -> NoReturn:
        """Run step() on every change of our interfaces, to act before keepalived's master-down timer expires."""
        changes = NetlinkWatcher(INTERFACES)
        while True:
            try:
                filter_events(changes, self._mover.config())
                self.step()
            except (ConfigError, NetdevError, OSError) as error:
                self._report(f"the node's own address cannot be checked: {error}")
            changes.wait(_PAUSE if self._problem else _LONG_PAUSE)

    def _report(self, problem: str) -> None:
        if problem != self._problem:
            self._mover.log.warning("vrrp: " + (problem or "this node has its address and uplinks again"))
            self._problem = problem

    def step(self) -> None:
        """Check the address and uplinks, and update the track files. Raises ConfigError, NetdevError and OSError."""
        mover = self._mover
        config = self._mover.config()
        interfaces = mover.netdev.read()
        own = (config.site.get("addresses") or {}).get(config.node)
        lost = lost_address(config, interfaces)
        # The nodes at both ends of a heartbeat link lose it together, and the holder can go on serving.
        tracked = [] if config.has_heartbeat_link else [each for each in interfaces if own in each.addresses]
        cut_off = "".join(f"{each.name} has no uplink" for each in tracked if each.uplink_lost)
        standby = [name for name in config.vrrp if lost and not mover.state.has_claim(name)]
        for name in config.vrrp:
            waits = name in standby and self._silent.get(name, 0) < _SILENT_ROUNDS
            weight = FAULT if waits or cut_off else NEUTRAL
            if self._weights.get(name) != weight:
                mover.state.overwrite(_TRACKED + name, weight)
                self._weights[name] = weight
        self._on_change(interfaces)
        self._report(str(lost or cut_off))
        # Probe for other holders after writing the track files, because the probes are slow.
        self._silent = {
            name: self._silent.get(name, 0) + 1
            for name in standby
            if is_abandoned(mover.cloud(config), config.group(name).vips, mover.clock)
        }
