# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a backup in FAULT while the node lacks its own address.

keepalived would hear no adverts, become master and send adverts from the old address, to which a healthy master with a
lower priority yields. keepalived's own `track_src_ip` would also stop a master at every renewal of a DHCP lease.
"""

from typing import Dict, NoReturn

from cloudvip.base.config import ConfigError
from cloudvip.base.netdev import NetdevError
from cloudvip.base.netlink import ADDRESSES, Changes
from cloudvip.core.address import is_abandoned, lost_address
from cloudvip.core.mover import Mover
from cloudvip.engines.keepalived.worker import FAULT, NEUTRAL

# Prefix of the track files, which keepalived.conf names too.
_TRACKED = "address-"
# Seconds between two rounds without a netlink event: while there is a problem, and otherwise.
_PAUSE, _LONG_PAUSE = 1.0, 30.0
# Rounds in which nobody has to answer for a group before this node may serve it. A healthy backup takes over sooner.
_SILENT_ROUNDS = 3


class AddressGuard:
    """Writes the track file of each VRRP instance."""

    def __init__(self, mover: Mover) -> None:
        self._mover = mover
        self._weights: Dict[str, int] = {}
        self._silent: Dict[str, int] = {}
        self._problem = ""

    def run(self) -> NoReturn:
        """React to every change of an address before keepalived's timer for missing adverts expires."""
        changes = Changes(ADDRESSES)
        while True:
            try:
                self.step()
            except (ConfigError, NetdevError, OSError) as error:
                self._report(f"the node's own address cannot be checked: {error}")
            changes.wait(_PAUSE if self._problem else _LONG_PAUSE)

    def _report(self, problem: str) -> None:
        if problem != self._problem:
            self._mover.log.warning("vrrp: " + (problem or "this node has its address again"))
            self._problem = problem

    def step(self) -> None:
        """Do one round. Raises ConfigError, NetdevError and OSError."""
        mover, config = self._mover, self._mover.config()
        lost = lost_address(config, mover.netdev.read())
        standby = [name for name in config.vrrp if lost and not mover.state.has_claim(name)]
        for name in config.vrrp:
            weight = FAULT if name in standby and self._silent.get(name, 0) < _SILENT_ROUNDS else NEUTRAL
            if self._weights.get(name) != weight:
                mover.state.write(_TRACKED + name, weight)
                self._weights[name] = weight
        self._report(str(lost) if lost else "")
        # Last, because the probes take time.
        self._silent = {
            name: self._silent.get(name, 0) + 1
            for name in standby
            if is_abandoned(mover.cloud(config), config.group(name).vips, mover.clock)
        }
