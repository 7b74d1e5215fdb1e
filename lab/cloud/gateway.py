# SPDX-License-Identifier: GPL-3.0-or-later
"""Emulate the VCN's internet gateway, which connects the VCN with the lab's host, as nftables commands."""

from __future__ import annotations

from lab.cloud.state import Cloud
from lab.fabric.links import UPLINK
from lab.topology import PUBLIC_ADDRESSES

_CHAINS = {
    "arriving": "prerouting priority -290",
    "passing": "forward priority 2",
    "leaving": "postrouting priority 300",
}


def translated(cloud: Cloud) -> dict[str, str]:
    """Map private to public addresses, for the subnets that have a route to the internet gateway."""
    tables = {t.id for t in cloud.route_tables.values() for r in t.rules if r.network_entity_id == cloud.gateway_id}
    return {
        str(private.address): str(public.address)
        for public in cloud.public_ips.values()
        if (private := cloud.private_ips.get(public.private_ip_id or ""))
        and cloud.subnets[private.subnet_id].route_table_id in tables
    }


def commands(cloud: Cloud, *, is_internet: bool) -> str:
    """Return the nftables commands for 1:1 NAT between public and private addresses.

    :param is_internet: treat this machine as a host on the internet, which reaches only public addresses and is subject
        to the security lists
    """
    pairs = translated(cloud).items()
    rules = [f"arriving ip daddr {public} ip daddr set {private} accept" for private, public in pairs]
    rules += [f"leaving oifname {UPLINK} ip saddr {private} ip saddr set {public} accept" for private, public in pairs]
    rules.append(f"passing oifname {UPLINK} ip daddr {PUBLIC_ADDRESSES} drop")
    if is_internet:
        rules += [f"arriving iifname {UPLINK} ip daddr {cidr} drop" for cidr in cloud.topology.cidrs]
        rules += [f"leaving oifname {UPLINK} ip saddr {cidr} drop" for cidr in cloud.topology.cidrs]
        rules.append(f"passing iifname {UPLINK} oifname vmap @ingress_of")
    else:
        # Traffic from the lab's host, and the replies to it, pass regardless of the security lists.
        rules.append(f"passing iifname {UPLINK} jump track_ingress")
    chains = [
        f"add chain inet cvl {chain} {{ type filter hook {hook}; }}; flush chain inet cvl {chain}"
        for chain, hook in _CHAINS.items()
    ]
    return "\n".join([*chains, *(f"add rule inet cvl {rule}" for rule in rules)])
