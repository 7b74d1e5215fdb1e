# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that other people's firewall rules let a router's traffic pass: its networks, and the entries of their filters.

A rule that drops all of one network and spares the others is taken as a quarantine, and gives only a warning. So does
a block between two subnets, unless the firewall has lost track of an interface.
"""

import os
from typing import Dict, FrozenSet, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base.findings import OWN_RULE, PLAYBOOK, Finding, failure, warning
from cloudvip.base.fitness import Loss
from cloudvip.base.netcopy.constants import constants_of
from cloudvip.base.netcopy.fates import FirewallRule
from cloudvip.base.netcopy.traffic import (
    DROPPED,
    PASSES,
    UNDECIDED,
    Judgement,
    TrafficClass,
    judge,
    named_hosts,
    translated,
)
from cloudvip.base.netcopy.trial import Trial
from cloudvip.base.netdev import name_of
from cloudvip.core.router.settings import ANYWHERE, Permit, RoutedNetwork, Routing
from cloudvip.report.doctor import firewall, paths, ports
from cloudvip.report.doctor.firewall import Examined, listed
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.paths import ServedNetwork
from cloudvip.report.verdict import NOT_FORWARDING

_SUBJECT = paths.SUBJECT
_FIREWALLD = "inet firewalld"
# This file exists if the playbook manages firewalld.
_FIREWALLD_POLICY = "/etc/firewalld/policies/cloudvip-peers.xml"
_KEEP = "# and for the next boot, where these rules come from"
# How many named hosts of one network are tried. A blocklist may have thousands.
_MOST_HOSTS = 4
_DOCKER_USER = "DOCKER-USER"
_OPEN_IT = (
    "let that traffic pass before that rule, or take it out of the inventory; cloudvip explain follows a connection"
)
# Maps each routed interface to the interfaces to which it may forward packets.
Partners = Mapping[str, Sequence[str]]


class _Flow(NamedTuple):
    """The connections that a network opens, or that are opened to it, through the interface `other`.

    permit: an entry of the network's filter; None stands for any connection.
    """

    place: ServedNetwork
    direction: str
    other: str
    permit: Optional[Permit]
    traffic: TrafficClass

    def __str__(self) -> str:
        if self.permit is None:
            return f"all traffic of {self.place}"
        service = f"{self.permit.ports}/{self.permit.protocol}".lstrip("/")
        return f"{service} of `{self.direction}` of {self.place.name}"


def examine(node: ExaminedNode, routing: Routing, partners: Partners) -> List[Finding]:
    def flows() -> List[_Flow]:
        return list(_flows(paths.served_networks(node, routing), routing, partners))

    def work(trial: Trial) -> Examined:
        return _Examination(node, trial, flows()).result()

    return firewall.examine(node, _SUBJECT, lambda: (each.traffic for each in flows()), work, is_routed=True)


def cut_off(node: ExaminedNode, names: Sequence[str], text: str, advice: str) -> Finding:
    """Return the failure that nothing is routed through these interfaces."""
    vips = [vip for name in names for vip in node.vips_on(name, node.routed_vips)]
    return node.cannot_serve(vips, failure(_SUBJECT, text, advice)._replace(kind=NOT_FORWARDING))


def _flows(places: Sequence[ServedNetwork], routing: Routing, partners: Partners) -> Iterator[_Flow]:
    """Yield the traffic that the router has to forward from and to each of the networks that it serves."""
    subnets = {place.interface: str(place.network) for place in reversed(places)}
    networks = {each.known_as: each for each in routing.networks}
    for place in places:
        if place.interface not in partners:
            continue
        network = networks.get(str(place.network)) if place.via else None
        # A NAT gateway with one interface sends its clients' packets wherever its routes lead.
        beyond = {other: subnets[other] for other in partners[place.interface] if other in subnets} or {"": ANYWHERE}
        for direction in ("outbound", "inbound"):
            yield from _flows_in_direction(place, network, direction, beyond)


def _flows_in_direction(
    place: ServedNetwork, network: Optional[RoutedNetwork], direction: str, beyond: Dict[str, str]
) -> Iterator[_Flow]:
    """Yield one flow for each subnet beyond the router, and one for each of the network's permits.

    beyond: the subnet behind each interface to which `place` is routed. An empty name stands for any interface.
    """
    for other, subnet in beyond.items():
        if other or direction == "outbound":
            yield _flow(place, network, direction, other, None, subnet)
    # Each permit is tried with one of the subnets, unless it names its peers.
    (other, subnet), *_rest = beyond.items()
    for permit in getattr(network, direction, None) or ():
        if permit.peer == ANYWHERE:
            yield _flow(place, network, direction, other, permit, subnet)
        else:
            yield _flow(place, network, direction, "", permit, permit.peer)


def _flow(
    place: ServedNetwork,
    network: Optional[RoutedNetwork],
    direction: str,
    other: str,
    permit: Optional[Permit],
    peer: str,
) -> _Flow:
    service = (permit.protocol, permit.ports) if permit else ("", "")
    if direction == "outbound":
        source = network.destination if network else str(place.network)
        traffic = TrafficClass(source, peer, *service, (place.interface,))
    else:
        traffic = TrafficClass(peer, str(place.network), *service, (other or None,))
    return _Flow(place, direction, other, permit, traffic)


class _Examination:
    """Sorts the flows that are dropped by their causes. The constructor and result() raise CopyError."""

    def __init__(self, node: ExaminedNode, trial: Trial, flows: Sequence[_Flow]) -> None:
        self._node = node
        self._trial = trial
        self._flows = flows
        self._judged = judge(trial, (each.traffic for each in flows))
        self._dropped = {flow: rule for flow in flows for rule in [_rule_of(self._judged[flow.traffic])] if rule}

    def result(self) -> Examined:
        quarantined = self._quarantined()
        warnings = {
            flow.place.network: paths.override_warning(flow.place, f"{self._dropped[flow]},")._replace(kind=OWN_RULE)
            for flow in quarantined
        }
        for place, rule in self._banned_hosts():
            warnings.setdefault(place.network, paths.override_warning(place, f"{rule},")._replace(kind=OWN_RULE))
        # A quarantine also drops the filter's entries, and the answers of the other direction.
        excused = {(flow.place.network, str(self._dropped[flow])) for flow in quarantined}
        dropped = [flow for flow, rule in self._dropped.items() if (flow.place.network, str(rule)) not in excused]
        of_interfaces = (
            list(self._renamed(dropped)) or list(self._without_zone(dropped)) or list(self._cut_off(dropped))
        )
        if of_interfaces:
            return Examined([*of_interfaces, *warnings.values()])
        failures, losses = self._declared(dropped)
        return Examined([*failures, *self._blocked_subnets(dropped), *warnings.values(), *self._undecided()], losses)

    def _quarantined(self) -> List[_Flow]:
        """Return the flows of whole networks that a rule drops, although it spares other senders or receivers."""
        subnets = {flow.place.interface: str(flow.place.network) for flow in self._flows if not flow.place.via}
        controls: Dict[_Flow, List[TrafficClass]] = {}
        for flow in (each for each, rule in self._dropped.items() if each.permit is None and rule.text):
            neighbours = [subnets[flow.place.interface]] if flow.place.via and flow.place.interface in subnets else []
            if flow.direction == "outbound":
                controls[flow] = [flow.traffic._replace(source=each) for each in (*neighbours, ANYWHERE)]
            elif neighbours:
                controls[flow] = [flow.traffic._replace(destination=neighbours[0])]
        judged = judge(self._trial, (each for several in controls.values() for each in several))
        return [
            flow
            for flow, several in controls.items()
            if not any(self._dropped[flow].is_same(_rule_of(judged[each])) for each in several)
        ]

    def _banned_hosts(self) -> Iterator[Tuple[ServedNetwork, FirewallRule]]:
        """Yield the networks that pass, each with a rule that drops everything of a host that the firewall names."""
        snapshot = self._trial.snapshot
        own = set(snapshot.network.own_addresses)
        named = constants_of(snapshot)
        passing = (flow for flow in self._flows if flow.permit is None and self._judged[flow.traffic].result == PASSES)
        tried: Dict[TrafficClass, ServedNetwork] = {}
        for flow in {(each.place.network, each.direction): each for each in passing}.values():
            for host in named_hosts(str(flow.place.network), own, named)[:_MOST_HOSTS]:
                if flow.direction == "outbound":
                    tried[flow.traffic._replace(source=translated(host, flow.traffic.source))] = flow.place
                else:
                    tried[flow.traffic._replace(destination=host)] = flow.place
        judged = judge(self._trial, tried)
        yield from ((place, rule) for traffic, place in tried.items() for rule in [_rule_of(judged[traffic])] if rule)

    def _renamed(self, dropped: Sequence[_Flow]) -> Iterator[Finding]:
        """Report the interfaces whose traffic the firewall drops only because they have a new name."""
        node = self._node
        named = {name_of(node.interfaces, vip): vip.interface for vip in node.by_interface.values()}
        old_names = {name: old for name, old in named.items() if name != old}
        concerned = [flow for flow in dropped if not flow.place.via and old_names.keys() & _interfaces(flow)]
        if not concerned:
            return
        snapshot = self._trial.snapshot
        before = snapshot._replace(tables=snapshot.foreign_tables, network=snapshot.network.renamed(old_names))
        traffics = {
            flow: flow.traffic._replace(interfaces=tuple(old_names.get(e or "", e) for e in flow.traffic.interfaces))
            for flow in concerned
        }
        judged = judge(Trial(before, self._trial.deadline), traffics.values())
        for name, old in sorted(old_names.items()):
            flows = [flow for flow in concerned if name in _interfaces(flow) and not _rule_of(judged[traffics[flow]])]
            if flows:
                rule = self._dropped[flows[0]]
                text = f"traffic routed through {name} is dropped by {rule}, which knows the interface as {old}"
                advice = f"{PLAYBOOK}; in firewall rules of your own, replace {old} with {name}"
                yield cut_off(node, [name], text, advice)

    def _without_zone(self, dropped: Sequence[_Flow]) -> Iterator[Finding]:
        """Report the interfaces that are in no zone of firewalld, although the playbook has put each into one."""
        if not os.path.exists(_FIREWALLD_POLICY):
            return
        by_firewalld = (flow for flow in dropped if self._dropped[flow].table == _FIREWALLD)
        closed = {flow.place.interface for flow in by_firewalld if flow.direction == "inbound"}
        for name in sorted(closed):
            if not any(table.names(name) for table in self._trial.snapshot.tables if str(table) == _FIREWALLD):
                text = f"firewalld rejects new connections into {name}, which is in no zone"
                yield cut_off(self._node, [name], text, PLAYBOOK)

    def _cut_off(self, dropped: Sequence[_Flow]) -> Iterator[Finding]:
        """Report the interfaces of which no flow passes."""
        open_ones = {flow.place.interface for flow in self._flows if flow not in self._dropped}
        names = sorted({flow.place.interface for flow in dropped} - open_ones)
        if names:
            of_first = [flow for flow in dropped if flow.place.interface == names[0]]
            rule = self._dropped[of_first[0]]
            text = f"all traffic routed through {' and '.join(names)} is dropped by {rule}"
            every = sorted({name for flow in self._flows for name in _interfaces(flow)})
            yield cut_off(self._node, names, text, remedy(rule, every))

    def _declared(self, dropped: Sequence[_Flow]) -> Tuple[List[Finding], List[Loss]]:
        """Return the failures and losses of the filters' entries, and of routed networks of which nothing passes."""
        node = self._node
        open_ones = {flow.place.network for flow in self._flows if flow not in self._dropped}
        groups = {vip.address: name for name, group in node.config.groups.items() for vip in group.vips}
        texts: Dict[Tuple[str, str], Dict[str, None]] = {}
        losses = set()
        for flow in dropped:
            is_dead = bool(flow.place.via) and flow.place.network not in open_ones
            if is_dead if flow.permit is None else not is_dead:
                vip = node.vips_on(flow.place.interface, node.routed_vips)[0].address
                texts.setdefault((groups[vip], self._judged[flow.traffic].cause), {})[str(flow)] = None
                losses.add(Loss(vip, ports.cause_of(flow.traffic)))
        failures = [
            ports.closed_to_clients(f"{cause} drops {listed(list(each))}", _OPEN_IT, group)
            for (group, cause), each in texts.items()
        ]
        return failures, sorted(losses)

    def _blocked_subnets(self, dropped: Sequence[_Flow]) -> Iterator[Finding]:
        """Warn of two interfaces between which nothing passes, in either direction."""
        open_ones = {_interfaces(flow) for flow in self._flows if flow not in self._dropped}
        blocked = {_interfaces(flow): self._dropped[flow] for flow in dropped if flow.permit is None}
        for pair, rule in blocked.items():
            if len(pair) == 2 and pair not in open_ones:
                text = f"all traffic between {' and '.join(sorted(pair))} is dropped by {rule}"
                yield warning(_SUBJECT, text, remedy(rule, sorted(pair)))

    def _undecided(self) -> Iterator[Finding]:
        causes: Set[str] = set()
        for flow in self._flows:
            judgement = self._judged[flow.traffic]
            if judgement.result == UNDECIDED and judgement.cause not in causes:
                causes.add(judgement.cause)
                yield firewall.in_doubt(_SUBJECT, str(flow), judgement)


def _rule_of(judgement: Judgement) -> Optional[FirewallRule]:
    return judgement.fate.last.dropped_by if judgement.fate and judgement.result == DROPPED else None


def _interfaces(flow: _Flow) -> FrozenSet[str]:
    return frozenset(filter(None, (flow.place.interface, flow.other)))


def remedy(rule: FirewallRule, interfaces: Sequence[str]) -> str:
    """Return the command or advice that makes a rule's base chain accept all traffic between these interfaces."""
    if "ufw-before-forward" in rule.chains:
        return f"{PLAYBOOK}; with firewall_provider = none: ufw route allow in on ONE out on OTHER"
    if rule.table == _FIREWALLD:
        return f"{PLAYBOOK}; with firewall_provider = none, add a policy to firewalld that lets them through"
    if rule.program == "nft":
        names = ", ".join(interfaces)
        accept = f"iifname {{ {names} }} oifname {{ {names} }} accept"
        return f"nft 'insert rule {rule.table} {rule.base} {accept}'; {_KEEP}"
    names = " ".join(interfaces)
    # DOCKER-USER is the chain that Docker reserves for user rules. The rule need not be made persistent: Docker sets a
    # DROP policy only if it enables forwarding itself, and at the next boot our sysctl settings do that first.
    is_docker = _DOCKER_USER in rule.chains
    accept = f"{rule.program} -t {rule.table} -I {_DOCKER_USER if is_docker else rule.base} -i $i -o $o -j ACCEPT"
    command = f"for i in {names}; do for o in {names}; do {accept}; done; done"
    return command if is_docker else f"{command}; {_KEEP}"
