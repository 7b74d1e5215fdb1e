# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Say how to exempt a cluster's nodes from the ban daemons that run on a node.

Such a daemon has chains of its own, in which it drops what the role's rules have accepted.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

# How to exempt addresses, by the daemon's unit.
EXEMPTIONS = {
    "sshguard.service": "add these addresses, one per line, to the file that WHITELIST_FILE names in sshguard.conf",
    "fail2ban.service": "add these addresses to `ignoreip` in the section [DEFAULT] of /etc/fail2ban/jail.local",
    "crowdsec-firewall-bouncer.service": "add these addresses to an allowlist of CrowdSec (cscli allowlists)",
}


def advice(states: Mapping[str, str], addresses: Iterable[str]) -> list[str]:
    """Return a paragraph for each daemon that runs. It is the same on all nodes.

    :param states: the systemd state of each unit in EXEMPTIONS
    :param addresses: those of all nodes
    """
    listed = " ".join(addresses)
    return [
        f"{unit} runs here. If it bans another node, as after failed logins, both nodes may hold the VIPs. "
        f"Unless you have done so, {exemption}, and restart the unit: {listed}"
        for unit, exemption in EXEMPTIONS.items()
        if states[unit] == "active"
    ]
