# SPDX-License-Identifier: GPL-3.0-or-later
"""A router in a real kernel distinguishes an administrator's block, a defect, and a probe that times out."""

import json
import sys

import pytest

from tests.integration.agent.core.test_router import CUSTOMERS, POD_VIP, Router
from tests.integration.agent.network import network

TUNNEL = "ip link add tun0 type veth peer name tun1; ip link set tun0 up; ip link set tun1 up; "
CHAIN = "nft 'add table inet t; add chain inet t c { type filter hook forward priority 0; }; "
# Examines or repairs the router. Each program whose command line contains the last argument times out.
PROGRAM = """
import json, math, sys
from cloudvip.base import process
from cloudvip.base.clock import Deadline
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.core.router.watch import repair
from cloudvip.report.doctor import FIREWALL, SERVING, forwarding
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import NodeVerdict

directory, action, slow = sys.argv[1:]
for name in ("_run_with_spawn", "_run_with_subprocess"):
    def run(argv, *more, real=getattr(process, name)):
        return (None, b"", b"") if slow in " ".join(argv) else real(argv, *more)
    setattr(process, name, run)
mover = Mover(directory + "/config.json", State(directory + "/run"))
mover.clock.sleep = lambda _: None
if action == "repair":
    repair(mover)
node = ExaminedNode(mover, mover.config(), Deadline(mover.clock, math.inf))
steps = *SERVING, *FIREWALL, forwarding.examine_networks
verdict = NodeVerdict([finding for step in steps for finding in step(node)])
warnings = [[each.text, each.remedy] for each in verdict.findings if each.level.value == "warning"]
print(json.dumps({"fit": verdict.would_take_over, "unserved": sorted(node.unserved), "warnings": warnings}))
"""


@pytest.fixture
def router(tmp_path):
    """A router with one customer, the only one behind its interface."""
    with network(tmp_path) as machines:
        made = Router(machines)
        made.configure(snat=True, networks=CUSTOMERS[:1])
        made.run()
        yield made


def examined(router, action="look", slow="no program"):
    done = router.machines.run("n1", sys.executable, "-c", PROGRAM, str(router.machines.directory / "n1"), action, slow)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@pytest.mark.parametrize(
    "decision",
    [
        "ip route add blackhole 172.16.1.0/24",
        "ip rule add from 172.16.1.0/24 prohibit priority 9",
        "ip route replace blackhole 172.16.1.0/24 metric 7000",
        CHAIN + "add rule inet t c ip saddr 172.16.1.0/24 drop'",
        *(
            pytest.param(each, marks=pytest.mark.slow)
            for each in (
                "ip route add unreachable 172.16.1.0/24",
                "ip route add prohibit 172.16.1.0/24",
                "ip route add throw 172.16.1.0/24",
                "ip route add blackhole 172.16.1.77",
                "ip route add 172.16.1.0/24 via 10.1.0.8",
                TUNNEL + "ip route add 172.16.1.0/24 dev tun0 metric 50",
                TUNNEL + "ip route add 172.16.1.0/25 dev tun0; ip route add 172.16.1.128/25 dev tun0",
                TUNNEL + "ip route add default dev tun0 table 9; ip rule add to 172.16.0.0/12 lookup 9 priority 9",
                "ip route add blackhole 172.16.0.0/16 table 9; ip rule add iif eth0 lookup 9 priority 9",
                "ip rule add to 172.16.1.77 blackhole priority 9",
                "ip rule add to 10.1.0.0/28 unreachable priority 9",
                "ip route add blackhole 10.1.0.0/29; ip route add blackhole 10.1.0.8/29",
                CHAIN + "add set inet t s { type ipv4_addr; elements = { 172.16.1.7 }; }; "
                "add rule inet t c ip daddr @s reject'",
                "iptables -A FORWARD -s 172.16.1.0/24 -j DROP",
                "iptables -N Q; iptables -A Q -j LOG; iptables -A Q -j DROP; iptables -A FORWARD -d 172.16.1.9 -j Q",
            )
        ),
    ],
)
def test_an_administrators_route_or_ip_rule_that_blocks_some_networks_gets_a_warning_and_is_kept(router, decision):
    router.sh(decision)
    everything = "ip rule; ip -4 route show table all; nft --stateless list ruleset"
    before = set(router.sh(everything).splitlines())

    found = examined(router, "repair")

    assert (found["fit"], found["unserved"]) == (True, [])
    ((text, remedy),) = found["warnings"]
    assert "a failover ends it" in text
    assert before <= set(router.sh(everything).splitlines())
    assert "delete" not in remedy


def test_a_blackhole_route_with_cloudvips_own_metric_is_not_replaced(router):
    router.sh("ip route replace blackhole 172.16.1.0/24 metric 7000")

    router.run()

    assert router.source_seen("n3", "172.16.1.1") == ""


def test_routes_and_rules_that_change_nothing_for_the_routed_networks_get_no_warning(router):
    router.sh(
        "ip route add blackhole 172.16.0.0/12; ip route add blackhole 172.16.1.0/24 metric 8000; "
        "ip route add blackhole 172.16.1.0/24 table 9; ip rule add to 172.16.1.0/24 lookup main priority 9; "
        "ip -6 route add blackhole 2001:db8:1::/48; ip -6 rule add to 2001:db8::/64 prohibit; "
        + CHAIN
        + "add rule inet t c ip saddr 172.16.1.0/24 tcp dport 25 drop; "
        "add rule inet t c iifname eth0 ip saddr 172.16.1.0/24 drop'"
    )

    assert examined(router) == {"fit": True, "unserved": [], "warnings": []}


@pytest.mark.parametrize(
    "defect",
    [
        "ip rule add iif pod blackhole priority 9",
        "ip route delete 172.16.1.0/24 metric 7000",
        pytest.param("ip route delete 10.1.0.0/28", marks=pytest.mark.slow),
        pytest.param("ip address delete 10.1.0.5/28 dev pod", marks=pytest.mark.slow),
        pytest.param("sysctl -w net.ipv4.conf.pod.forwarding=0", marks=pytest.mark.slow),
        pytest.param("iptables -P FORWARD DROP", marks=pytest.mark.slow),
        pytest.param("nft flush ruleset", marks=pytest.mark.slow),
    ],
)
def test_a_router_whose_whole_interface_cannot_forward_is_unfit_even_if_it_also_has_a_blackhole_route(router, defect):
    router.sh("ip route add blackhole 172.16.1.0/24; " + defect)

    found = examined(router)

    assert found["fit"] is False
    assert POD_VIP in found["unserved"]


def test_the_remedy_for_a_router_that_does_not_forward_opens_it_only_with_its_table(router):
    router.sh("sysctl -w net.ipv4.ip_forward=0")

    findings = json.loads(router.machines.cloudvip("n1", "doctor", "--json").stdout)

    (remedy,) = (each["remedy"] for each in findings if each["subject"] == "forwarding")
    assert remedy.startswith("cloudvip router apply && sysctl -w net.ipv4.ip_forward=1")


def test_an_ip_rule_that_blackholes_all_traffic_from_an_interface_makes_the_router_unfit(router):
    router.sh(
        "ip route add blackhole default table 9; ip route add 10.1.0.0/28 dev pod table 9; "
        "ip rule add iif eth0 lookup 9 priority 9"
    )

    assert router.source_seen("n3", "172.16.1.1") == ""
    assert examined(router) == {"fit": False, "unserved": [POD_VIP], "warnings": []}


def test_many_blackhole_routes_for_single_hosts_of_a_routed_network_cause_only_one_warning(router):
    router.sh("; ".join(f"ip route add blackhole 172.16.1.{host}" for host in (*range(1, 12), 254)))
    router.sh("; ".join(f"ip route add blackhole 172.16.1.{host}/31" for host in range(20, 40, 2)))

    found = examined(router)

    assert (found["fit"], found["unserved"], len(found["warnings"])) == (True, [], 1)


def test_a_strict_reverse_path_check_that_drops_no_routed_network_is_a_warning(router):
    router.sh("sysctl -w net.ipv4.conf.all.rp_filter=1")

    found = examined(router)

    assert router.source_seen("n3", "172.16.1.1") == POD_VIP
    assert (found["fit"], "reverse-path" in found["warnings"][0][0]) == (True, True)


@pytest.mark.parametrize(
    "slow",
    [
        "list table",
        "route show",
        *(pytest.param(each, marks=pytest.mark.slow) for each in ("rule show", "-batch", "xfrm", "address")),
    ],
)
def test_a_forwarding_check_that_times_out_leaves_the_routers_health_unknown_and_traffic_flowing(router, slow):
    # The router's table is listed again only after some change.
    router.sh("nft add table ip other")
    for action in ("look", "repair"):
        assert examined(router, action, slow) == {"fit": None, "unserved": [], "warnings": []}
    assert router.source_seen("n3", "172.16.1.1") == POD_VIP


@pytest.mark.parametrize("beside", ["", "add table ip asleep { flags dormant; }"])
def test_an_nftables_blocklist_causes_a_warning(router, beside):
    router.sh(
        CHAIN + "add set inet t s { type ipv4_addr; elements = { 172.16.1.7, 198.51.100.1 }; }; "
        f"add rule inet t c ip saddr @s drop; add rule inet t c ip daddr @s drop; {beside}'"
    )

    ((text, _remedy),) = examined(router)["warnings"]
    assert "@s drop" in text
    assert json.loads(router.machines.cloudvip("n1", "status", "--json").stdout)["own_rules"] == [f"forwarding: {text}"]
