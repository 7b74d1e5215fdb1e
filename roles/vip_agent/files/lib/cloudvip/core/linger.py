# SPDX-License-Identifier: GPL-3.0-or-later
"""After a planned stop, the old holder goes on answering until the packets arrive at the new one.

The addresses are on the loopback interface meanwhile, with a lifetime that the kernel ends. So no process has to.
"""

from typing import List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.model import LINGER, Claim, Link, Presence, Vip
from cloudvip.base.netdev import Interface, Netdev, find, observe, sysctl
from cloudvip.base.state import State

_FILE = "lingering-"


class Linger(NamedTuple):
    """The addresses of a group that linger, and for how many more seconds."""

    vips: Tuple[Vip, ...]
    seconds: float


class Lingering:
    """What lingers on this node. Its methods raise OSError, except for those that only read."""

    def __init__(self, state: State, clock: Clock, netdev: Netdev) -> None:
        self._state = state
        self._clock = clock
        self._netdev = netdev

    def of(self, group: str, since: Optional[float] = None) -> Optional[Linger]:
        """What lingers of a group; None if nothing does. since: as it was then, on the monotonic clock."""
        data = self._state.read(_FILE + group)
        if data is None:
            return None
        try:
            left = float(data["until"]) - (self._clock.monotonic() if since is None else since)
            return Linger(tuple(map(Vip.read, data["vips"])), min(left, LINGER)) if left > 0 else None
        except (KeyError, TypeError, ValueError, AttributeError, OverflowError):
            return None

    def was_noted(self, group: str) -> bool:
        """Whether a group lingers, or has since it was last claimed or released."""
        return self._state.read(_FILE + group) is not None

    def groups(self) -> List[str]:
        """The groups that linger, whatever the configuration says."""
        names = (name[len(_FILE) :] for name in self._state.names() if name.startswith(_FILE))
        return [name for name in names if self.of(name)]

    def note(self, group: str, linger: Optional[Linger]) -> None:
        """Write down what is to linger when the group's addresses are taken off their interfaces."""
        if linger is None:
            self._state.remove(_FILE + group)
            return
        vips = [vip.flat() for vip in linger.vips]
        self._state.write(_FILE + group, {"until": self._clock.monotonic() + linger.seconds, "vips": vips})

    def end(self, group: str, keep: Sequence[Vip] = ()) -> int:
        """Take off what lingers of a group, except for some VIPs. Returns how many addresses that were."""
        before = self.of(group)
        self.note(group, before._replace(vips=tuple(keep)) if before and keep else None)
        gone = [vip for vip in before.vips if vip not in keep] if before else []
        if gone:
            self._netdev.end_linger(gone)
        return len(gone)

    def prolong(self, group: str) -> None:
        """Give what lingers its whole time again. The caller has the group's lock. Raises NetdevError."""
        before = self.of(group)
        if before:
            self.note(group, before._replace(seconds=LINGER))
            self._netdev.linger(self._netdev.read(), before.vips, LINGER)


def permitted(config: Config, group: str, vips: Sequence[Vip]) -> Tuple[Vip, ...]:
    """Those of the VIPs that the configuration lets linger. One that it no longer has in the group does not."""
    if group not in config.lingering or group not in config.groups:
        return ()
    addresses = {vip.address for vip in config.groups[group].vips}
    return tuple(vip for vip in vips if vip.address in addresses)


def of_claim(config: Config, claim: Claim, interfaces: Sequence[Interface]) -> Optional[Linger]:
    """What may linger of a group that this node stops serving."""
    vips = permitted(config, claim.group, claim.vips)
    if any(observe(interfaces, vip) != (Presence.HERE, Link.UP) for vip in vips):
        return None
    vips = tuple(vip for vip in vips if not would_answer_arp(config, vip, interfaces))
    return Linger(vips, LINGER) if vips else None


def would_answer_arp(config: Config, vip: Vip, interfaces: Sequence[Interface]) -> bool:
    """Whether a lingering address would draw the neighbours back, by answers to ARP or by the node's own requests."""
    interface = None if config.exclusive or vip.ipv6 else find(interfaces, vip)
    if interface is None:
        return False
    # The kernel takes the higher one.
    ignore, announce = (
        max(sysctl(f"conf/{scope}/{name}") for scope in ("all", interface.name))
        for name in ("arp_ignore", "arp_announce")
    )
    return ignore not in ("1", "2") or announce != "2"
