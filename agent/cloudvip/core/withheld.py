# SPDX-License-Identifier: GPL-3.0-or-later
"""The VIPs that a node with an outdated configuration must not claim, because a peer serves or has dropped them.

The health service writes the list. It expires, so that a node that is left alone serves all VIPs that it knows.
"""

from typing import Dict, List

from cloudvip.base.clock import Clock
from cloudvip.base.config import ConfigError
from cloudvip.base.model import Group
from cloudvip.base.state import State

_FILE = "withheld"
# The state file that exists once this node has received a health message or adverts since its boot.
HEARD_PEER = "heard-peer"
# Seconds until the list expires. This is longer than a restart of the health service on either node.
_LIFETIME = 10.0

Addresses = Dict[str, List[str]]


class Withheld:
    """The expiring list of VIPs that this node must not claim while its configuration is outdated."""

    def __init__(self, state: State, clock: Clock) -> None:
        self._state = state
        self._clock = clock

    def read(self) -> Addresses:
        """Return the addresses that this node must not claim now, by group."""
        stored = self._state.read(_FILE)
        return stored["groups"] if stored and self._clock.uptime() < stored["until"] else {}

    def renew(self, addresses: Addresses) -> None:
        """Replace the list of withheld addresses, and restart its lifetime. Raises OSError."""
        if any(addresses.values()):
            self._state.write(_FILE, {"until": self._clock.uptime() + _LIFETIME, "groups": addresses})
        else:
            self._state.remove(_FILE)

    def exclude_from(self, group: Group) -> Group:
        """Return the group without its withheld VIPs. Raises ConfigError if no VIP is left."""
        addresses = self.read().get(group.name, ())
        vips = tuple(vip for vip in group.vips if vip.address not in addresses)
        if addresses and not vips:
            raise ConfigError(
                f"this node is out of date: group {group.name} has none of its VIPs any more; run site.yml"
            )
        return group._replace(vips=vips)
