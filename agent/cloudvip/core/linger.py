# SPDX-License-Identifier: GPL-3.0-or-later
"""Lingering: after a planned stop, the old holder keeps answering on the VIPs until traffic reaches the new holder.

The addresses move to the loopback interface with a limited lifetime, so the kernel removes them without our help.
"""

from typing import List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.model import LINGER, Claim, LinkState, Presence, Vip
from cloudvip.base.netdev import Interface, Netdev, find, observe, sysctl
from cloudvip.base.state import State

_FILE = "lingering-"


class LingeringVips(NamedTuple):
    """The VIPs of a released group that stay on the loopback interface, and their remaining time in seconds."""

    vips: Tuple[Vip, ...]
    seconds: float


class Lingering:
    """Tracks the released VIPs that linger on this node's loopback interface. Writing methods raise OSError."""

    def __init__(self, state: State, clock: Clock, netdev: Netdev) -> None:
        self._state = state
        self._clock = clock
        self._netdev = netdev

    def get(self, group: str, since: Optional[float] = None) -> Optional[LingeringVips]:
        """Return a group's lingering VIPs and remaining time, or None. since: a monotonic time to use as "now"."""
        data = self._state.read(_FILE + group)
        if data is None:
            return None
        try:
            left = float(data["until"]) - (self._clock.monotonic() if since is None else since)
            return LingeringVips(tuple(map(Vip.from_json, data["vips"])), min(left, LINGER)) if left > 0 else None
        except (KeyError, TypeError, ValueError, AttributeError, OverflowError):
            return None

    def has_record(self, group: str) -> bool:
        """Return whether a group has a linger record, even an expired one. A claim or unplanned release deletes it."""
        return self._state.read(_FILE + group) is not None

    def groups(self) -> List[str]:
        """Return the names of the groups that linger now, including groups that are no longer configured."""
        names = (name[len(_FILE) :] for name in self._state.names() if name.startswith(_FILE))
        return [name for name in names if self.get(name)]

    def store(self, group: str, linger: Optional[LingeringVips]) -> None:
        """Store which VIPs are to linger when the group is taken off its interfaces. None deletes the record."""
        if linger is None:
            self._state.remove(_FILE + group)
            return
        vips = [vip.to_json() for vip in linger.vips]
        self._state.write(_FILE + group, {"until": self._clock.monotonic() + linger.seconds, "vips": vips})

    def end(self, group: str, keep: Sequence[Vip] = ()) -> int:
        """Remove a group's lingering VIPs from the loopback interface, except `keep`. Return how many were removed."""
        before = self.get(group)
        self.store(group, before._replace(vips=tuple(keep)) if before and keep else None)
        gone = [vip for vip in before.vips if vip not in keep] if before else []
        if gone:
            self._netdev.end_linger(gone)
        return len(gone)

    def prolong(self, group: str) -> None:
        """Reset a lingering group's lifetime to LINGER. The caller holds the group's lock. Raises NetdevError."""
        before = self.get(group)
        if before:
            self.store(group, before._replace(seconds=LINGER))
            self._netdev.linger(self._netdev.read(), before.vips, LINGER)


def permitted(config: Config, group: str, vips: Sequence[Vip]) -> Tuple[Vip, ...]:
    """Return the VIPs that may linger: the group has lingering enabled, and the VIP is still configured in it."""
    if group not in config.lingering or group not in config.groups:
        return ()
    addresses = {vip.address for vip in config.groups[group].vips}
    return tuple(vip for vip in vips if vip.address in addresses)


def lingering_vips(config: Config, claim: Claim, interfaces: Sequence[Interface]) -> Optional[LingeringVips]:
    """Return the VIPs that may linger when this node releases a claim, of those on a working link; None if none."""
    vips = tuple(
        vip
        for vip in permitted(config, claim.group, claim.vips)
        if observe(interfaces, vip) == (Presence.HERE, LinkState.UP) and not would_answer_arp(config, vip, interfaces)
    )
    return LingeringVips(vips, LINGER) if vips else None


def would_answer_arp(config: Config, vip: Vip, interfaces: Sequence[Interface]) -> bool:
    """Return whether this node would still use a lingering VIP in ARP, and so draw traffic from the new holder."""
    interface = None if config.exclusive or vip.ipv6 else find(interfaces, vip)
    if interface is None:
        return False
    # The kernel uses the higher of the `all` value and the interface's value.
    ignore, announce = (
        max(sysctl(f"conf/{scope}/{name}") for scope in ("all", interface.name))
        for name in ("arp_ignore", "arp_announce")
    )
    return ignore not in ("1", "2") or announce != "2"
