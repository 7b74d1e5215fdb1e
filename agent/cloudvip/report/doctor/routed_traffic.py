# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that other people's firewall rules let a router's traffic pass: each pair of interfaces, and each network.

A rule that drops all of one network and spares the others is taken as a quarantine, and gives only a warning. So does
a block between two subnets, unless the firewall has lost track of an interface.
"""

import os
from typing import Dict, FrozenSet, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base import process
from cloudvip.base.findings import OWN_RULE, PLAYBOOK, Finding, failure, warning
from cloudvip.base.fitness import DROPS_ROUTED, FLOW, Loss, losses_of
from cloudvip.base.netcopy import snapshot
from cloudvip.base.netcopy.constants import constants_of
from cloudvip.base.netcopy.fates import FirewallRule
from cloudvip.base.netcopy.tables import Table
from cloudvip.base.netcopy.traffic import (
    PARTLY,
    PASSES,
    UNDECIDED,
    Judgement,
    TrafficClass,
    judge,
    named_hosts,
    translated,
)
from cloudvip.base.netcopy.trial import Copy, Trial
from cloudvip.base.netdev import name_of
from cloudvip.core.router import rules
from cloudvip.core.router.settings import ANYWHERE, Permit, RoutedNetwork, Routing
from cloudvip.report.doctor import firewall, paths, ports
from cloudvip.report.doctor.firewall import listed
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.paths import ServedNetwork
from cloudvip.report.verdict import NOT_FORWARDING

_SUBJECT = paths.SUBJECT
_NETWORKS = "routed networks"
# The base chains of the router's table that change addresses. The others count, or drop what the inventory asks for.
_TRANSLATING = ("arriving", "postrouting", "leaving")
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


class _OfNetworks(NamedTuple):
    """The result for some routed networks. dropped: the flows that are failures. undecided: those that may be."""

    dropped: Dict[_Flow, Judgement]
    undecided: Dict[_Flow, Judgement]
    warnings: List[Finding]


def examine_interfaces(node: ExaminedNode, routing: Routing, partners: Partners) -> List[Finding]:
    """Report the interfaces that forward nothing. A sample stands for the networks, however many there are."""
    sample = paths.sample_of(routing)

    def work(trial: Trial) -> List[Finding]:
        return _Examination(node, trial, sample, partners).of_interfaces()

    return firewall.examine(node, _SUBJECT, lambda: _traffics(node, sample, partners), work, node.config.routed)


def examine_networks(node: ExaminedNode, routing: Routing, partners: Partners) -> List[Finding]:
    """Report the routed networks of which the firewall drops all traffic, or an entry of their filters."""

    def work(trial: Trial) -> List[Finding]:
        def examined(batch: Sequence[RoutedNetwork]) -> _OfNetworks:
            return _Examination(node, trial, paths.with_only(routing, batch), partners).of_networks()

        batches, untried = firewall.in_batches(routing.networks, examined)
        findings = list(_merged(node, batches))
        if untried:
            findings.append(firewall.out_of_time(_NETWORKS, f"{len(untried)} of {len(routing.networks)} networks"))
        return findings

    return firewall.examine(node, _NETWORKS, lambda: _traffics(node, routing, partners), work)


def _traffics(node: ExaminedNode, routing: Routing, partners: Partners) -> Iterator[TrafficClass]:
    return (each.traffic for each in _flows(paths.served_networks(node, routing), routing, partners))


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


def _with_translation(node: ExaminedNode, trial: Trial, routing: Routing) -> Trial:
    """Return a trial with the router's own SNAT and mappings. Raises CopyError.

    They are made anew for only these networks, because copying a table with thousands of them takes seconds.
    """
    chains = rules.chains_of(routing, node.interfaces, (), is_waiting=False)
    kept = {name: chain for name, chain in chains.items() if name in _TRANSLATING or name.startswith("chain ")}
    if kept.keys().isdisjoint(_TRANSLATING):
        return trial
    found = trial.snapshot

    def load(_copy: Copy) -> List[Table]:
        process.run(["nft", "--file", "-"], rules.table(kept).encode("utf-8"), rules.SECONDS)
        return snapshot.read(found.families).completed().tables

    without_firewall = Trial(found._replace(tables=[], ipsets=[], legacy={}), trial.deadline)
    loaded = without_firewall.in_copy([], load, is_traced=False)
    return Trial(found._replace(tables=[*found.tables, *loaded]), trial.deadline)


def _without_filters(routing: Routing) -> Routing:
    subnets = (
        subnet._replace(networks=tuple(each._replace(inbound=None, outbound=None) for each in subnet.networks))
        for subnet in routing.subnets
    )
    return routing._replace(subnets=tuple(subnets))


class _Examination:
    """Tries the flows of the subnets and networks of a Routing. The constructor and the methods raise CopyError."""

    def __init__(self, node: ExaminedNode, trial: Trial, routing: Routing, partners: Partners) -> None:
        self._node = node
        self._trial = _with_translation(node, trial, _without_filters(routing))
        self._flows = list(_flows(paths.served_networks(node, routing), routing, partners))
        self._judged = judge(self._trial, (each.traffic for each in self._flows))
        self._dropped = {flow: rule for flow in self._flows for rule in [self._judged[flow.traffic].rule] if rule}
        self._in_quarantine = self._quarantined()

    def of_interfaces(self) -> List[Finding]:
        dropped = self._without_quarantines()
        failures = list(self._renamed(dropped)) or list(self._without_zone(dropped)) or list(self._cut_off(dropped))
        warnings = self._warnings([flow for flow in self._flows if not flow.place.via])
        if failures:
            return [*failures, *warnings]
        return [*self._blocked_subnets(dropped), *warnings, *self._doubtful_interfaces()]

    def of_networks(self) -> _OfNetworks:
        flows = [flow for flow in self._flows if flow.place.via]
        open_ones = {flow.place.network for flow in flows if flow not in self._dropped}
        dropped = {}
        for flow in self._without_quarantines():
            # A network of which nothing passes is reported as a whole, and any other by the entries of its filter.
            is_dead = flow.place.network not in open_ones
            if flow.place.via and is_dead == (flow.permit is None):
                dropped[flow] = self._judged[flow.traffic]
        judged = {flow: self._judged[flow.traffic] for flow in flows}
        undecided = {flow: judgement for flow, judgement in judged.items() if judgement.result == UNDECIDED}
        return _OfNetworks(dropped, undecided, self._warnings(flows))

    def _without_quarantines(self) -> List[_Flow]:
        """Return the dropped flows. A quarantine explains the filter's entries too, and the answers."""
        excused = {(flow.place.network, str(self._dropped[flow])) for flow in self._in_quarantine}
        return [flow for flow, rule in self._dropped.items() if (flow.place.network, str(rule)) not in excused]

    def _warnings(self, flows: Sequence[_Flow]) -> List[Finding]:
        """Return a warning for each network of these flows that is in quarantine, or has a host that is."""
        blocked = {flow.place: self._dropped[flow] for flow in flows if flow in self._in_quarantine}
        for place, rule in self._banned_hosts(flows):
            blocked.setdefault(place, rule)
        return [paths.override_warning(place, f"{rule},")._replace(kind=OWN_RULE) for place, rule in blocked.items()]

    def _quarantined(self) -> Set[_Flow]:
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
        return {
            flow
            for flow, several in controls.items()
            if not any(self._dropped[flow].is_same(judged[each].rule) for each in several)
        }

    def _banned_hosts(self, flows: Sequence[_Flow]) -> Iterator[Tuple[ServedNetwork, FirewallRule]]:
        """Yield the networks that pass, each with a rule that drops everything of a host that the firewall names."""
        own = set(self._trial.snapshot.network.own_addresses)
        named = constants_of(self._trial.snapshot)
        passing = (flow for flow in flows if flow.permit is None and self._judged[flow.traffic].result == PASSES)
        tried: Dict[TrafficClass, ServedNetwork] = {}
        for flow in {(each.place.network, each.direction): each for each in passing}.values():
            for host in named_hosts(str(flow.place.network), own, named)[:_MOST_HOSTS]:
                if flow.direction == "outbound":
                    tried[flow.traffic._replace(source=translated(host, flow.traffic.source))] = flow.place
                else:
                    tried[flow.traffic._replace(destination=host)] = flow.place
        judged = judge(self._trial, tried)
        yield from ((place, rule) for traffic, place in tried.items() for rule in [judged[traffic].rule] if rule)

    def _renamed(self, dropped: Sequence[_Flow]) -> Iterator[Finding]:
        """Report the interfaces whose traffic the firewall drops only because they have a new name."""
        node = self._node
        named = {name_of(node.interfaces, vip): vip.interface for vip in node.by_interface.values()}
        old_names = {name: old for name, old in named.items() if name != old}
        concerned = [flow for flow in dropped if not flow.place.via and old_names.keys() & _interfaces(flow)]
        if not concerned:
            return
        now = self._trial.snapshot
        before = now._replace(tables=now.foreign_tables, network=now.network.renamed(old_names))
        traffics = {
            flow: flow.traffic._replace(interfaces=tuple(old_names.get(e or "", e) for e in flow.traffic.interfaces))
            for flow in concerned
        }
        judged = judge(Trial(before, self._trial.deadline), traffics.values())
        for name, old in sorted(old_names.items()):
            flows = [flow for flow in concerned if name in _interfaces(flow) and not judged[traffics[flow]].rule]
            if flows:
                rule = self._dropped[flows[0]]
                text = f"traffic routed through {name} is dropped by {rule}, which knows the interface as {old}"
                advice = f"{PLAYBOOK}; in firewall rules of your own, replace {old} with {name}"
                yield self._drops_all([name], text, advice)

    def _without_zone(self, dropped: Sequence[_Flow]) -> Iterator[Finding]:
        """Report the interfaces that are in no zone of firewalld, although the playbook has put each into one."""
        if not os.path.exists(_FIREWALLD_POLICY):
            return
        by_firewalld = (flow for flow in dropped if self._dropped[flow].table == _FIREWALLD)
        closed = {flow.place.interface for flow in by_firewalld if flow.direction == "inbound"}
        for name in sorted(closed):
            if not any(table.names(name) for table in self._trial.snapshot.tables if str(table) == _FIREWALLD):
                text = f"firewalld rejects new connections into {name}, which is in no zone"
                yield self._drops_all([name], text, PLAYBOOK)

    def _cut_off(self, dropped: Sequence[_Flow]) -> Iterator[Finding]:
        """Report the interfaces of which no flow passes. One without a route says nothing in their favour."""
        undecided = {flow.place.interface for flow in self._flows if self._judged[flow.traffic].result == UNDECIDED}
        names = sorted({flow.place.interface for flow in dropped} - undecided - self._forwarding())
        if names:
            of_first = [flow for flow in dropped if flow.place.interface == names[0]]
            rule = self._dropped[of_first[0]]
            text = f"all traffic routed through {' and '.join(names)} is dropped by {rule}"
            every = sorted({name for flow in self._flows for name in _interfaces(flow)})
            yield self._drops_all(names, text, remedy(rule, every))

    def _forwarding(self) -> Set[str]:
        """Return the interfaces through which some flow has passed."""
        passing = (flow for flow in self._flows if self._judged[flow.traffic].result in (PASSES, PARTLY))
        return {name for flow in passing for name in _interfaces(flow)}

    def _drops_all(self, names: Sequence[str], text: str, advice: str) -> Finding:
        finding = cut_off(self._node, names, text, advice)
        return finding._replace(losses=tuple(sorted(losses_of(finding.vips, DROPS_ROUTED))))

    def _blocked_subnets(self, dropped: Sequence[_Flow]) -> Iterator[Finding]:
        """Warn of two interfaces between which nothing passes, in either direction."""
        open_ones = {_interfaces(flow) for flow in self._flows if flow not in self._dropped}
        blocked = {_interfaces(flow): self._dropped[flow] for flow in dropped if flow.permit is None}
        for pair, rule in blocked.items():
            if len(pair) == 2 and pair not in open_ones:
                text = f"all traffic between {' and '.join(sorted(pair))} is dropped by {rule}"
                yield warning(_SUBJECT, text, remedy(rule, sorted(pair)))

    def _doubtful_interfaces(self) -> Iterator[Finding]:
        """Report the causes that may drop a subnet's flows, each with the groups of the interfaces that pass none."""
        node = self._node
        judged = {flow: self._judged[flow.traffic] for flow in self._flows}
        forwarding = self._forwarding()
        doubtful: Dict[str, List[_Flow]] = {}
        for flow, judgement in judged.items():
            is_relevant = not flow.place.via or flow.place.interface not in forwarding
            if judgement.result == UNDECIDED and is_relevant:
                doubtful.setdefault(judgement.cause, []).append(flow)
        for flows in doubtful.values():
            names = {flow.place.interface for flow in flows} - forwarding
            unknown = {vip.address for name in names for vip in node.vips_on(name, node.routed_vips)}
            finding = firewall.in_doubt(_SUBJECT, str(flows[0]), judged[flows[0]])
            yield finding._replace(groups=node.groups_of(unknown))


def _merged(node: ExaminedNode, batches: Sequence[_OfNetworks]) -> Iterator[Finding]:
    """Yield one failure for each group and cause, the warnings, and one finding for each cause of a doubt."""
    groups = {vip.address: name for name, group in node.config.groups.items() for vip in group.vips}
    vips = {name_of(node.interfaces, vip): vip.address for vip in reversed(node.routed_vips)}
    dropped: Dict[Tuple[str, str], Dict[Loss, str]] = {}
    doubtful: Dict[str, Finding] = {}
    for batch in batches:
        for flow, judgement in batch.dropped.items():
            vip = vips[flow.place.interface]
            dropped.setdefault((groups[vip], judgement.cause), {})[ports.loss_of(FLOW, vip, flow.traffic)] = str(flow)
        for flow, judgement in batch.undecided.items():
            doubtful.setdefault(judgement.cause, firewall.in_doubt(_NETWORKS, str(flow), judgement))
    for (group, cause), texts in dropped.items():
        named = listed(list(dict.fromkeys(texts.values())))
        yield ports.closed_to_clients(f"{cause} drops {named}", _OPEN_IT, group, texts.keys())
    yield from (each for batch in batches for each in batch.warnings)
    yield from doubtful.values()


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
