# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on a node whose real firewall concerns what the inventory declares."""

import json

import pytest
from cloudvip.base.findings import Level
from cloudvip.base.fitness import DEGRADED
from cloudvip.policy.decision import accepts
from cloudvip.report.doctor import forwarding, ports, routed_traffic
from cloudvip.report.sockets import sockets

from tests.integration.agent.report.standby import OTHER, SHOP, VIPS, node
from tests.integration.roles.firewall.hosts import ADDRESSES, PEER

pytestmark = pytest.mark.root
__all__ = ["node"]
SSHGUARD = """
table ip sshguard {
    set attackers { type ipv4_addr; flags interval; }
    chain blacklist { type filter hook input priority -10; ip saddr @attackers drop; }
}
"""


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
        return node.fitness()

    node.declare("80", "443")
    none, only_80, only_443, both = (fitness(*opened)["main"] for opened in ([], [80], [443], [80, 443]))

    assert (none.flaws, both.flaws, fitness()["plain"].flaws) == ((DEGRADED,), (), ())
    assert both.defects < only_80.defects < none.defects
    assert accepts(only_80, only_80)
    assert not accepts(none, only_80)
    assert not accepts(only_443, only_80)
    assert [bool(each.grave_defects) for each in (none, only_80, both)] == [True, False, False]


@pytest.mark.parametrize(
    ("lines", "kind"),
    [
        (["-A INPUT -s 10.1.2.3/32 -j DROP", accept("22")], "defect"),
        (["-A INPUT -p tcp --dport 22 -m set --match-set named src -j REJECT", accept("22")], "defect"),
        (["-A INPUT -p tcp --dport 22 -j DROP", accept("22")], "unserved"),
        (["-A INPUT -m set ! --match-set empty src -j DROP", accept("22")], "unserved"),
        ([], "unserved"),
    ],
)
def test_a_ban_of_a_vips_only_client_is_a_warning_and_no_reason_to_leave(node, lines, kind):
    node.declare("22", source="10.1.2.3/32")
    node.load(*lines)

    fitness = node.fitness()["main"]

    assert [each.kind for each in node.findings()] == [kind]
    assert (bool(fitness.defects), bool(fitness.grave_defects)) == (True, kind == "unserved")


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

    (finding,), unserved = node.examined(forwarding.examine_interfaces)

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

    (finding,), unserved = node.examined(forwarding.examine_interfaces)

    assert ("far, which is in no zone" in finding.text, bool(unserved)) == (fails, fails)
