# SPDX-License-Identifier: GPL-3.0-or-later
"""The other nodes of the cluster, and what to do if a firewall keeps their traffic from this one."""

from typing import Dict

from cloudvip.base.config import Config

_UFW = "/etc/ufw/ufw.conf"


def peers(config: Config) -> Dict[str, str]:
    """The names of the cluster's other nodes, by their addresses."""
    addresses = config.site.get("addresses") or {}
    return {address: name for name, address in addresses.items() if name != config.node}


def firewall_remedy(config: Config, traffic: str) -> str:
    """What to do so that this node hears the others. traffic: what the engine sends."""
    if has_ufw():
        commands = "; ".join(f"ufw allow from {address}" for address in peers(config))
        return f"ufw is active on this node and has to let {traffic} in: {commands or 'ufw status'}"
    return f"let {traffic} pass between the nodes: in the firewall of each, and in the network's security rules"


def has_ufw() -> bool:
    """Whether ufw filters on this node. It may have been enabled or reset after the playbook ran."""
    try:
        with open(_UFW, encoding="utf-8", errors="replace") as stream:
            return "ENABLED=yes" in stream.read().split()
    except OSError:
        return False
