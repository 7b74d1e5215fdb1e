# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip explain` and the verdict on a router with the real table, beside real connections."""

import json
import random
import socket
import subprocess

import pytest

from tests.integration.agent.core.test_router_customers import customer, draw_networks, host, permit, traffic, vendor

__all__ = ["traffic"]
pytestmark = pytest.mark.root
FIRST = customer(1, outbound=[permit("tcp", "8443")], inbound=[permit("tcp", "22")])
SECOND = customer(2)
SERVER = vendor().address
FORWARD = "nft 'table inet own {{ chain f {{ type filter hook forward priority 0; {}; }}; }}'"


@pytest.fixture
def router(traffic):
    traffic.configure({1: [FIRST], 2: [SECOND]}, snat=True, isolated=True)
    return traffic.site


def explained(router, *arguments):
    """Return the exit status and the output."""
    try:
        return 0, router.cloudvip("explain", *arguments)
    except subprocess.CalledProcessError as error:
        return error.returncode, error.output


def faults(router):
    status = json.loads(router.cloudvip("status", "--json"))
    texts = [*status["obstacles"], *status["warnings"], *(each["text"] for each in status["untested"])]
    return [text for text in texts if " of nft, " in text or "copy" in text or "unexpected" in text]


def test_each_step_of_a_connection_that_passes_has_a_line(router):
    router.sh("router", "ip link set side0 mtu 1400")

    assert explained(router, "100.64.1.10", f"{SERVER}:8443") == (
        0,
        """\
TCP from 172.16.1.10 to 192.168.0.20:8443, as if router held the VIPs:
  arrival   on side1 (side1)
  customer  172.16.1.10 is in c1 (172.16.1.0/24)
  mapping   the source becomes 100.64.1.10
  filter    `outbound` of c1 has {port: 8443}
  firewall  no rule drops it
  route     leaves through side0 (side0) via 10.0.0.1
  SNAT      the source stays
  MTU       1400 on side0, 1500 on side1; the MSS is clamped to 1360
  answer    returns through side1, from 192.168.0.20
The connection passes this node.
""",
    )


@pytest.mark.parametrize(
    ("damage", "arguments", "cause"),
    [
        ("", ("c1", f"{SERVER}:443"), f"`outbound` of c1 has no port 443/tcp to {SERVER}"),
        ("", (SERVER, "c1"), f"`inbound` of c1 has no ICMP from {SERVER}"),
        ("", ("c2", "c1:22"), "side2 and side1: `isolated` lets no connection pass"),
        ("", ("172.31.0.1", SERVER, "--interface", "side1"), "no route leads back to 172.31.0.1 through side1"),
        (FORWARD.format("tcp dport 8443 drop"), ("c1", f"{SERVER}:8443"), "the rule `tcp dport 8443 drop` of nft"),
        (FORWARD.format("tcp sport 8443 drop"), ("c1", f"{SERVER}:8443"), "on the way back, the rule `tcp"),
        ("ip route delete default", ("c2", SERVER), f"no usable route to {SERVER}"),
        ("sysctl -w net.ipv4.conf.side2.forwarding=0", ("c2", SERVER), "does not forward from side2"),
        ("nft flush ruleset", (SERVER, "c2"), "the table inet cloudvip is missing"),
    ],
)
def test_the_conclusion_names_what_stops_a_connection(router, damage, arguments, cause):
    router.sh("router", damage)

    status, output = explained(router, *arguments)

    assert (status, cause in output.splitlines()[-2]) == (1, True), output


def test_a_source_to_which_no_route_leads_is_not_said_to_be_the_node(router):
    status, output = explained(router, "2001:db8::2", "[2001:db8::1]:443")

    assert (status, output.splitlines()[1]) == (1, "  arrival   no interface that is up leads to 2001:db8::2")


def test_an_address_of_two_mapped_customers_is_explained_for_each(router):
    status, output = explained(router, "172.16.1.10", f"{SERVER}:443", "--json")

    paths = json.loads(output)["paths"]
    assert (status, [(each["arrival"]["interface"], each["passes"]) for each in paths]) == (
        1,
        [("side1", False), ("side2", True)],
    )


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 4))])
def test_with_drawn_customers_the_exit_status_is_that_of_a_real_connection(traffic, seed):
    rng = random.Random(seed)
    networks = draw_networks(rng)
    traffic.configure(networks, snat=bool(seed % 2), isolated=seed < 2)
    hosts = [vendor(), *(host(side, each, 0) for side in networks for each in networks[side])]

    for _ in range(8):
        client, server = rng.choice([(one, other) for one in hosts for other in hosts if one.side != other.side])
        protocol, port = rng.choice([("tcp", 443), ("tcp", 8005), ("udp", 8010), ("icmp", 0)])
        target = f"{server.known}:{port}" if port else server.known
        status, output = explained(traffic.site, client.known, target, "--protocol", protocol)

        assert bool(traffic.open(protocol, client, server, port, is_expected=not status)) is (status == 0), output


@pytest.mark.parametrize(
    ("rule", "fault"),
    [
        ("ip saddr 100.64.1.0/24 tcp dport 8443 drop", "drops 8443/tcp of `outbound` of c1"),
        ("tcp sport 22 drop", "on the way back drops 22/tcp of `inbound` of c1"),
        ("ip saddr != 100.64.2.0/24 ip daddr != 100.64.2.0/24 accept; drop", "a failover ends it"),
        ("ip saddr 100.64.1.0/24 drop", "a failover ends it"),
        ("ip saddr 100.64.1.77 drop", "a failover ends it"),
        ("tcp dport 25 drop", ""),
    ],
)
def test_a_rule_against_a_filters_entry_fails_the_verdict_and_a_quarantine_only_warns(router, rule, fault):
    assert faults(router) == []

    router.sh("router", FORWARD.format(rule))

    assert [fault in text for text in faults(router)] == [True] * bool(fault)


def test_a_reverse_path_filter_in_the_table_raw_cuts_no_mapped_customer_off(traffic, router):
    router.sh("router", "iptables -t raw -I PREROUTING -m rpfilter --invert -j DROP")

    assert traffic.open("tcp", host(1, FIRST, 10), vendor(), 8443)


def test_tcp_gets_through_a_narrow_pod_although_no_icmp_error_reaches_the_server(traffic, router):
    router.sh("router", "ip link set side1 mtu 1200")
    router.sh(
        "gateway0", "nft 'table ip t { chain f { type filter hook forward priority 0; ip protocol icmp drop; }; }'"
    )
    client, server = traffic.open("tcp", host(1, FIRST, 10), vendor(), 8443)

    server.sendall(bytes(5000))

    client.settimeout(20)
    assert len(client.recv(5000, socket.MSG_WAITALL)) > 0


def test_the_log_names_the_customer_and_changes_no_connections_fate(traffic, router, tmp_path):
    def log(is_on):
        config = json.loads((tmp_path / "config.json").read_text())
        config["routing"]["log_drops"] = is_on
        config["routing"]["subnets"][0]["networks"][0]["name"] = 'Café: "$corp"'
        (tmp_path / "config.json").write_text(json.dumps(config))
        router.cloudvip("router", "apply")
        return {
            line.split('"')[-2] for line in router.sh("router", "nft list ruleset").splitlines() if "prefix" in line
        }

    assert traffic.open("tcp", host(1, FIRST, 10), vendor(), 443, is_expected=False) is None
    dropped = traffic.counters()["c1"]["outbound"]["dropped_packets"]

    assert log(is_on=True) == {
        *(f"cloudvip {reason} Café: '_corp': " for reason in ("inbound", "outbound", "isolation")),
        *(f"cloudvip {reason} side{side}: " for reason in ("isolation", "source") for side in (1, 2)),
        "cloudvip isolation c2: ",
    }
    assert traffic.open("tcp", host(1, FIRST, 10), vendor(), 8443)
    assert traffic.open("tcp", host(1, FIRST, 10), vendor(), 443, is_expected=False) is None
    assert traffic.open("tcp", host(2, SECOND, 10), host(1, FIRST, 10), 22, is_expected=False) is None
    assert log(is_on=False) == set()
    assert traffic.counters()['Café: "$corp"']["outbound"]["dropped_packets"] > dropped
