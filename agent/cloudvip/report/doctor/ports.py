# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the node's firewall admits the other nodes, and the clients at the ports that the inventory opens."""

import ipaddress
import zlib
from functools import partial
from typing import Any, Dict, Iterator, List, Mapping, Tuple

from cloudvip.base.findings import PLAYBOOK, Finding, Level, defect, ok, untested
from cloudvip.base.fitness import Loss
from cloudvip.base.netcopy.fates import NODE, Connection
from cloudvip.base.netcopy.packets import UDP
from cloudvip.base.netcopy.traffic import DROPPED, PASSES, UNROUTED, Judgement, TrafficClass, judge
from cloudvip.base.netcopy.trial import Trial
from cloudvip.base.netdev import name_of
from cloudvip.engines.peers import peers
from cloudvip.report.doctor import firewall
from cloudvip.report.doctor.firewall import Examined, listed
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import ENGINE, UNSERVED, WOULD_NOT

_SUBJECT = "ports"
_OF_PEERS = "firewall"
_REMEDY = f"{PLAYBOOK}; if the port stays closed, that rule is yours: open the port before it"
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


def _try_peers(names: Mapping[TrafficClass, str], trial: Trial) -> Examined:
    dropped: Dict[str, List[str]] = {}
    doubtful: Dict[str, Finding] = {}
    for traffic, judgement in judge(trial, names).items():
        if judgement.result == DROPPED:
            dropped.setdefault(judgement.cause, []).append(names[traffic])
        # The engine reports a peer to which there is no route.
        elif judgement.result not in (PASSES, UNROUTED):
            doubtful.setdefault(judgement.cause, firewall.in_doubt(_OF_PEERS, names[traffic], judgement))
    defects = [defect(_OF_PEERS, f"{cause} drops {listed(each)}", _PEERS_REMEDY) for cause, each in dropped.items()]
    return Examined([*defects, *doubtful.values()])


def examine_clients(node: ExaminedNode) -> Iterator[Finding]:
    """Report a failure for each group with a port that the firewall closes to all of its clients."""
    ports = _declared(node)
    if ports:
        found = firewall.examine(node, _SUBJECT, ports.keys, partial(_try_clients, node, ports))
        yield from found or [ok(_SUBJECT, "the firewall admits the clients of the VIPs")]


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


def _try_clients(node: ExaminedNode, ports: Mapping[TrafficClass, _Port], trial: Trial) -> Examined:
    groups = {vip.address: name for name, group in node.config.groups.items() for vip in group.vips}
    closed: Dict[Tuple[str, str], List[str]] = {}
    doubtful: Dict[str, Finding] = {}
    losses = []
    for traffic, judgement in judge(trial, ports).items():
        text = "{ports}/{protocol} of {address} for {source}".format_map(ports[traffic])
        if judgement.result == DROPPED:
            closed.setdefault((groups[traffic.destination], judgement.cause), []).append(text)
            losses.append(Loss(traffic.destination, cause_of(traffic)))
        # A client may have no route back, as one of the internet has in a closed network.
        elif judgement.result != PASSES and not (judgement.result == UNROUTED and _has_arrived(judgement)):
            doubtful.setdefault(judgement.cause, firewall.in_doubt(_SUBJECT, "port " + text, judgement))
    findings = [
        closed_to_clients(f"the firewall closes {_named(texts)} by {cause}", _REMEDY, group)
        for (group, cause), texts in closed.items()
    ]
    return Examined([*findings, *doubtful.values(), *_warnings(node, published(trial, list(ports)))], losses)


def _has_arrived(judgement: Judgement) -> bool:
    return bool(judgement.fate and judgement.fate.answer)


def closed_to_clients(text: str, remedy: str, group: str) -> Finding:
    # Reported under ENGINE, so that a run still serves the other ports and VIPs before it fails for this one.
    return Finding(Level.FAILURE, ENGINE, WOULD_NOT + text, remedy, kind=UNSERVED, groups=(group,))


def cause_of(traffic: TrafficClass) -> str:
    """Return a name for some traffic that is the same on all nodes, and short enough for a health message."""
    return "port {:x}".format(zlib.crc32(" ".join(traffic[:4]).encode()))


def published(trial: Trial, declared: List[TrafficClass]) -> List[TrafficClass]:
    """Return the ports at which destination NAT takes a stranger past the firewall's `from`."""
    tried = {}
    for traffic in declared:
        stranger = _IPV6_STRANGER if ":" in traffic.destination else _STRANGER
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
        yield untested(_SUBJECT, f"only the cloud's rules limit the clients, as {text}", _PUBLISHED_REMEDY)
    else:
        yield defect(_SUBJECT, f"{text}, so everyone can connect", _PUBLISHED_REMEDY)


def _named(texts: List[str]) -> str:
    return f"port{'s' if len(texts) > 1 else ''} {listed(texts)}"
