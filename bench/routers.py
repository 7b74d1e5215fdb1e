# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how conntrack entries slow a router's failover, and how routed networks slow a playbook run."""

from __future__ import annotations

import contextlib
import copy
import json
import re
import shutil
import time
from typing import Any

import yaml

from bench.failover import until
from bench.measures import turns
from bench.rig import CACHE, COMMAND, ROOT, BenchError, Node, host, new_lab
from bench.stats import Measure, Series
from lab.connections import held
from lab.control import Control
from lab.probe import client_socket

NODES = ("vr1", "vr2")
_INVENTORY = CACHE / "routers"
_CONNECTIONS = 10_000
_MANY = 100_000
_CUSTOMERS = 2000
_FILTERS = {
    "inbound": [{"port": 443}, {"port": 5666, "from": "172.20.136.16/28"}, {"protocol": "icmp"}],
    "outbound": [{"port": 514, "protocol": "udp", "to": "172.20.136.20"}],
}
# The destination ports to which each UDP socket sends. Keep them few: when conntrackd inserts an entry, the kernel
# compares it with all entries that have the same source port.
_PORTS = range(10_000, 10_100)


def filtered_customers(count: int) -> list[dict[str, Any]]:
    """Return this many entries of a VIP's `networks`, each mapped and filtered."""
    # Each gets a copy of the filters, or YAML would write aliases, which are quicker to read.
    return [
        {
            "name": f"c{n}",
            "destination": f"10.{100 + n // 256}.{n % 256}.0/24",
            "mapped_to": f"100.{64 + n // 256}.{n % 256}.0/24",
            **copy.deepcopy(_FILTERS),
        }
        for n in range(1, count + 1)
    ]


class Routers:
    """A cluster of two routers, built from the inventory `lab-customers`. The methods raise BenchError."""

    def __init__(self, engine: str = "keepalived") -> None:
        shutil.rmtree(_INVENTORY, ignore_errors=True)
        shutil.copytree(ROOT / "inventory" / "lab-customers", _INVENTORY)
        hosts = yaml.safe_load((_INVENTORY / "hosts.yml").read_text(encoding="utf-8"))
        del hosts["cloudvip"]["children"]["vrouters"]["hosts"]["vr3"]
        (_INVENTORY / "hosts.yml").write_text(yaml.safe_dump(hosts), encoding="utf-8")
        self._file = _INVENTORY / "group_vars" / "vrouters.yml"
        self._settings = {**yaml.safe_load(self._file.read_text(encoding="utf-8")), "cloudvip_engine": engine}
        self._first_customer = self._settings["cloudvip_vips"][1]["networks"][0]
        new_lab("--topology", "customers", "--nodes", str(len(NODES)))
        self.control = Control()
        self.play("site.yml", 1)

    def play(self, playbook: str, customers: int) -> float:
        """Run a playbook with this many customer networks routed via one VIP, and return its duration in seconds."""
        return self._play(playbook, [self._first_customer, *filtered_customers(customers - 1)])

    def remove_customers(self) -> None:
        """Write an empty list: a run refuses to remove many networks that are only left out."""
        self._play("playbooks/vips.yml", [])

    def _play(self, playbook: str, networks: list[dict[str, Any]]) -> float:
        self._settings["cloudvip_vips"][1]["networks"] = networks
        self._file.write_text(yaml.safe_dump(self._settings), encoding="utf-8")
        began = time.monotonic()
        host("ansible-playbook", playbook, "--inventory", str(_INVENTORY))
        return time.monotonic() - began

    def _shared(self, node: str) -> dict[str, Any]:
        shared: dict[str, Any] = json.loads(Node(node).sh(f"{COMMAND} status --json"))["connections"]
        return shared

    def standby(self, connections: int) -> str:
        """Wait until conntrackd has replicated this many connections to the standby node, and return its name."""
        status = self.control.status()
        (node,) = set(NODES) - {status.holder(ip) for ip in status.floating}
        until(lambda: (self._shared(node)["known"] or 0) >= connections, f"{connections} connections on {node}", 120)
        return node

    def cut_power(self, connections: int) -> tuple[float, float, float]:
        """Cut the power of the active router, and measure the failover.

        Return the outage in ms, the ms that conntrackd took to commit its entries to the kernel, and its memory in MB.
        """
        standby = self.standby(connections)
        memory = int(Node(standby).sh("ps -o rss= -C conntrackd")) / 1000
        began = time.time() - 1
        report = json.loads(host("lab", "drill", "kill", "--json"))

        def commits() -> list[str]:
            journal = Node(standby).sh(f"journalctl --unit cloudvip-sync --since @{began:.0f} --output cat")
            return re.findall(r"router: committed .* in (\d+) ms", journal)

        until(lambda: bool(commits()) or not connections, f"the end of the commit on {standby}")
        return max(flow["outage_ms"] for flow in report["flows"]), float(next(iter(commits()), 0)), memory

    def with_connections(self) -> tuple[float, float, float]:
        """Run `cut_power` with open TCP connections, all of which have to survive."""
        with held(self.control.status().flows[0], _CONNECTIONS) as connections:
            measured = self.cut_power(_CONNECTIONS)
            if (survival := connections.survival()).survived < _CONNECTIONS:
                raise BenchError(f"only {survival}")
        # Wait for the conntrack entries to expire: the kernel keeps one for ten seconds after a TCP reset.
        until(lambda: all((self._shared(node)["known"] or 0) < 1000 for node in NODES), "an end of the connections")
        return measured

    def with_many(self) -> tuple[float, float, float]:
        """Run `cut_power` with 100,000 UDP flows. A process could not open that many TCP sockets."""
        flow = self.control.status().flows[0]
        for node in NODES:
            Node(node).sh("sysctl -w net.netfilter.nf_conntrack_udp_timeout=600")
        with contextlib.ExitStack() as stack:
            for _ in range(_MANY // len(_PORTS)):
                sender = stack.enter_context(client_socket(flow.source))
                for port in _PORTS:
                    sender.sendto(b".", (flow.address, port))
                # Pace the packets, so that no buffer on the path overflows.
                time.sleep(0.01)
        return self.cut_power(_MANY)


def routers(count: int) -> list[Measure]:
    """Run each router measurement `count` times, except the one with 100,000 flows, which runs once.

    Raises BenchError.
    """
    pair = Routers()
    runs: dict[int, list[float]] = {1: [], _CUSTOMERS: []}
    cuts: dict[int, list[tuple[float, float, float]]] = {0: [], _CONNECTIONS: []}
    for customers in (_CUSTOMERS, 1):
        pair.remove_customers()
        pair.play("playbooks/vips.yml", customers)
        runs[customers] += [pair.play("playbooks/vips.yml", customers + 1 + added) for added in range(count)]
    turns(count, lambda: cuts[0].append(pair.cut_power(0)), lambda: cuts[_CONNECTIONS].append(pair.with_connections()))
    cuts[_MANY] = [pair.with_many()]

    def series(connections: int, column: int) -> Series:
        return Series(tuple(each[column] for each in cuts[connections]), ("ms", "ms", "MB")[column])

    many, one = (Series(tuple(runs[customers]), "s") for customers in (_CUSTOMERS, 1))
    return [
        Measure(
            f"outage of a power cut with {_CONNECTIONS:,} connections",
            "none",
            series(_CONNECTIONS, 0),
            series(0, 0),
            1.15,
        ),
        *(
            Measure(f"{what}, {connections:,} connections", "", series(connections, column), None, None)
            for connections in (_CONNECTIONS, _MANY)
            for column, what in ((1, "commit"), (2, "memory of the standby's conntrackd"))
        ),
        Measure(f"vips.yml adds a customer to {_CUSTOMERS:,}", "to one", many, one, 1.5),
    ]
