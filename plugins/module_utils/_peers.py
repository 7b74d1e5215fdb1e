# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""List what the nodes of a cluster send to each other, and the rules by which a cloud's security group allows it."""

from typing import Any, Collection, Dict, Iterable, List, Mapping, NamedTuple, Optional

SELF = "self"
"""The peer that stands for the group itself."""


class Traffic(NamedTuple):
    """What the nodes of a cluster send to each other."""

    protocol: str
    ports: Optional[str]
    description: str


# Corosync uses one port per link, and has at most eight links.
COROSYNC = Traffic("udp", "5405-5412", "Corosync")
VRRP = Traffic("vrrp", None, "VRRP")
# At the first port the standbys hear who the holder is. Each pair of at most 16 nodes has one of the others.
CONNTRACKD_PORTS = range(3780, 3797)
CONNTRACKD = Traffic("udp", f"{CONNTRACKD_PORTS[0]}-{CONNTRACKD_PORTS[-1]}", "conntrackd")
ALL_TRAFFIC = (COROSYNC, VRRP, CONNTRACKD)
# Only the firewall on the nodes opens this port, not a security group.
PCS = Traffic("tcp", "2224", "pcsd")


def peer_rules(traffic: Collection[Traffic]) -> List[Dict[str, Any]]:
    """Return the traffic of an engine as the option `rules`, limited to members of the group."""
    return [
        {"direction": direction, "protocol": protocol, "peer": SELF, "ports": ports, "description": description}
        for direction in ("ingress", "egress")
        for protocol, ports, description in traffic
    ]


def old_rules(traffic: Collection[Traffic], rules: Iterable[Mapping[str, Any]]) -> List[Dict[str, Any]]:
    """Return the rules that the cluster does not need any more, as entries of the option `rules` that remove them.

    :param rules: the rules of a group, as the cloud's module returns them
    """
    others = [rule for other in ALL_TRAFFIC if other not in traffic for rule in peer_rules([other])]
    found = [{key: rule[key] for key in others[0]} for rule in rules]
    return [{**rule, "state": "absent"} for rule in others if rule in found]


def is_peer_rule(rule: Mapping[str, Any]) -> bool:
    """Tell whether the nodes of a cluster with any engine need a rule for the traffic between them.

    :param rule: as the cloud's module returns it
    """
    return any(all(rule[key] == value for key, value in ours.items()) for ours in peer_rules(ALL_TRAFFIC))
