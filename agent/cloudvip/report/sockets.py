# SPDX-License-Identifier: GPL-3.0-or-later
"""List the node's listening sockets, and the ports that its firewall closes. The controller judges them."""

import contextlib
import re
from typing import Any, Dict, Iterator, List, Tuple

from cloudvip.base import port_sets, process
from cloudvip.base.netdev import name_of, sysctl
from cloudvip.base.packet_filter import ANYONE, Packet, Ruleset
from cloudvip.base.systemd import systemctl, unit_of_process
from cloudvip.core.services import all_services
from cloudvip.report.doctor.node import ExaminedNode

_LISTENER = re.compile(r"(?m)^(tcp|udp) +(?:LISTEN|UNCONN) +\d+ +\d+ +(\S+):(\d+) (.*)")
_OWNER = re.compile(r'\("(.*?)",pid=(\d+)')
# A line of `systemctl list-sockets --show-types`, for a socket that activates a service.
_ACTIVATING = re.compile(r"(?m)^\S+:(\d+) +(Stream|Datagram) +\S+ +(\S+)\.service")
_SECONDS = 5.0
# Each VIP costs two passes over all rules. Further VIPs are left out of `closed_at_vips`.
_MAX_VIPS = 64
_Ranges = List[Tuple[int, int]]


def sockets(node: ExaminedNode) -> Dict[str, Any]:
    """Return the TCP `listeners`, the `udp_listeners`, and the ranges of ports that no client reaches.

    closed_ports: the TCP ports that are closed for IPv4 on all interfaces of VIPs, whatever the address.
    closed_at_vips: the ports by VIP and protocol, in groups with services. A missing VIP cannot be judged.
    vip_ports: the ports that the inventory opens, which doctor judges.
    ports_problem: why some of these cannot be read.
    """
    found: Dict[str, Any] = {"vip_ports": node.config.site.get("ports", [])}
    try:
        found.update(_listeners())
        ruleset, names = Ruleset(), {name_of(node.interfaces, vip) for vip in node.vips}
        opened = (port_sets.ALL ^ _closed(ruleset, Packet(name, "", ANYONE, "tcp")) for name in names)
        found["closed_ports"] = port_sets.ranges(port_sets.ALL ^ port_sets.union(opened))
        found["closed_at_vips"] = dict(_closed_at_vips(node, ruleset))
    except process.ProcessError as error:
        found["ports_problem"] = str(error)
    return found


def _listeners() -> Dict[str, List[Dict[str, Any]]]:
    shown = process.run(["ss", "--listening", "--tcp", "--udp", "--numeric", "--processes"]).decode("utf-8", "replace")
    found: Dict[str, List[Dict[str, Any]]] = {"tcp": [], "udp": []}
    of_systemd = []
    for protocol, address, port, rest in _LISTENER.findall(shown):
        # systemd keeps a socket open after it has passed it to a service.
        for program, pid in sorted(_OWNER.findall(rest), key=lambda owner: owner[1] == "1")[:1]:
            listener = {"address": re.sub(r"[][]", "", address), "port": int(port), "program": program}
            listener["unit"] = unit_of_process(pid)
            found[protocol].append(listener)
            if pid == "1":
                of_systemd.append((listener, (port, "Stream" if protocol == "tcp" else "Datagram")))
    activated = _activated_units() if of_systemd else {}
    for listener, key in of_systemd:
        listener["unit"] = activated.get(key, "")
    # A program that only sends, to syslog for example, has an unconnected UDP socket too, at a port of this range.
    ephemeral = port_sets.parse("-".join((sysctl("ip_local_port_range") or "32768 60999").split()))
    udp = [dict(each, ephemeral=bool(ephemeral >> each["port"] & 1)) for each in found["udp"]]
    return {"listeners": found["tcp"], "udp_listeners": udp}


def _activated_units() -> Dict[Tuple[str, str], str]:
    """Return the service that each of systemd's sockets activates, by the socket's port and type."""
    listed = b""
    with contextlib.suppress(process.ProcessError):
        listed = systemctl(["list-sockets", "--show-types", "--full", "--no-legend"], _SECONDS)
    return {(port, kind): unit for port, kind, unit in _ACTIVATING.findall(listed.decode("utf-8", "replace"))}


def _closed(ruleset: Ruleset, packet: Packet) -> int:
    return port_sets.union(ports for ports, _chain in ruleset.closed_ports(packet))


def _closed_at_vips(node: ExaminedNode, ruleset: Ruleset) -> Iterator[Tuple[str, Dict[str, _Ranges]]]:
    config, names = node.config, node.client_interfaces
    vips = [vip for name, group in config.groups.items() if all_services(config.file, name) for vip in group.vips]
    for vip in vips[:_MAX_VIPS]:
        packets = [Packet(names[0], "", ANYONE, protocol, 0, vip.address, names) for protocol in ("tcp", "udp")]
        # Destination NAT may lead clients from another port to one that is closed to them.
        if not any(map(ruleset.translated_ports, packets)):
            yield vip.address, {packet.protocol: port_sets.ranges(_closed(ruleset, packet)) for packet in packets}
