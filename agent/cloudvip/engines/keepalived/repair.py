# SPDX-License-Identifier: GPL-3.0-or-later
"""Reload keepalived when its interfaces were recreated or renamed while it was running.

A network restart recreates VLANs and bonds, and a hypervisor moves the node's address to a bridge. keepalived then
stays in FAULT, or reports BACKUP although it receives no adverts and would never take over.
"""

from cloudvip.base.config import ConfigError
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import ProcessError
from cloudvip.base.systemd import systemctl
from cloudvip.core.mover import Mover
from cloudvip.engines.keepalived.adverts import has_socket
from cloudvip.engines.keepalived.config import name_interfaces
from cloudvip.engines.keepalived.states import last_state

# Timeout of the systemctl call, in seconds. It must stay below the consumer's watchdog timeout, 10 s or more.
_TIMEOUT = 3.0


def repair(mover: Mover) -> None:
    """Reload keepalived if it has lost its VRRP socket or an interface was renamed. A reload moves no served group."""
    try:
        states = {last_state(mover.state, group) for group in mover.config().vrrp}
        has_lost_socket = not states.isdisjoint(("BACKUP", "MASTER")) and not has_socket()
        is_renamed = name_interfaces(mover)
        if has_lost_socket or is_renamed:
            why = "its interface has another name" if is_renamed else "it has lost its socket"
            mover.log.warning(f"vrrp: reloading keepalived, because {why}")
            systemctl(["reload", "--no-block", "keepalived.service"], _TIMEOUT)
    except (ConfigError, NetdevError, OSError, ProcessError) as error:
        mover.log.warning(f"vrrp: keepalived's interfaces cannot be checked: {error}")
