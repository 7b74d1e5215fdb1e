# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect that this node has lost the IP address at which the other nodes reach it.

Such a node receives no heartbeats, so its engine concludes that all peers are dead. The engine's decisions cannot be
trusted until the address is back or the playbook has configured the new one.
"""

import contextlib
from typing import TYPE_CHECKING, NamedTuple, Optional, Sequence

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.model import Presence, Vip
from cloudvip.base.netdev import Interface
from cloudvip.base.state import State

if TYPE_CHECKING:
    from cloudvip.clouds.driver import Driver

# The `kind` of the finding that `cloudvip doctor` reports for a lost node address.
ADDRESS = "address"
_LINK_LOCAL = "169.254."
# An address with a longer prefix is taken for a virtual IP, unless the node's own address had such a prefix too.
_LONGEST_PREFIX = 30
# Probe more than once, so that one lost ARP packet does not make a holder look dead.
_PROBES = 2
_SECONDS = 10.0
# State file with the monotonic time of the last claim that found the node's own address missing.
_LAST_MISSED = "missed-address"
# Seconds that corosync needs to find its peers after the node's address is back, with the slowest profile. Pacemaker
# retries a start every few seconds, also before the node has rejoined the cluster.
_REJOIN = 30.0


class LostAddress(NamedTuple):
    """The node's configured IP address (`old`), which is no longer on any interface.

    new: the address that has replaced it. Empty while there is none, as during a restart of the network manager.
    may_be_clone: the interface has another MAC address too, as on a machine with a copy of the node's disk.
    """

    old: str
    new: str
    interface: str
    may_be_clone: bool = False

    def __str__(self) -> str:
        if self.may_be_clone:
            return f"this machine at {self.new} may be a clone of the node at {self.old}, whose configuration it has"
        if self.new:
            return f"this node's address has changed from {self.old} to {self.new}"
        return f"this node has lost its address {self.old}"


def lost_address(config: Config, interfaces: Sequence[Interface]) -> Optional[LostAddress]:
    """Return the node's configured address and its replacement, if the address is no longer on any interface.

    Return None if the node has its address, or if an external elector decides, which does not depend on the address.
    """
    site = config.site
    old = (site.get("addresses") or {}).get(config.node)
    if not old or config.elector is not None or any(old in each.addresses for each in interfaces):
        return None
    nics = (site.get("members") or {}).get(config.node, {}).get("vnics", ())
    own = next((nic for nic in nics if nic["private_ip"] == old), None)
    if own is None:
        return LostAddress(old, "", "")
    known = {vip.address for group in config.groups.values() for vip in group.vips}
    for nic in nics:
        known.update(each.partition("/")[0] for each in (nic["private_ip"], *nic.get("other_addresses", ())))
    longest = max(_LONGEST_PREFIX, int(own["subnet_cidr"].partition("/")[2]))
    # A VLAN has the MAC address of its parent, so match by interface name first.
    named = [each for each in interfaces if each.name == own["interface"]]
    for interface in named or [each for each in interfaces if each.mac == own["mac"].lower()]:
        for address, prefixes in interface.addresses.items():
            is_ordinary = ":" not in address and not address.startswith(_LINK_LOCAL) and min(prefixes) <= longest
            if is_ordinary and address not in known:
                return LostAddress(old, address, interface.name, interface.mac != own["mac"].lower())
    return LostAddress(old, "", own["interface"])


def isolation_reason(config: Config, interfaces: Sequence[Interface], state: State, clock: Clock) -> str:
    """Return why this node may be cut off from its peers: its own address is missing or only just back. Else "".

    The engine of such a node may order a claim although the holder is alive.
    """
    lost = lost_address(config, interfaces)
    if lost:
        with contextlib.suppress(OSError):
            state.write(_LAST_MISSED, {"at": clock.monotonic()})
        return str(lost)
    missed = state.read(_LAST_MISSED)
    is_recent = missed and 0 <= clock.monotonic() - missed["at"] < _REJOIN
    return "this node has only just got its address back" if is_recent else ""


def lost_heartbeat(config: Config, interfaces: Sequence[Interface]) -> str:
    """Return a reason if no link has both a carrier and the address at which the peers reach this node; else ""."""
    own = (config.site.get("addresses") or {}).get(config.node)
    has_link = not own or config.elector is not None or any(i.carrier and own in i.addresses for i in interfaces)
    return "" if has_link else f"the link with this node's address {own} is down"


def is_abandoned(driver: "Driver", vips: Sequence[Vip], clock: Clock) -> bool:
    """Return whether no other machine answers for the VIPs, so that a node without its own address may serve them.

    Only a plain network can prove this. A cloud drops probes from an address that it has not assigned.
    """
    if not all(vip.primary for vip in vips):
        return False
    places = (place for _probe in range(_PROBES) for place in driver.locate(vips, Deadline(clock, _SECONDS)).values())
    return all(place.presence is Presence.HERE and not place.contested and not place.rival for place in places)


def is_taken_over(driver: "Driver", vips: Sequence[Vip], clock: Clock) -> bool:
    """Return whether another node answers for any of the VIPs, even if this node answers too."""
    places = driver.locate(vips, Deadline(clock, _SECONDS)).values()
    return any(place.presence is Presence.ELSEWHERE or place.contested for place in places)
