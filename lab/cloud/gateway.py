# SPDX-License-Identifier: GPL-3.0-or-later
"""What lies between a VCN and this machine, as commands of nftables for the fabric."""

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
    """The public address of each private one whose subnet has a route to the internet gateway."""
    tables = {t.id for t in cloud.route_tables.values() for r in t.rules if r.network_entity_id == cloud.gateway_id}
    return {
        str(private.address): str(public.address)
        for public in cloud.public_ips.values()
        if (private := cloud.private_ips.get(public.private_ip_id or ""))
        and cloud.subnets[private.subnet_id].route_table_id in tables
    }


def commands(cloud: Cloud, *, is_internet: bool) -> str:
    """Swap public addresses for private ones.

    :param is_internet: whether this machine reaches nothing else, and has to pass the security lists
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
        # This machine needs no rule, and neither do the answers to it.
        rules.append(f"passing iifname {UPLINK} jump track_ingress")
    chains = [
        f"add chain inet cvl {chain} {{ type filter hook {hook}; }}; flush chain inet cvl {chain}"
        for chain, hook in _CHAINS.items()
    ]
    return "\n".join([*chains, *(f"add rule inet cvl {rule}" for rule in rules)])
