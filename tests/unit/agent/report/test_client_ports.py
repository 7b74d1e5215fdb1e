# SPDX-License-Identifier: GPL-3.0-or-later
"""The node's listeners, and the ports of its VIPs that the firewall closes."""

import pytest
from cloudvip.base import port_sets, process
from cloudvip.base.fitness import DEGRADED
from cloudvip.engines.registry import ENGINES
from cloudvip.policy.decision import accepts
from cloudvip.policy.fitness import fitness_of, probe
from cloudvip.report.doctor import doctor
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.agent.fakes import POD1, TRANSIT, status

SHOP, OTHER = TRANSIT["address"], POD1["address"]
SS = """Netid State  Recv-Q Send-Q Local Address:Port Peer Address:Port Process
udp   UNCONN 0      0            0.0.0.0:53        0.0.0.0:*    users:(("systemd",pid=1,fd=9))
tcp   LISTEN 0      4096            [::]:53           [::]:*    users:(("systemd",pid=1,fd=8))
tcp   LISTEN 0      4096               *:443             *:*    users:(("systemd",pid=1,fd=7),("caddy",pid=77,fd=3))
udp   UNCONN 0      0            0.0.0.0:51820     0.0.0.0:*
"""
ACTIVATING = "0.0.0.0:53 Datagram dns.socket dns.service\n[::]:53    Stream   xfr.socket xfr.service\n"


@pytest.fixture
def rules(bench, monkeypatch):
    """The lines of iptables-save on a node whose group `main` has a service, and that drops what no rule accepts."""
    lines, real = [], process.run

    def run(argv, *arguments, **options):
        if argv[0] == "openssl":
            return real(argv, *arguments, **options)
        if argv[0] == "iptables-save":
            return "\n".join(["*filter", ":INPUT DROP [0:0]", *lines]).encode()
        if argv[0] == "systemctl":
            return (ACTIVATING if "list-sockets" in argv else "LoadState=loaded\nActiveState=inactive").encode()
        return SS.encode() if argv[0] == "ss" else b""

    monkeypatch.setattr(process, "run", run)
    monkeypatch.setattr("cloudvip.base.packet_filter._ruleset", list)
    monkeypatch.setattr("cloudvip.report.doctor.cloud._check_cloud", lambda _: [])
    monkeypatch.setattr("cloudvip.report.sockets.unit_of_process", lambda pid: "web" if pid == "77" else "")
    bench.amend(services={"main": [{"unit": "web", "essential": True}]})
    return lines


def test_a_firewall_port_opened_for_one_vip_is_reported_as_closed_for_another_vip(bench, rules):
    rules += [f"-A INPUT -d {SHOP}/32 -p tcp --dport 443 -j ACCEPT", "-A INPUT -p udp --sport 123 -j ACCEPT"]

    udp = [(1, 122), (124, 65535)]
    assert status(bench.mover)["closed_at_vips"] == {
        SHOP: {"tcp": [(1, 442), (444, 65535)], "udp": udp},
        OTHER: {"tcp": [(1, 65535)], "udp": udp},
    }


@pytest.mark.usefixtures("rules")
def test_closed_ports_are_reported_only_for_the_vips_of_groups_with_services(bench):
    bench.configure(TRANSIT, plain=[POD1])
    bench.amend(services={"main": [{"unit": "web", "essential": True}]})

    assert list(status(bench.mover)["closed_at_vips"]) == [SHOP]


def test_closed_ports_are_not_reported_for_a_vip_whose_packets_are_redirected(bench, rules):
    rules += ["*nat", ":PREROUTING ACCEPT [0:0]", f"-A PREROUTING -d {SHOP}/32 -p tcp --dport 80 -j REDIRECT --to 8080"]

    assert list(status(bench.mover)["closed_at_vips"]) == [OTHER]


@pytest.mark.usefixtures("rules")
def test_a_socket_of_systemd_belongs_to_the_service_that_it_activates(bench):
    found = status(bench.mover)

    assert [tuple(each.values()) for each in found["listeners"]] == [
        ("::", 53, "systemd", "xfr"),
        ("*", 443, "caddy", "web"),
    ]
    assert [tuple(each.values()) for each in found["udp_listeners"]] == [("0.0.0.0", 53, "systemd", "dns", False)]


@given(st.sets(st.sampled_from([1, 2, 3, 5, 65534, 65535])))
def test_the_ranges_of_a_port_set_cover_exactly_its_ports(ports):
    found = port_sets.ranges(port_sets.parse({"set": list(ports)}))

    assert [port for first, last in found for port in range(first, last + 1)] == sorted(ports)


def declare(bench, *ports, source="10.0.0.0/8"):
    bench.configure(TRANSIT, plain=[POD1])
    bench.amend(site={"ports": [{"address": SHOP, "protocol": "tcp", "ports": p, "source": source} for p in ports]})


def accept(ports, source="10.0.0.0/8", address=SHOP):
    return f"-A INPUT -s {source} -d {address}/32 -p tcp --dport {ports} -j ACCEPT"


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ([accept("80:81")], "ok"),
        (["-A INPUT -s 10.9.9.9/32 -j DROP", "-A INPUT -m set --match-set banned src -j DROP", accept("80:81")], "ok"),
        (["*nat", ":PREROUTING ACCEPT [0:0]", "-A PREROUTING -p tcp -j DNAT --to-destination 172.17.0.2"], "ok"),
        ([], "closes"),
        ([accept("80")], "closes"),
        ([accept("80:81", source="192.0.2.0/24"), accept("80:81", address=OTHER)], "closes"),
        ([accept("80:81"), "*mangle", ":INPUT DROP [0:0]"], "closes"),
        ([accept("80:81", source="10.1.0.0/16")], "untested"),
        (["-A INPUT -m set --match-set allowed src -j ACCEPT"], "untested"),
        (["-A nowhere -j ACCEPT"], "untested"),
    ],
)
def test_a_port_configured_for_a_vip_is_reported_as_a_failure_only_if_the_firewall_certainly_closes_it(
    bench, rules, lines, expected
):
    declare(bench, "80-81")
    rules += lines

    found = status(bench.mover)

    reasons = [(each["text"].partition(" in ")[0], each["groups"]) for each in found["reasons"]]
    closes = (f"the firewall closes port 80-81/tcp of {SHOP} for 10.0.0.0/8", ["main"])
    assert (closes in reasons) is (expected == "closes")
    assert any(each["subject"] == "ports" for each in found["untested"]) is (expected == "untested")


@pytest.mark.usefixtures("rules")
def test_a_closed_vip_port_does_not_keep_the_playbook_from_starting_the_cluster(bench):
    declare(bench, "80")

    assert [each.subject for each in doctor(bench.mover) if "closes port" in each.text] == ["cluster"]


def test_a_vip_group_moves_only_to_a_node_whose_firewall_closes_no_more_of_its_ports_than_the_current_one(bench, rules):
    def fitness(*opened):
        rules[:] = map(accept, opened)
        config = bench.mover.config()
        return fitness_of(bench.mover, config, ENGINES["pacemaker"], probe(bench.mover, config))

    declare(bench, "80", "443")
    none, only_80, only_443, both = (fitness(*opened)["main"] for opened in ([], [80], [443], [80, 443]))

    assert (none.flaws, both.flaws, fitness()["plain"].flaws) == ((DEGRADED,), (), ())
    assert both.defects < only_80.defects < none.defects
    assert accepts(only_80, only_80)
    assert not accepts(none, only_80)
    assert not accepts(only_443, only_80)


DOCKER = [
    ":FORWARD DROP [0:0]",
    ":DOCKER-USER - [0:0]",
    "-A FORWARD -j DOCKER-USER",
    "-A FORWARD -d 172.17.0.2/32 ! -i docker0 -o docker0 -p tcp -m tcp --dport 8080 -j ACCEPT",
]
NAT = ["*nat", ":PREROUTING ACCEPT [0:0]", ":DOCKER - [0:0]", "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER"]
PUBLISH = "-A DOCKER ! -i docker0 -p tcp -m tcp --dport 80 -j DNAT --to-destination 172.17.0.2:8080"


@pytest.mark.parametrize(
    ("source", "own", "translation", "is_named"),
    [
        ("10.0.0.0/8", [], PUBLISH, True),
        ("10.0.0.0/8", ["-A DOCKER-USER -j RETURN"], PUBLISH.replace("! -i", f"-d {SHOP}/32 ! -i"), True),
        ("0.0.0.0/0", [], PUBLISH, False),
        ("10.0.0.0/8", [], PUBLISH.replace("dport 80", "dport 81"), False),
        ("10.0.0.0/8", [], PUBLISH.replace("! -i", "-d 127.0.0.1/32 ! -i"), False),
        ("10.0.0.0/8", [], PUBLISH.replace("! -i", "-s 10.0.0.0/8 ! -i"), False),
        ("10.0.0.0/8", [], "-A PREROUTING -p tcp --dport 80 -j REDIRECT --to-ports 8080", False),
        # The user's own rules admit everyone anyway.
        ("10.0.0.0/8", ["-A INPUT -j ACCEPT"], PUBLISH, False),
        ("10.0.0.0/8", ["-A DOCKER-USER ! -s 10.0.0.0/8 -o docker0 -j DROP"], PUBLISH, False),
        ("10.0.0.0/8", ["-A DOCKER-USER -m set ! --match-set clients src -j DROP"], PUBLISH, False),
        ("10.0.0.0/8", ["-A FORWARD -s 10.0.0.0/8 -o podman0 -j ACCEPT"], PUBLISH, False),
    ],
)
def test_a_port_that_a_container_publishes_to_more_clients_than_those_in_from_is_a_defect(
    bench, rules, source, own, translation, is_named
):
    declare(bench, "80", source=source)
    rules += [*DOCKER, accept("80", source), *own, *NAT, translation]

    found = [(each.kind, each.text) for each in doctor(bench.mover) if "`from`" in each.text]

    assert [kind for kind, _text in found] == ["defect"] * is_named
    assert all(f"port 80/tcp of {SHOP}" in text for _kind, text in found)


def test_a_published_port_is_only_untested_where_the_clouds_rules_apply_from_too(bench, rules):
    declare(bench, "80")
    bench.amend(site={**bench.mover.config().site, "has_security_rules": True})
    rules += [*DOCKER, accept("80"), *NAT, PUBLISH]

    assert [each.kind for each in doctor(bench.mover) if "`from`" in each.text] == ["untested"]
