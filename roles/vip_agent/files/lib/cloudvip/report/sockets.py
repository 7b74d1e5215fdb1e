# SPDX-License-Identifier: GPL-3.0-or-later
"""List the node's listening and firewalled TCP ports. The controller compares a standby's with the holder's."""

import re
from typing import Any, Dict

from cloudvip.base import process
from cloudvip.base.netdev import name_of
from cloudvip.base.packet_filter import Packet, Ruleset
from cloudvip.base.systemd import unit_of_process
from cloudvip.report.doctor.node import ExaminedNode

_LISTENER = re.compile(r'(?m)^LISTEN +\d+ +\d+ +(\S+):(\d+) .*?\("(.*?)",pid=(\d+)')
# Each range costs one evaluation of all rules. Ports beyond the last range count as open.
_MAX_RANGES = 100


def sockets(node: ExaminedNode) -> Dict[str, Any]:
    """Return the `listeners`, and the ranges of `closed_ports`, which no client reaches on any interface of a VIP.

    If either cannot be read, `ports_problem` says why.
    """
    found: Dict[str, Any] = {}
    try:
        shown = process.run(["ss", "--listening", "--tcp", "--numeric", "--processes"]).decode("utf-8", "replace")
        found["listeners"] = [
            {"address": address.strip("[]"), "port": int(port), "program": program, "unit": unit_of_process(pid)}
            for address, port, program, pid in _LISTENER.findall(shown)
        ]
        ruleset, names = Ruleset(), {name_of(node.interfaces, vip) for vip in node.vips}
        # All ports between two that the rules name are treated alike.
        edges = sorted({1, 65536, *(port + step for port in ruleset.named_ports() for step in (0, 1))})[:_MAX_RANGES]
        found["closed_ports"] = [
            (first, end - 1)
            for first, end in zip(edges, edges[1:])
            if all(ruleset.dropped_packets([Packet(name, "", "unknown", "tcp", first)]) for name in names)
        ]
    except process.ProcessError as error:
        found["ports_problem"] = str(error)
    return found
