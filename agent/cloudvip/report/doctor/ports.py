# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the node's firewall admits the other nodes, and the clients at the ports that the inventory opens."""

import ipaddress
import zlib
from functools import partial
from typing import AbstractSet, Any, Dict, Iterator, List, Mapping, NamedTuple, Sequence, Set, Tuple

from cloudvip.base.config import Config
from cloudvip.base.findings import PLAYBOOK, Finding, Level, defect, ok, untested
from cloudvip.base.fitness import CLOSES_PORTS, PORT, Loss, condensed, losses_of
from cloudvip.base.netcopy.fates import NODE, Connection
from cloudvip.base.netcopy.packets import UDP
from cloudvip.base.netcopy.traffic import DROPPED, PARTLY, PASSES, UNROUTED, Judgement, TrafficClass, judge, span
from cloudvip.base.netcopy.trial import Trial
from cloudvip.base.netdev import name_of
from cloudvip.engines.peers import peers
from cloudvip.report.doctor import firewall
from cloudvip.report.doctor.firewall import listed
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import ENGINE, UNSERVED, WOULD_NOT

_SUBJECT = "ports"
_OF_PEERS = "firewall"
_PUBLISHED = "published ports"
_REMEDY = f"{PLAYBOOK}; if the port stays closed, that rule is yours: open the port before it"
_BAN_REMEDY = "if that ban is not wanted, lift it with the program that has made it"
_PEERS_REMEDY = (
    "if that rule is a ban daemon's, lift the ban and exempt the nodes; if it is yours, put a rule before it that "
    "accepts this traffic between the nodes (corosync: UDP 5405-5412, VRRP: IP protocol 112, conntrackd: UDP "
    f"3780-3796); otherwise {PLAYBOOK}"
)
# A client that no `from` names, unless it names everyone. The addresses are reserved for benchmarks.
_STRANGER = "198.18.0.1"
_IPV6_STRANGER = "2001:2::1"
# The port of the service `discard`, which a firewall has no reason to open.
_UNUSED_PORT = 9
_PUBLISHED_REMEDY = (
    "admit only those clients in the chain for forwarded packets, which for Docker is DOCKER-USER, or run the "
    "container in the host's network. If everyone may connect, write that into `from`"
)
_Port = Mapping[str, Any]


class _TriedPort(NamedTuple):
    """is_ban: a rule drops its only client, and treats other senders differently. is_published: see published()."""

    traffic: TrafficClass
    text: str
    judgement: Judgement
    is_ban: bool
    is_published: bool

    @property
    def passes(self) -> bool:
        # A client may have no route back, as one of the internet has in a closed network.
        has_arrived = self.judgement.fate is not None and self.judgement.fate.answer is not None
        return self.judgement.result == PASSES or (self.judgement.result == UNROUTED and has_arrived)

    @property
    def is_dropped(self) -> bool:
        return self.judgement.result == DROPPED


def examine_peers(node: ExaminedNode) -> Iterator[Finding]:
    """Report a defect for each rule that drops the cluster's own traffic, in either direction.

    A tracked connection survives the removal of its rule, so a closed port may go unnoticed until the next failover.
    """
    names = _peer_traffic(node)
    if names:
        yield from firewall.examine(node, _OF_PEERS, names.keys, partial(_try_peers, names))


def _peer_traffic(node: ExaminedNode) -> Dict[TrafficClass, str]:
    """Return the cluster's own traffic to and from each peer, with a label for the findings."""
    own = node.config.site.get("addresses", {}).get(node.config.node)
    interfaces = tuple(each.name for each in node.interfaces if own in each.addresses)
    if not interfaces:
        return {}
    found = {}
    for each in node.config.file.values().get("peer_traffic", ()):
        # Over UDP, each node sends its own packets and gets no replies, so `is_answered` is false.
        port = each["port"]
        traffic = TrafficClass("", "", each["protocol"], str(port or ""), interfaces, port, each["protocol"] != UDP)
        for address, name in peers(node.config).items():
            found[traffic._replace(source=address, destination=own)] = f"{each['name']} from {name}"
            found[traffic._replace(source=own, destination=address)] = f"{each['name']} to {name}"
    return found


def _try_peers(names: Mapping[TrafficClass, str], trial: Trial) -> List[Finding]:
    dropped: Dict[str, List[str]] = {}
    doubtful: Dict[str, Finding] = {}
    for traffic, judgement in judge(trial, names).items():
        if judgement.result == DROPPED:
            dropped.setdefault(judgement.cause, []).append(names[traffic])
        # The engine reports a peer to which there is no route.
        elif judgement.result not in (PASSES, UNROUTED):
            doubtful.setdefault(judgement.cause, firewall.in_doubt(_OF_PEERS, names[traffic], judgement))
    defects = [defect(_OF_PEERS, f"{cause} drops {listed(each)}", _PEERS_REMEDY) for cause, each in dropped.items()]
    return [*defects, *doubtful.values()]


def examine_clients(node: ExaminedNode) -> Iterator[Finding]:
    """Report a failure for each group with a port that the firewall closes to all of its clients, unless by a ban."""
    ports = _declared(node)
    if ports:
        found = firewall.examine(node, _SUBJECT, ports.keys, partial(_try_clients, node, ports), groups(node.config))
        yield from found or [ok(_SUBJECT, "the firewall admits the clients of the VIPs")]


def groups(config: Config) -> Set[str]:
    """Return the groups at whose VIPs the inventory opens ports."""
    addresses = {port["address"] for port in config.site.get("ports", ())}
    return {name for name, group in config.groups.items() if any(vip.address in addresses for vip in group.vips)}


def _declared(node: ExaminedNode) -> Dict[TrafficClass, _Port]:
    """Return the ports of the VIPs whose interfaces exist, by their traffic."""
    present = {each.name for each in node.interfaces}
    interfaces = {vip.address: name_of(node.interfaces, vip) for vip in node.vips}
    found = {}
    for port in node.config.site.get("ports", ()):
        usual = interfaces.get(port["address"])
        if usual in present:
            ways = (usual, *(name for name in node.client_interfaces if name != usual))
            found[TrafficClass(port["source"], port["address"], port["protocol"], port["ports"], ways)] = port
    return found


def _try_clients(node: ExaminedNode, ports: Mapping[TrafficClass, _Port], trial: Trial) -> List[Finding]:
    addresses = sorted({traffic.destination for traffic in ports})
    batches, untried = firewall.in_batches(addresses, partial(_try_vips, trial, ports))
    tried = [port for batch in batches for port in batch]
    findings = [*_closed(node, tried), *_doubtful(node, tried)]
    findings += _warnings(node, [port.traffic for port in tried if port.is_published])
    if untried:
        left = firewall.out_of_time(_SUBJECT, f"the ports of {len(untried)} of {len(addresses)} VIPs")
        findings.append(left._replace(groups=node.groups_of(set(untried))))
    return findings


def _try_vips(trial: Trial, ports: Mapping[TrafficClass, _Port], addresses: Sequence[str]) -> List[_TriedPort]:
    traffics = [traffic for traffic in ports if traffic.destination in addresses]
    judged = judge(trial, traffics)
    banned = _banned(trial, judged)
    bypassed = published(trial, traffics)
    texts = {each: "{ports}/{protocol} of {address} for {source}".format_map(ports[each]) for each in traffics}
    return [_TriedPort(each, texts[each], judged[each], each in banned, each in bypassed) for each in traffics]


def _banned(trial: Trial, judged: Mapping[TrafficClass, Judgement]) -> Set[TrafficClass]:
    """Return the ports of one client that a rule drops, although a stranger does not meet that rule."""
    controls = {}
    for traffic, judgement in judged.items():
        first, last = span(traffic.source)
        if first == last and judgement.rule and judgement.rule.text:
            controls[traffic] = judgement.rule, traffic._replace(source=_stranger(traffic))
    of_strangers = judge(trial, (control for _rule, control in controls.values()))
    return {traffic for traffic, (rule, control) in controls.items() if not rule.is_same(of_strangers[control].rule)}


def _stranger(traffic: TrafficClass) -> str:
    return _IPV6_STRANGER if ":" in traffic.destination else _STRANGER


def _closed(node: ExaminedNode, tried: Sequence[_TriedPort]) -> Iterator[Finding]:
    """Report the closed ports of each group by their causes. A VIP is not closed to everybody by bans alone."""
    group_of = {vip.address: name for name, group in node.config.groups.items() for vip in group.vips}
    maybe_open = {port.traffic.destination for port in tried if not port.is_dropped}
    closed: Dict[Tuple[str, str, bool], List[_TriedPort]] = {}
    for port in tried:
        if port.is_dropped:
            closed.setdefault((group_of[port.traffic.destination], port.judgement.cause, port.is_ban), []).append(port)
    for (group, cause, is_ban), ports in closed.items():
        named = _named([port.text for port in ports])
        losses = {loss_of(PORT, port.traffic.destination, port.traffic) for port in ports}
        if is_ban:
            ban = defect(_SUBJECT, f"the only client of {named} is banned by {cause}", _BAN_REMEDY)
            yield ban._replace(losses=tuple(sorted(condensed(losses))))
            continue
        all_closed = {port.traffic.destination for port in ports} - maybe_open
        losses.update(losses_of(all_closed, CLOSES_PORTS))
        yield closed_to_clients(f"the firewall closes {named} by {cause}", _REMEDY, group, losses)


def _doubtful(node: ExaminedNode, tried: Sequence[_TriedPort]) -> Iterator[Finding]:
    """Report the ports that may be dropped by their causes, each with the groups in which a VIP has no open port."""
    with_open_port = {port.traffic.destination for port in tried if port.passes or port.judgement.result == PARTLY}
    doubtful: Dict[str, List[_TriedPort]] = {}
    for port in tried:
        if not (port.passes or port.is_dropped):
            doubtful.setdefault(port.judgement.cause, []).append(port)
    for ports in doubtful.values():
        unknown = {port.traffic.destination for port in ports} - with_open_port
        finding = firewall.in_doubt(_SUBJECT, "port " + ports[0].text, ports[0].judgement)
        yield finding._replace(groups=node.groups_of(unknown))


def closed_to_clients(text: str, remedy: str, group: str, losses: AbstractSet[Loss]) -> Finding:
    # Reported under ENGINE, so that a run still serves the other ports and VIPs before it fails for this one.
    finding = Finding(Level.FAILURE, ENGINE, WOULD_NOT + text, remedy, kind=UNSERVED, groups=(group,))
    return finding._replace(losses=tuple(sorted(condensed(losses))))


def loss_of(kind: str, vip: str, traffic: TrafficClass) -> Loss:
    """Return the loss of a PORT or a FLOW, with a cause that is short enough for a health message."""
    return Loss(vip, "{} {:x}".format(kind, zlib.crc32(" ".join(traffic[:4]).encode())))


def published(trial: Trial, declared: List[TrafficClass]) -> List[TrafficClass]:
    """Return the ports at which destination NAT takes a stranger past the firewall's `from`."""
    tried = {}
    for traffic in declared:
        stranger = _stranger(traffic)
        others = (each for each in declared if each[1:4] == traffic[1:4])
        if not any(ipaddress.ip_address(stranger) in ipaddress.ip_network(each.source) for each in others):
            port = int(traffic.ports.partition("-")[0])
            tried[traffic] = Connection(stranger, traffic.destination, traffic.protocol, port, traffic.interfaces[0])
    fates = trial.fates(list(tried.values()))
    arrivals = {traffic: fates[connection].request.arrival for traffic, connection in tried.items()}
    forwarded = [traffic for traffic, arrival in arrivals.items() if arrival and arrival.place != NODE]
    # A node that admits everyone at any port has no firewall that could apply `from`.
    controls = {traffic: tried[traffic]._replace(port=_UNUSED_PORT) for traffic in forwarded}
    fates = trial.fates(list(controls.values()))
    return [traffic for traffic, control in controls.items() if fates[control].request.dropped_by]


def _warnings(node: ExaminedNode, bypassed: List[TrafficClass]) -> Iterator[Finding]:
    texts = sorted({f"{each.ports}/{each.protocol} of {each.destination}" for each in bypassed})
    if not texts:
        return
    text = f"destination NAT, as for a container, takes {_named(texts)} past the firewall's `from`"
    if node.config.site.get("has_security_rules"):
        yield untested(_PUBLISHED, f"only the cloud's rules limit the clients, as {text}", _PUBLISHED_REMEDY)
    else:
        yield defect(_PUBLISHED, f"{text}, so everyone can connect", _PUBLISHED_REMEDY)


def _named(texts: List[str]) -> str:
    return f"port{'s' if len(texts) > 1 else ''} {listed(texts)}"
