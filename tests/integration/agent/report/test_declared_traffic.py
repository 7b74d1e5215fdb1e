# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on a node whose real firewall concerns what the inventory declares."""

import json
import math

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Level
from cloudvip.base.fitness import DEGRADED
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.engines.registry import ENGINES
from cloudvip.policy.decision import accepts
from cloudvip.policy.fitness import fitness_of, probe
from cloudvip.report.doctor import forwarding, ports, routed_traffic
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.sockets import sockets

from lab.fabric import ns
from tests.integration.roles.firewall.hosts import ADDRESSES, MAC, NODE, PEER, STRANGER, VIP, Host

pytestmark = pytest.mark.root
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
SSHGUARD = """
table ip sshguard {
    set attackers { type ipv4_addr; flags interval; }
    chain blacklist { type filter hook input priority -10; ip saddr @attackers drop; }
}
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

    def findings(self, step=ports.examine_clients):
        return [each for each in self.examined(step)[0] if each.kind or each.level is not Level.OK]


@pytest.fixture
def node(tmp_path, monkeypatch):
    monkeypatch.setattr("cloudvip.core.node.DURABLE_DIRECTORY", str(tmp_path / "durable"))
    with Host(tmp_path / "host", "none").make() as host:
        host.run("sh", "-ec", SETUP)
        yield Standby(host, tmp_path)


def accept(declared, source="10.0.0.0/8", address=SHOP):
    return f"-A INPUT -s {source} -d {address}/32 -p tcp --dport {declared} -j ACCEPT"


def test_the_status_lists_the_closed_ports_of_each_vip(node):
    node.configure()
    node.load(accept("443"), accept("8000:8100", address=OTHER), "-A INPUT -p udp --dport 53 -j ACCEPT")

    udp = [[1, 52], [54, 65535]]
    assert json.loads(json.dumps(node.examined(sockets)[0]["closed_at_vips"])) == {
        SHOP: {"tcp": [[1, 442], [444, 65535]], "udp": udp},
        OTHER: {"tcp": [[1, 7999], [8101, 65535]], "udp": udp},
    }


@pytest.mark.parametrize(
    ("lines", "kind"),
    [
        ([accept("80:81")], None),
        (["-A INPUT -s 10.9.9.9/32 -j DROP", "-A INPUT -m set --match-set named src -j DROP", accept("80:81")], None),
        (["*nat", "-A PREROUTING -p tcp -j DNAT --to-destination 172.17.0.2"], None),
        ([], "unserved"),
        ([accept("80")], "unserved"),
        ([accept("80:81", source="192.0.2.0/24"), accept("80:81", address=OTHER)], "unserved"),
        ([accept("80:81"), "*mangle", ":INPUT DROP [0:0]"], "unserved"),
        ([accept("80:81"), "-A OUTPUT -p tcp --sport 81 -j DROP"], "unserved"),
        (["-A INPUT -m set --match-set empty src -j ACCEPT"], "unserved"),
        ([accept("80:81", source="10.1.0.0/16")], "untested"),
        (["-A INPUT -m set --match-set named src -j ACCEPT"], "untested"),
    ],
)
def test_a_declared_port_is_a_failure_only_if_the_firewall_closes_it_to_all_of_its_clients(node, lines, kind):
    node.declare("80-81")
    node.load(*lines)

    found = node.findings()

    assert [each.kind for each in found] == [kind] * bool(kind)
    if kind == "unserved":
        assert f"the firewall closes port 80-81/tcp of {SHOP} for 10.0.0.0/8 by the " in found[0].text
        # With any other subject, a run would refuse to start the cluster.
        assert (found[0].subject, found[0].groups) == ("cluster", ("main",))


def test_a_group_moves_only_to_a_node_whose_firewall_closes_no_more_of_its_ports(node):
    def fitness(*opened):
        node.load(*map(accept, opened))
        config = node.mover.config()
        with ns.enter(f"{node.host.name}-node"):
            return fitness_of(node.mover, config, ENGINES["pacemaker"], probe(node.mover, config))

    node.declare("80", "443")
    none, only_80, only_443, both = (fitness(*opened)["main"] for opened in ([], [80], [443], [80, 443]))

    assert (none.flaws, both.flaws, fitness()["plain"].flaws) == ((DEGRADED,), (), ())
    assert both.defects < only_80.defects < none.defects
    assert accepts(only_80, only_80)
    assert not accepts(none, only_80)
    assert not accepts(only_443, only_80)


def test_a_copy_that_cannot_be_made_leaves_the_ports_untested_and_is_no_failure(node, monkeypatch):
    monkeypatch.setattr("cloudvip.base.netcopy.trial._NEW_NETWORK_NAMESPACE", -1)
    node.declare("80")
    node.load()

    assert [(each.kind, each.level) for each in node.findings()] == [("untested", Level.OK)]


@pytest.mark.parametrize(
    ("rule", "dropped"),
    [
        ("-A OUTPUT -p udp --dport 53 -j DROP", None),
        ("-I INPUT -p udp -j DROP", "corosync from peer"),
        ("-A OUTPUT -p udp -j DROP", "corosync to peer"),
    ],
)
def test_a_rule_against_the_clusters_own_traffic_is_named_in_either_direction(node, rule, dropped):
    node.configure(peer_traffic=[{"name": "corosync", "protocol": "udp", "port": 5405}])
    node.load("-A INPUT -p udp --dport 5405 -j ACCEPT", rule)

    found = [each.text.rpartition(" drops ")[::2] for each in node.findings(ports.examine_peers)]

    cause = f"the rule `-p udp -j DROP` of iptables, table filter, chain {rule.split()[1]}"
    assert found == [(cause, dropped)] * bool(dropped)


def test_a_ban_daemon_that_has_banned_the_other_node_is_named_by_its_set(node):
    node.configure(peer_traffic=[{"name": "VRRP", "protocol": "vrrp", "port": 0}])
    node.host.run("nft", "-f", "-", stdin=SSHGUARD)
    assert node.findings(ports.examine_peers) == []

    node.host.run("nft", f"add element ip sshguard attackers {{ {ADDRESSES[PEER][0]} }}")

    (found,) = node.findings(ports.examine_peers)
    rule = "the rule `ip saddr @attackers drop` of nft, table ip sshguard, chain blacklist"
    assert found.text.endswith(f"{rule} drops VRRP from peer")


DOCKER = [
    ":FORWARD DROP [0:0]",
    ":DOCKER-USER - [0:0]",
    "-A FORWARD -j DOCKER-USER",
    "-A FORWARD -i docker0 -j ACCEPT",
    "-A FORWARD -d 172.17.0.2/32 ! -i docker0 -o docker0 -p tcp -m tcp --dport 8080 -j ACCEPT",
]
NAT = ["*nat", ":DOCKER - [0:0]", "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER"]
PUBLISH = "-A DOCKER ! -i docker0 -p tcp -m tcp --dport 80 -j DNAT --to-destination 172.17.0.2:8080"


@pytest.mark.parametrize(
    ("source", "own", "translation", "is_named"),
    [
        ("10.0.0.0/8", [], PUBLISH, True),
        ("10.0.0.0/8", ["-A DOCKER-USER -j RETURN"], PUBLISH.replace("! -i", f"-d {SHOP}/32 ! -i"), True),
        ("0.0.0.0/0", [], PUBLISH, False),
        ("10.0.0.0/8", [], PUBLISH.replace("dport 80", "dport 81"), False),
        ("10.0.0.0/8", [], PUBLISH.replace("! -i", "-s 10.0.0.0/8 ! -i"), False),
        ("10.0.0.0/8", [], "-A PREROUTING -p tcp --dport 80 -j REDIRECT --to-ports 8080", False),
        # The user's own rules admit everyone anyway.
        ("10.0.0.0/8", ["-A INPUT -j ACCEPT"], PUBLISH, False),
        ("10.0.0.0/8", ["-A DOCKER-USER ! -s 10.0.0.0/8 -o docker0 -j DROP"], PUBLISH, False),
    ],
)
def test_a_port_that_a_container_publishes_to_more_clients_than_those_in_from_is_a_defect(
    node, source, own, translation, is_named
):
    node.declare("80", source=source)
    node.load(*DOCKER, accept("80", source), *own, *NAT, translation)

    found = [(each.kind, each.text) for each in node.findings() if "`from`" in each.text]

    assert [kind for kind, _text in found] == ["defect"] * is_named
    assert all(f"port 80/tcp of {SHOP}" in text for _kind, text in found)


def test_a_published_port_is_only_untested_where_the_clouds_rules_apply_from_too(node):
    node.declare("80", has_security_rules=True)
    node.load(*DOCKER, accept("80"), *NAT, PUBLISH)

    assert [each.kind for each in node.findings()] == ["untested"]


@pytest.mark.parametrize(
    ("name", "zone", "fails"),
    [
        pytest.param("enp1s0", ["near", "far"], True, id="the zone has the old name"),
        pytest.param("enp1s0", ["near", "enp1s0"], False, id="the zone has followed"),
        pytest.param("enp1s0", ["near"], False, id="one direction was closed before"),
        pytest.param("far", ["near"], False, id="one direction is closed on purpose"),
    ],
)
def test_a_routed_subnet_is_unserved_if_the_firewall_has_only_the_old_name_of_its_interface(node, name, zone, fails):
    node.configure(router=True, routed_groups=list(VIPS))
    node.host.run("sh", "-ec", f"ip link set far down; ip link set far name {name} up")
    # A zone of firewalld forwards by the name of the outgoing interface.
    stateful = "-A FORWARD -m conntrack --ctstate ESTABLISHED -j ACCEPT"
    node.load(":FORWARD DROP [0:0]", stateful, *(f"-A FORWARD -o {each} -j ACCEPT" for each in zone))

    (finding,), unserved = node.examined(forwarding.examine)

    assert (finding.level, unserved) == ((Level.FAILURE, {OTHER}) if fails else (Level.OK, set()))
    assert ("knows the interface as far" in finding.text) is fails


@pytest.mark.parametrize(
    ("zone", "is_managed", "fails"),
    [("near", True, True), ("near", False, False), ("{ near, far }", True, False), ('"fa*"', True, False)],
)
def test_an_interface_in_no_firewalld_zone_fails_only_if_the_playbook_manages_firewalld(
    node, monkeypatch, tmp_path, zone, is_managed, fails
):
    node.configure(router=True, routed_groups=list(VIPS))
    rules = f"policy drop; ct state established accept; oifname near accept; iifname {zone} reject;"
    node.host.run("nft", f"table inet firewalld {{ chain f {{ type filter hook forward priority 0; {rules} }}; }}")
    monkeypatch.setattr(routed_traffic, "_FIREWALLD_POLICY", str(tmp_path if is_managed else tmp_path / "missing"))

    (finding,), unserved = node.examined(forwarding.examine)

    assert ("far, which is in no zone" in finding.text, bool(unserved)) == (fails, fails)
