# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the node's firewall admits the other nodes, and the clients at the ports that the inventory opens."""

import contextlib
import ipaddress
import zlib
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from cloudvip.base import port_sets
from cloudvip.base.findings import PLAYBOOK, Finding, Level, defect, ok, untested
from cloudvip.base.fitness import Loss
from cloudvip.base.netdev import name_of
from cloudvip.base.packet_filter import DOCKER_USER, BaseChain, Packet, Ruleset
from cloudvip.base.process import ProcessError, TimedOutError
from cloudvip.engines.peers import peers
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.router import probe_failure
from cloudvip.report.verdict import ENGINE, UNSERVED, WOULD_NOT

_SUBJECT = "ports"
_REMEDY = f"{PLAYBOOK}; if the port stays closed, a rule or a firewall of your own closes it: open it there"
_SHOWN = 3
# A client that no `from` names, unless it names everyone. The addresses are reserved for benchmarks.
_STRANGER, _IPV6_STRANGER = "198.18.0.1", "2001:2::1"
_PUBLISHED_REMEDY = (
    f"admit only those clients in the chain for forwarded packets, which for Docker is {DOCKER_USER}, or run the "
    "container in the host's network. If everyone may connect, write that into `from`"
)
_Port = Mapping[str, Any]


def examine_peers(node: ExaminedNode) -> Iterator[Finding]:
    """Report a defect for each kind of peer traffic that the firewall is certain to drop.

    A tracked connection survives the removal of its rule, so a closed port may go unnoticed until the next failover.
    """
    own = node.config.site.get("addresses", {}).get(node.config.node)
    packets = {
        Packet(interface.name, "", address, each["protocol"], each["port"]): f"{each['name']} from {name}"
        for each in node.config.file.values().get("peer_traffic", ())
        for interface in node.interfaces
        for address, name in peers(node.config).items()
        if own in interface.addresses and ":" not in address
    }
    # If the firewall rules cannot be read, report nothing.
    with contextlib.suppress(ProcessError):
        for packet, chain in Ruleset().dropped_packets(packets).items() if packets else ():
            remedy = f"if that chain is yours, open the ports of docs/installation.md there; otherwise {PLAYBOOK}"
            yield defect("firewall", f"{packets[packet]} is dropped by {chain}", remedy)


def examine_clients(node: ExaminedNode) -> Iterator[Finding]:
    """Report a failure for each group with a port that the firewall is certain to close to all of its clients."""
    ports = node.config.site.get("ports", ())
    if not ports or not node.interfaces:
        return
    try:
        ruleset = Ruleset()
        found = [finding for group in node.config.groups for finding in _examine_group(node, ruleset, group, ports)]
        found += [] if node.only_failures else _examine_published(node, ruleset, ports)
    except ProcessError as error:
        # A holder must not give way to a node that only has not noticed the same defect in time.
        if node.only_failures and isinstance(error, TimedOutError):
            found = [probe_failure(_SUBJECT, error)]
        else:
            found = [untested(_SUBJECT, "the firewall's rules for the VIPs' ports cannot be read", str(error))]
    yield from found or [ok(_SUBJECT, "the firewall admits the clients of the VIPs")]


def _examine_group(node: ExaminedNode, ruleset: Ruleset, group: str, ports: Sequence[_Port]) -> Iterator[Finding]:
    interfaces = {vip.address: name_of(node.interfaces, vip) for vip in node.config.groups[group].vips}
    closed: Dict[str, List[str]] = {}
    doubtful: Dict[str, List[str]] = {}
    for port in (port for port in ports if port["address"] in interfaces):
        packet = Packet(interfaces[port["address"]], "", port["source"], port["protocol"], 0, port["address"])
        wanted = port_sets.parse(port["ports"])
        suspect = _closing(ruleset.closed_ports(packet, skips_undecided=True), wanted)
        if suspect:
            chain = _closing(ruleset.closed_ports(packet._replace(other_incoming=node.client_interfaces)), wanted)
            text = "{ports}/{protocol} of {address} for {source}".format_map(port)
            (closed if chain else doubtful).setdefault(str(chain or suspect), []).append(text)
            if chain:
                node.closed_ports.add(Loss(port["address"], _cause_of(port)))
    for where, texts in closed.items():
        # Reported under ENGINE, so that a run still serves the other ports and VIPs before it fails for this one.
        text = f"{WOULD_NOT}the firewall closes {_named(texts)} in {where}"
        yield Finding(Level.FAILURE, ENGINE, text, _REMEDY, kind=UNSERVED, groups=(group,))
    for where, texts in doubtful.items():
        yield untested(_SUBJECT, f"the firewall may close {_named(texts)} in {where}", f"try it as a client; {_REMEDY}")


def _cause_of(port: _Port) -> str:
    """Return a short name for a port and its clients, because a node's fitness has to fit into a packet."""
    return "port {:x}".format(zlib.crc32("{ports}/{protocol} {source}".format_map(port).encode()))


def _examine_published(node: ExaminedNode, ruleset: Ruleset, ports: Sequence[_Port]) -> Iterator[Finding]:
    """Yield a finding for the ports that a container publishes, so that the firewall does not apply their `from`."""
    texts = []
    for vip in node.vips:
        own = [port for port in ports if port["address"] == vip.address]
        stranger = _IPV6_STRANGER if vip.ipv6 else _STRANGER
        for_all = [port for port in own if ipaddress.ip_address(stranger) in ipaddress.ip_network(port["source"])]
        for port in own:
            public = (port_sets.parse(each["ports"]) for each in for_all if each["protocol"] == port["protocol"])
            packet = Packet(name_of(node.interfaces, vip), "", port["source"], port["protocol"], 0, vip.address)
            # The rules are already evaluated for the client's packet, so a port without NAT costs nothing more.
            limited = port_sets.parse(port["ports"]) & ~port_sets.union(public) & ruleset.translated_ports(packet)
            client = port["source"].partition("/")[0]
            if limited and limited & ruleset.published_ports(packet._replace(source=stranger), client):
                texts.append("{ports}/{protocol} of {address}".format_map(port))
    if texts:
        text = f"destination NAT, as for a container, takes {_named(sorted(set(texts)))} past the firewall's `from`"
        if node.config.site.get("has_security_rules"):
            yield untested(_SUBJECT, f"only the cloud's rules limit the clients, as {text}", _PUBLISHED_REMEDY)
        else:
            yield defect(_SUBJECT, f"{text}, so everyone can connect", _PUBLISHED_REMEDY)


def _closing(chains: Sequence[Tuple[int, BaseChain]], wanted: int) -> Optional[BaseChain]:
    return next((chain for ports, chain in chains if ports & wanted), None)


def _named(texts: Sequence[str]) -> str:
    more = f" and {len(texts) - _SHOWN} more" if len(texts) > _SHOWN else ""
    return f"port{'s' if len(texts) > 1 else ''} {', '.join(texts[:_SHOWN])}{more}"
