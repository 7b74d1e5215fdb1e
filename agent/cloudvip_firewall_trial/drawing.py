# SPDX-License-Identifier: GPL-3.0-or-later
"""Draw probes from the addresses, sets and ports that the owner's rules name."""

import itertools
from typing import Container, Dict, Iterator, List, Sequence

from cloudvip.base.netcopy import network
from cloudvip.base.netcopy.fates import NODE
from cloudvip.base.netcopy.network import Network
from cloudvip.base.netcopy.packets import TCP, UDP, family_of
from cloudvip.base.netcopy.traffic import hosts
from cloudvip_firewall_trial.copies import TrialProbe
from cloudvip_firewall_trial.needs import SPARE_LINK, Need
from cloudvip_firewall_trial.obstacles import EVERYONE, Obstacles
from cloudvip_firewall_trial.rules import Values, evenly

_MOST_EXAMPLES = 8
_MOST_PROBES = 600
# How many addresses, and how many ports, of one rule are combined.
_OF_EACH_RULE = 6


def around(obstacles: Obstacles, examples: Sequence[TrialProbe]) -> List[TrialProbe]:
    """Return probes that are like the examples, except for what one rule names, or for an interface."""
    examples = evenly(list(dict.fromkeys(examples)), _MOST_EXAMPLES)
    links = [SPARE_LINK, *(link.name for link in obstacles.copies.network.links[:4])]
    named = {family: _by_rule(obstacles, family) for family in {each.family for each in examples}}
    found = []
    for example in examples:
        for values in named[example.family]:
            arrivals = links if example.incoming != NODE and not values.addresses[1:] else []
            for probe in _with_values(example, values, obstacles.own):
                found += [probe, *(probe._replace(incoming=name) for name in arrivals)]
        if example.outgoing != NODE:
            found += (example._replace(outgoing=name) for name in links)
    return [
        *examples,
        *evenly([each for each in dict.fromkeys(found) if each.source != each.destination], _MOST_PROBES),
    ]


def between_hosts(obstacles: Obstacles, need: Need, node: Network) -> List[TrialProbe]:
    """Return TCP and UDP between hosts that the node's routes place behind a router's interfaces. Raises OSError."""
    named = _by_rule(obstacles, need.family)
    subnets = [each for each in (*node.subnets, EVERYONE[need.family]) if family_of(each) == need.family]
    usual = [each for subnet in subnets for each in hosts(subnet, obstacles.own)[:1]]
    links: Dict[str, str] = {}
    for address in {*usual, *(each for values in named for each in values.addresses)} - obstacles.own:
        links[address] = network.look_up(node, address).interface
    ways = {way for way in need.ways if way[0] != way[1] or len(need.ways) == 1}
    unused = obstacles.unused_ports(need.family)[-1:]
    found: List[TrialProbe] = []
    for values in named:
        addresses = [each for each in (*usual, *values.addresses) if each in links]
        for ends in itertools.permutations(addresses, 2):
            way = (links[ends[0]], links[ends[1]])
            services = itertools.product((TCP, UDP), values.ports or unused)
            found += (TrialProbe(*ends, *service, *way) for service in services if way in ways)
    return evenly(list(dict.fromkeys(found)), _MOST_PROBES)


def _by_rule(obstacles: Obstacles, family: int) -> List[Values]:
    """Return some values of each rule, and no values for the rules that name none."""
    base = obstacles.base
    found = [Values([], obstacles.unused_ports(family)), Values([], [])]
    for rule in evenly(base.reachable, _MOST_PROBES):
        addresses, ports = base.values_of([rule], family)
        if addresses or ports:
            found.append(Values(evenly(addresses, 2 * _OF_EACH_RULE), evenly(ports, _OF_EACH_RULE)))
    return found


def _with_values(example: TrialProbe, values: Values, own: Container[str]) -> Iterator[TrialProbe]:
    others = [each for each in values.addresses if each not in own]
    sources = [example.source, *(others if example.incoming != NODE else ())]
    of_node = [each for each in values.addresses if each in own]
    destinations = [example.destination, *(of_node if example.outgoing == NODE else others)]
    services = [(example.protocol, example.port), *itertools.product((TCP, UDP), values.ports)]
    for source, destination, (protocol, port) in itertools.product(sources, destinations, services):
        yield example._replace(source=source, destination=destination, protocol=protocol, port=port)
