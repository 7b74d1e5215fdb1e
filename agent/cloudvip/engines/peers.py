# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster's other nodes, and the advice for a firewall that blocks their traffic."""

from typing import Dict

from cloudvip.base.config import Config, read_optional_text

_UFW = "/etc/ufw/ufw.conf"


def peers(config: Config) -> Dict[str, str]:
    """Return the names of the cluster's other nodes, by address."""
    addresses = config.site.get("addresses") or {}
    return {address: name for name, address in addresses.items() if name != config.node}


def firewall_remedy(config: Config, traffic: str) -> str:
    """Return advice on opening the firewall for the peers. traffic: a description of the engine's protocol."""
    # ufw may have been enabled or reset after the playbook ran.
    if "ENABLED=yes" in read_optional_text(_UFW).split():
        commands = "; ".join(f"ufw allow from {address}" for address in peers(config))
        return f"ufw is active on this node and has to let {traffic} in: {commands or 'ufw status'}"
    return f"let {traffic} pass between the nodes: in the firewall of each, and in the network's security rules"
