# SPDX-License-Identifier: GPL-3.0-or-later
"""A node with a real firewall, on which a test runs doctor's steps."""

import json
import math

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Level
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.engines.registry import ENGINES
from cloudvip.policy.firewall_watch import try_firewall
from cloudvip.policy.fitness import fitness_of
from cloudvip.report.doctor import ports
from cloudvip.report.doctor.node import ExaminedNode

from lab.fabric import ns
from tests.integration.roles.firewall.hosts import ADDRESSES, FAR, MAC, NODE, PEER, STRANGER, VIP, Host

SHOP, OTHER = ADDRESSES[VIP][0], "198.51.100.50"
VIPS = {
    "main": {"name": "shop", "address": SHOP, "interface": "near", "primary": ADDRESSES[NODE][0], "mac": MAC + "1"},
    "plain": {"name": "other", "address": OTHER, "interface": "far", "primary": "198.51.100.1", "mac": MAC + "3"},
}
SETUP = f"""
ip address delete {SHOP}/24 dev near; ip route add default via {ADDRESSES[STRANGER][0]}
ip link add docker0 type veth peer name container; ip address add 172.17.0.1/16 dev docker0
ip link set docker0 up; ip link set container up
ipset create empty hash:ip; ipset create named hash:ip; ipset add named 10.1.2.3
"""


class Standby:
    """A node that holds no VIP."""

    def __init__(self, host, directory):
        self.host = host
        self._file = directory / "config.json"
        self.mover = Mover(str(self._file), State(str(directory / "run")), checks_file=str(directory / "checks.json"))

    def configure(self, site=(), **settings):
        groups = {name: {"revision": "r1", "vips": [{**vip, "prefix": 24}]} for name, vip in VIPS.items()}
        addresses = {name: ADDRESSES[name][0] for name in (NODE, PEER)}
        config = {"version": 1, "cloud": "none", "node": NODE, "groups": groups}
        self._file.write_text(json.dumps({**config, "site": {"addresses": addresses, **dict(site)}, **settings}))

    def declare(self, *declared, source="10.0.0.0/8", **site):
        entries = [{"address": SHOP, "protocol": "tcp", "ports": each, "source": source} for each in declared]
        self.configure({"ports": entries, **site})

    def route(self, networks, ports=()):
        """Make the node a router with SNAT to these networks, which are behind OTHER. Both VIPs are in `main`."""
        behind = [{"via": ADDRESSES[FAR][0], **each} for each in networks]
        entries = [{"address": SHOP, "protocol": "tcp", "ports": each, "source": "10.0.0.0/8"} for each in ports]
        groups = {"main": {"revision": "r1", "vips": [{**vip, "prefix": 24} for vip in VIPS.values()]}}
        routing = {"subnets": [{"vip": OTHER, "snat": True, "networks": behind}]}
        self.configure({"ports": entries}, groups=groups, router=True, routed_groups=["main"], routing=routing)
        routes = (f"route replace {each.get('mapped_to', each['destination'])} via {each['via']}" for each in behind)
        self.host.run("ip", "-batch", "-", stdin="\n".join(routes) + "\n")

    def load(self, *lines):
        """Load these lines of iptables-save. What no rule accepts for the node is dropped."""
        text = "\n".join(["*filter", ":INPUT DROP [0:0]", *lines, "COMMIT", ""])
        self.host.run("iptables-restore", stdin=text.replace("\n*", "\nCOMMIT\n*"))

    def examined(self, step):
        """Return the results of one of doctor's steps, and the VIPs that it has found unserved."""
        with ns.enter(f"{self.host.name}-node"):
            node = ExaminedNode(self.mover, self.mover.config(), Deadline(self.mover.clock, math.inf))
            node.interfaces = self.mover.netdev.read()
            found = step(node)
            return found if isinstance(found, dict) else list(found), node.unserved

    def fitness(self, with_networks=False):
        """Return the node's fitness for each group, as far as its firewall decides."""
        config = self.mover.config()
        with ns.enter(f"{self.host.name}-node"):
            tried = try_firewall(self.mover, config, afresh=True, with_networks=with_networks)
        return fitness_of(self.mover, config, ENGINES["pacemaker"], tried)

    def findings(self, step=ports.examine_clients):
        return [each for each in self.examined(step)[0] if each.kind or each.level is not Level.OK]


@pytest.fixture
def node(tmp_path, monkeypatch):
    monkeypatch.setattr("cloudvip.core.node.DURABLE_DIRECTORY", str(tmp_path / "durable"))
    with Host(tmp_path / "host", "none").make() as host:
        host.run("sh", "-ec", SETUP)
        yield Standby(host, tmp_path)
