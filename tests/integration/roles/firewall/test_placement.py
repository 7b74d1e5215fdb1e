# SPDX-License-Identifier: GPL-3.0-or-later
"""With real packets: where cloudvip's rules go among ordinary rules of iptables, nftables and ufw, and when nowhere."""

from __future__ import annotations

import pytest

from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.hosts import ADDRESSES, FAR, NODE, PEER, STRANGER, VIP, VRRP, Host
from tests.integration.roles.firewall.probes import Probe, passing
from tests.integration.roles.firewall.test_ban_examples import HEARTBEAT, ROUTER, SERVER, clients

pytestmark = [pytest.mark.root]
SLOW = pytest.mark.slow
BANNED = ADDRESSES[STRANGER][0]
BOTH = {PEER, STRANGER}
CLIENTS_ONLY = {**SERVER, "peers": []}
AUTO = {**ROUTER, "ports": [], "yields_forwarding": True}
OUTWARDS = Probe(STRANGER, FAR, "tcp", 443, 4)
INWARDS = Probe(FAR, STRANGER, "tcp", 443, 4)
NFTABLES = """flush ruleset
table inet own {{
    set banned {{ type ipv4_addr; elements = {{ 192.0.2.99 }}; }}
    set empty {{ type ipv4_addr; }}
    set noted {{ type ipv4_addr; flags dynamic; }}
    chain refuse {{ log; drop; }}
    chain wan {{ ip saddr @banned jump refuse; tcp dport 22 accept; drop; }}
    chain web {{ ip saddr @banned return; tcp dport 443 accept; }}
    chain {hook} {{
        type filter hook {hook} priority 0; policy drop;
        ct state established,related accept
        {rules}
    }}
}}
"""


@pytest.fixture
def node(tmp_path):
    with Host(tmp_path, "nftables").make() as host:
        yield host


def load(host, rules, hook="input"):
    (host.etc / "nftables.conf").write_text(NFTABLES.format(hook=hook, rules=rules))
    host.boot()


def opened(host, openings):
    """Open the firewall, and return the lines with rules for ports or forwarding that it has after a reboot."""
    answer = host.open(openings)
    assert (answer.get("msg"), answer["notices"]) == (None, [])
    host.boot()
    return [line.strip() for line in host.rules().splitlines() if "cloudvip port" in line or "cloudvip routed" in line]


@pytest.mark.parametrize(
    "rule",
    [
        "tcp dport 443 limit rate 5/minute accept",
        "ip saddr != @banned tcp dport 443 accept",
        pytest.param("jump web", marks=SLOW),
        pytest.param("ip saddr != @empty drop; tcp dport 443 accept", marks=SLOW),
    ],
)
def test_clients_that_the_owner_admits_get_no_rule(node, rule):
    load(node, rule)

    assert opened(node, CLIENTS_ONLY) == []


@pytest.mark.parametrize(
    ("rules", "admitted"),
    [
        (f"ip saddr vmap {{ {BANNED} : drop, 203.0.113.7 : continue }}; drop", {PEER}),
        ('iifname vmap { "lo" : accept, "near" : jump wan }', {PEER}),
        ("ip saddr @noted drop; add @noted { ip saddr }; jump refuse", BOTH),
        pytest.param("ip saddr @banned jump refuse; jump refuse", {PEER}, marks=SLOW),
        pytest.param("ip saddr @banned return; return", {PEER}, marks=SLOW),
        pytest.param("ip saddr != @banned drop; drop", {STRANGER}, marks=SLOW),
        pytest.param("ip saddr != @empty drop; drop", set(), marks=SLOW),
        pytest.param("tcp dport 1-1023 drop", BOTH, marks=SLOW),
        pytest.param("pkttype host limit rate 5/second reject; counter", BOTH, marks=SLOW),
        pytest.param("jump { ip saddr @banned drop; }; jump { drop; }", {PEER}, marks=SLOW),
    ],
)
def test_a_port_is_opened_behind_the_bans_and_before_the_catch_all(node, rules, admitted):
    load(node, rules)

    opened(node, CLIENTS_ONLY)

    assert clients(node) == clients(node) == admitted


def test_a_chain_that_rejects_by_protocol_and_notes_scanners_admits_vrrp_and_keeps_its_bans(tmp_path):
    rules = [f"-s {BANNED} -j DROP", *(f"-p {name} -m recent --set -j REJECT" for name in ("tcp", "udp")), "-j REJECT"]
    with Host(tmp_path, "iptables").make() as host:
        (host.etc / "iptables/rules.v4").write_text(
            "\n".join(["*filter", *(f"-A INPUT {rule}" for rule in rules), "COMMIT\n"])
        )
        host.boot()

        opened(host, {**SERVER, "services": [VRRP]})

        host.send(PEER, "protocol 112", 4, PEER)
        assert clients(host) == {PEER}
        assert list(host.received()) == [(4, "protocol 112", PEER)]


@pytest.mark.parametrize(
    ("rules", "refused_by"),
    [
        ("meta l4proto tcp reject; meta l4proto udp reject; meta l4proto 112 drop; drop", "meta l4proto 112 drop"),
        ("tcp dport != 443 drop; tcp dport 443 drop; drop", "tcp dport 443 drop"),
        ("tcp dport != 443 drop; drop", None),
        pytest.param("meta l4proto tcp jump refuse; meta l4proto udp jump refuse; jump refuse", None, marks=SLOW),
        pytest.param("meta l4proto { tcp, udp } accept; drop", None, marks=SLOW),
    ],
)
def test_a_rule_that_unrelated_traffic_does_not_reach_is_judged_as_if_it_did(node, rules, refused_by):
    load(node, rules)

    answer = node.open({**SERVER, "services": [VRRP]})

    if refused_by:
        assert f"is dropped by /etc/nftables.conf:12: {refused_by}" in answer["msg"]
    else:
        assert (answer.get("msg"), clients(node)) == (None, BOTH)


def test_only_the_ports_of_a_range_that_are_closed_get_a_rule(node):
    load(node, "ip saddr != @banned tcp dport 443 accept")

    rules = opened(node, {**CLIENTS_ONLY, "ports": [{**SERVER["ports"][0], "ports": "440-445"}]})

    assert [rule.split()[5] for rule in rules] == ["440-442", "444-445"]
    assert clients(node) == {PEER}


def test_a_limit_on_one_interface_stays_and_the_other_interfaces_are_opened(node):
    load(node, 'iifname "near" tcp dport 443 limit rate 1/hour burst 2 packets accept')

    opened(node, CLIENTS_ONLY)

    assert [clients(node), clients(node)] == [BOTH, set()]
    assert passing(node, [Probe(FAR, VIP, "tcp", 443, 4)])


@SLOW
@pytest.mark.parametrize(
    "rule",
    ["tcp dport { 23, 400-500 } drop", "ip daddr 192.0.2.50 drop", 'iifname "near" drop; tcp dport 22 accept'],
)
def test_a_rule_that_aims_at_a_port_is_named_unless_it_has_come_after_the_port(node, rule):
    load(node, rule)

    assert f"/etc/nftables.conf:12: {rule.partition(';')[0]}" in node.open(CLIENTS_ONLY)["msg"]
    assert "msg" not in node.open({**CLIENTS_ONLY, "previous": {"ports": SERVER["ports"]}})
    assert clients(node) == set()


def test_a_gateway_that_forwards_only_outwards_stays_one_until_the_forwarding_is_written(node):
    load(node, 'iifname "near" oifname "far" accept', "forward")

    assert opened(node, AUTO) == []
    assert passing(node, [OUTWARDS, INWARDS]) == {OUTWARDS}

    opened(node, {**AUTO, "yields_forwarding": False})
    assert "write `cloudvip_forwarding: own`" in node.open(AUTO)["msg"]
    assert passing(node, [OUTWARDS, INWARDS]) == {OUTWARDS, INWARDS}


@SLOW
@pytest.mark.parametrize(
    ("rule", "is_left"),
    [
        ("ip saddr 192.0.2.0/24 accept", True),
        ("ip saddr 192.0.2.99 ip daddr 198.51.100.2 tcp dport 22 accept", True),
        ("meta l4proto icmp accept", False),
        ('iifname "docker0" accept', False),
        ("ct status dnat accept", False),
    ],
)
def test_only_rules_that_forward_between_the_routed_interfaces_take_the_place_of_cloudvips(node, rule, is_left):
    load(node, rule, "forward")

    assert bool(opened(node, AUTO)) != is_left


def test_includes_are_found_in_the_directory_that_the_service_names(node):
    (node.etc / "nftables.d/own.nft").write_text(NFTABLES.format(hook="input", rules="reject"))
    (node.etc / "nftables.conf").write_text('include "own.nft"\n')
    units = node.root / "units"
    units.write_text(units.read_text().replace("nft -f", "nft -I /etc/nftables.d -f"))
    boot = ("nft", "-I", "/etc/nftables.d", "-f", "/etc/nftables.conf")
    node.run(*boot)

    node.open(SERVER)
    node.run(*boot)

    assert clients(node) == BOTH


def test_a_saved_copy_of_the_routers_table_is_named_and_not_edited(node):
    table = "table inet cloudvip { chain input { type filter hook input priority 0; tcp dport 9 drop; }; }\n"
    (node.etc / "nftables.conf").write_text(table)
    node.boot()

    (notice,) = node.open(SERVER)["notices"]

    assert "`inet cloudvip`" in notice
    assert (node.etc / "nftables.conf").read_text() == table
    assert "accept comment" not in node.run("nft", "list", "table", "inet", "cloudvip")


def test_a_configuration_that_nft_would_reject_is_not_written(node):
    path = node.etc / "nftables.conf"
    path.write_text(path.read_text().replace("tcp dport 22", "tcp dport twenty-two"))
    before = node.rules(), node.files()

    assert "twenty-two" in node.open(SERVER)["msg"]
    assert (node.rules(), node.files()) == before


@SLOW
def test_ufw_admits_a_port_before_deny_from_any_and_keeps_that_when_it_rewrites_its_file(tmp_path):
    with real_host(tmp_path, "ufw").make() as host:
        host.run("sh", "-ec", f"ufw deny from {BANNED}; ufw deny log from any; ufw default deny outgoing")
        host.boot()
        outgoing = Probe(NODE, PEER, "udp", 5406, 4)

        assert host.open(SERVER)["changed"]
        assert (clients(host), passing(host, [HEARTBEAT, outgoing])) == ({PEER}, {HEARTBEAT, outgoing})

        host.run("ufw", "insert", "1", "deny", "from", "203.0.113.7")
        host.boot()
        assert "# cloudvip" in host.run("ufw", "status")
        assert (clients(host), host.open(SERVER)["changed"]) == ({PEER}, False)

        host.close()
        assert (clients(host), "443" in host.run("sh", "-c", "ufw status; iptables -S")) == (set(), False)
