# SPDX-License-Identifier: GPL-3.0-or-later
"""List the node's listening sockets, and the ports that its firewall closes. The controller judges them."""

import contextlib
import re
from typing import Any, Dict, List, Tuple

from cloudvip.base import process
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.scan import closed_ports
from cloudvip.base.netdev import name_of, sysctl
from cloudvip.base.systemd import systemctl, unit_of_process
from cloudvip.core.services import all_services
from cloudvip.report.doctor import firewall
from cloudvip.report.doctor.node import ExaminedNode

_LISTENER = re.compile(r"(?m)^(tcp|udp) +(?:LISTEN|UNCONN) +\d+ +\d+ +(\S+):(\d+) (.*)")
_OWNER = re.compile(r'\("(.*?)",pid=(\d+)')
# A line of `systemctl list-sockets --show-types`, for a socket that activates a service.
_ACTIVATING = re.compile(r"(?m)^\S+:(\d+) +(Stream|Datagram) +\S+ +(\S+)\.service")
_SECONDS = 5.0
# Further VIPs are left out of `closed_at_vips`.
_MAX_VIPS = 64


def sockets(node: ExaminedNode) -> Dict[str, Any]:
    """Return the TCP `listeners`, the `udp_listeners`, and the ranges of ports that no client reaches.

    closed_at_vips: the ports by VIP and protocol, those of groups with services first. A missing VIP cannot be judged.
    vip_ports: the ports that the inventory opens, which doctor judges.
    ports_problem: why some of these cannot be read.
    """
    found: Dict[str, Any] = {"vip_ports": node.config.site.get("ports", [])}
    try:
        found.update(listeners())
        found["closed_at_vips"] = _closed_at_vips(node)
    except (CopyError, process.ProcessError) as error:
        found["ports_problem"] = str(error)
    return found


def listeners() -> Dict[str, List[Dict[str, Any]]]:
    """Return the listening TCP and UDP sockets, each with its program and systemd unit. Raises ProcessError.

    The controller looks for service ports that are closed, or taken on a standby. `cloudvip explain` looks up a port.
    """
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
    first, last = map(int, (sysctl("ip_local_port_range") or "32768 60999").split())
    udp = [dict(each, ephemeral=first <= each["port"] <= last) for each in found["udp"]]
    return {"listeners": found["tcp"], "udp_listeners": udp}


def _activated_units() -> Dict[Tuple[str, str], str]:
    """Return the service that each of systemd's sockets activates, by the socket's port and type."""
    listed = b""
    with contextlib.suppress(process.ProcessError):
        listed = systemctl(["list-sockets", "--show-types", "--full", "--no-legend"], _SECONDS)
    return {(port, kind): unit for port, kind, unit in _ACTIVATING.findall(listed.decode("utf-8", "replace"))}


def _closed_at_vips(node: ExaminedNode) -> Any:
    """Raises CopyError."""
    groups = sorted(node.config.groups.values(), key=lambda group: not all_services(node.config.file, group.name))
    present = {interface.name for interface in node.interfaces}
    ways = {
        vip.address: sorted(node.client_interfaces, key=name_of(node.interfaces, vip).__ne__)
        for vip in [vip for group in groups for vip in group.vips][:_MAX_VIPS]
        if name_of(node.interfaces, vip) in present
    }
    return firewall.remembered(node, "scan", tuple, lambda trial: closed_ports(trial, ways))
