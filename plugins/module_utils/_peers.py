# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The protocols and ports between a cluster's nodes, and the security group rules that allow them."""

from typing import Any, Collection, Dict, List, Mapping, NamedTuple, Optional

SELF = "self"
"""The value of a rule's `peer` that means the members of the same security group."""


class Traffic(NamedTuple):
    """One kind of traffic between the nodes of a cluster."""

    protocol: str
    ports: Optional[str]
    description: str


# Corosync uses one port per link, and has at most eight links.
COROSYNC = Traffic("udp", "5405-5412", "Corosync")
VRRP = Traffic("vrrp", None, "VRRP")
# The holder announces itself to the standbys on the first port. Each pair of nodes uses one of the other ports, which
# suffices for 16 nodes.
CONNTRACKD_PORTS = range(3780, 3797)
CONNTRACKD = Traffic("udp", f"{CONNTRACKD_PORTS[0]}-{CONNTRACKD_PORTS[-1]}", "conntrackd")
ALL_TRAFFIC = (COROSYNC, VRRP, CONNTRACKD)
# Only the nodes' host firewall opens pcsd's port; security groups do not.
PCS = Traffic("tcp", "2224", "pcsd")


def peer_rules(traffic: Collection[Traffic]) -> List[Dict[str, Any]]:
    """Return entries for the option `rules` that allow this traffic between the members of a security group."""
    return [
        {"direction": direction, "protocol": protocol, "peer": SELF, "ports": ports, "description": description}
        for direction in ("ingress", "egress")
        for protocol, ports, description in traffic
    ]


def is_peer_rule(rule: Mapping[str, Any]) -> bool:
    """Return whether a security group rule is one that cloudvip creates for traffic between nodes, with any engine.

    :param rule: the rule, as the cloud's module returns it
    """
    return any(all(rule[key] == value for key, value in ours.items()) for ours in peer_rules(ALL_TRAFFIC))
