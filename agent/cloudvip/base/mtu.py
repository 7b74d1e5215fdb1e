# SPDX-License-Identifier: GPL-3.0-or-later
"""Set the MTUs that the VIPs ask for, and give an interface its former MTU back when no VIP asks any more."""

from typing import Dict, List, Sequence

from cloudvip.base.clock import Clock
from cloudvip.base.config import Reader
from cloudvip.base.interfaces import KernelLink, KernelState, VipInterface, vip_interfaces
from cloudvip.base.state import MTU_SET, State

# The state file with each changed interface's `former` MTU, and the one that cloudvip has `set`. A reboot deletes it,
# and resets the interfaces too.
_CHANGED = "mtus"


class Mtus:
    """The section `mtus` of a configuration, which maps the node's own address on an interface to its MTU."""

    def __init__(self, top: Reader, state: State) -> None:
        """Raises ConfigError."""
        section = top.object("mtus") if "mtus" in top.names() else Reader({}, "mtus")
        self.wanted = {address: section.number(address, 1280, 65535) for address in section.names()}
        self._own: Sequence[VipInterface] = [each for each in vip_interfaces(top) if each.mtu]
        self._state = state

    def _by_link(self, current: KernelState) -> Dict[KernelLink, int]:
        # An interface that another program configures counts once it has its address: a VLAN has its parent's MAC.
        links = {address: link for link in current.links for address, _prefix in link.addresses}
        links.update((each.address, link) for each in self._own for link in filter(None, [current.link(each)]))
        return {links[address]: mtu for address, mtu in self.wanted.items() if address in links}

    def differences(self, current: KernelState) -> List[str]:
        """Return a message for each interface with a wrong MTU that another program configures."""
        own = [current.link(each) for each in self._own]
        wrong = [(link, mtu) for link, mtu in self._by_link(current).items() if link.mtu != mtu and link not in own]
        return [f"{link.name} has the MTU {link.mtu}, and the inventory says {mtu}" for link, mtu in wrong]

    def prepare(self, current: KernelState) -> List[str]:
        """Store the MTUs that are about to change, and return the `ip -batch` commands. Raises OSError."""
        stored = self._state.read(_CHANGED) or {}
        wanted = self._by_link(current)
        own = [current.link(each) for each in self._own]
        changed = {}
        lines = []
        present = {address for link in current.links for address, _prefix in link.addresses}
        present.update(each.address for each in self._own)
        unplaced = {mtu for address, mtu in self.wanted.items() if address not in present}
        for link in current.links:
            entry = stored.get(link.name, {})
            former = entry.get("former", link.mtu)
            if link in wanted:
                changed[link.name] = {"former": former, "set": wanted[link]}
                lines += [f"link set dev {link.name} mtu {wanted[link]}"] if link.mtu != wanted[link] else []
            elif entry.get("set") in unplaced:
                # A network manager may remove the interface's address for a while.
                changed[link.name] = entry
            # Leave an MTU that somebody else has set since. An interface that cloudvip configures has a default.
            elif link.mtu == entry.get("set") and link.mtu != former and link not in own:
                changed[link.name] = entry
                lines.append(f"link set dev {link.name} mtu {former}")
        self._state.update(_CHANGED, changed)
        if lines or any(link and link.mtu != each.mtu for link, each in zip(own, self._own)):
            self._state.write(MTU_SET, {"at": Clock().monotonic()})
        return lines
