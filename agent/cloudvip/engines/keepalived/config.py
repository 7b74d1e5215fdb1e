# SPDX-License-Identifier: GPL-3.0-or-later
"""Read settings from keepalived.conf, and write the include file with the interfaces' current names."""

import contextlib
import re
from typing import Dict

from cloudvip.base.config import read_optional_text, read_text
from cloudvip.base.netdev import find
from cloudvip.core.mover import Mover

KEEPALIVED = "/etc/keepalived/keepalived.conf"
FIFO = "/run/cloudvip/vrrp.fifo"
INTERFACES = "/run/cloudvip/interfaces.conf"
# Patterns of the settings that determine how long keepalived waits for adverts before it becomes master.
_DELAY = re.compile(r"vrrp_startup_delay (\d*\.?\d+)")
_INTERVAL = re.compile(r"advert_int (\d*\.?\d+)(?:\s+down_timer_adverts (\d+))?")
# Seconds added to the computed election time, in case keepalived is late.
_LATE = 1.0
# Matches an interface variable in keepalived.conf: `$address_IP=NAME` or `$mac_MAC=NAME`.
_DEFINITION = re.compile(r"^\$(address|mac)_(\w+)=(.+)$", re.MULTILINE)
_ROUTER_ID = re.compile(r"^vrrp_instance (\S+).*?virtual_router_id (\d+)", re.MULTILINE | re.DOTALL)


def name_interfaces(mover: Mover, keepalived: str = KEEPALIVED, target: str = INTERFACES) -> bool:
    """Write keepalived's include file with the current names of the interfaces that were renamed.

    Return whether the file has changed. Raises OSError, NetdevError and ConfigError.
    """
    definitions = _DEFINITION.findall(read_text(keepalived))
    interfaces = mover.netdev.read()
    vips = [vip for group in mover.config().groups.values() for vip in group.vips]
    lines = []
    for kind, value, before in definitions:
        if kind == "mac":
            # A VLAN has the MAC address of its parent, so prefer the VIPs with the configured interface name.
            alike = [vip for vip in vips if vip.mac.replace(":", "") == value]
            meant = [vip for vip in alike if vip.interface == before] or alike
            found = find(interfaces, meant[0]) if meant else None
        else:
            found = next((i for i in interfaces if value.replace("_", ".").replace("x", ":") in i.addresses), None)
        if found and found.name != before:
            lines.append(f"${kind}_{value}={found.name}\n")
    text = "".join(lines) or "# All are called as the configuration says.\n"
    with contextlib.suppress(OSError), open(target, encoding="utf-8") as stream:
        if stream.read() == text:
            return False
    with open(target, "w", encoding="utf-8") as stream:
        stream.write(text)
    return True


def router_ids(path: str = "") -> Dict[str, int]:
    """Return the virtual router ID of each instance. During a run, config.json may already have newer ones."""
    return {name: int(number) for name, number in _ROUTER_ID.findall(read_optional_text(path or KEEPALIVED))}


def election_seconds(path: str = KEEPALIVED) -> float:
    """Return the seconds that a starting keepalived needs to become master if it receives no advert. Raises OSError."""
    text = read_text(path)
    # `down_timer_adverts` defaults to 3.
    silence = max((float(each) * int(count or 3) for each, count in _INTERVAL.findall(text)), default=0.0)
    return sum(map(float, _DELAY.findall(text))) + silence + _LATE


def tolerated_silence(path: str) -> float:
    """Return the seconds for which a master can freeze without being replaced. Raises OSError."""
    timers = _INTERVAL.findall(read_text(path))
    # The last advert may be one interval old when the freeze begins.
    return min((float(each) * (int(count or 3) - 1) for each, count in timers), default=0.0)


def advert_seconds() -> float:
    """Return the seconds within which a master sends an advert. Those of keepalived 2.1 may be seconds apart."""
    return 1.1 * max([1.0, *(float(each) for each, _count in _INTERVAL.findall(read_optional_text(KEEPALIVED)))])
