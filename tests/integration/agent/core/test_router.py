# SPDX-License-Identifier: GPL-3.0-or-later
"""Routes, SNAT and isolation in a real kernel: n1 routes from n3, its vendor, to n4, which has two customers."""

import json
import sys

import pytest

from tests.integration.agent.network import PROGRAM, mac, network
from tests.unit.agent.fakes import until
from tests.unit.agent.fresh_process import PACKAGE

POD_VIP, VIA = "10.1.0.4", " via 10.1.0.9 dev pod"
REPLACED = "nft replace table inet cloudvip"
CUSTOMERS = [{"name": f"c{n}", "destination": f"172.16.{n}.0/24", "via": "10.1.0.9"} for n in (1, 2)]
SETUP = {
    "n1": """
        ip link add pod type veth peer name uplink netns n4; ip address add 10.1.0.5/28 dev pod; ip link set pod up
        sysctl -w net.ipv4.ip_forward=1
    """,
    "n4": """
        ip link set eth0 down; ip address flush dev eth0; ip address add 10.1.0.9/28 dev uplink; ip link set uplink up
        ip address add 172.16.1.1/32 dev lo; ip route add default via 10.1.0.4
    """,
    "n3": "ip route add default via 10.0.0.1",
}
# Makes another machine send a datagram, and prints the source address with which it arrives.
LISTEN = """
import socket, subprocess, sys
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("", 7)); server.settimeout(0.5)
send = f"import socket; socket.socket(2, 2).sendto(b'.', ({sys.argv[2]!r}, 7))"
subprocess.run(["ip", "netns", "exec", sys.argv[1], sys.executable, "-c", send])
print(server.recvfrom(9)[1][0])
"""
PURGE = """
import ipaddress
from cloudvip.core.router.purge import purge
print(purge([ipaddress.ip_network("10.0.0.1/32"), ipaddress.ip_network("10.1.0.5/32")], lambda: False))
"""


class Router:
    def __init__(self, machines):
        self.machines = machines
        for machine, commands in SETUP.items():
            self.sh(commands, machine)
        self.sh(f"ip address add {POD_VIP}/32 dev pod")

    def sh(self, commands, machine="n1"):
        done = self.machines.run(machine, "sh", "-ec", commands)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def configure(self, has_pod=True, own="10.0.0.1", more=(), **subnet):
        vips = [{"name": "transit", "address": "10.0.0.50", "prefix": 24, "interface": "eth0", "primary": "10.0.0.1"}]
        vips += [{"name": "pod", "address": POD_VIP, "prefix": 28, "interface": "pod", "primary": "10.1.0.5"}] * has_pod
        group = {"revision": "r1", "vips": [{**vip, "mac": mac("n1")} for vip in vips]}
        subnets = [{"vip": POD_VIP, "networks": CUSTOMERS, **subnet}] * has_pod
        config = {
            "version": 1,
            "cloud": "none",
            "groups": {"main": group},
            "routing": {"subnets": subnets, **dict(more)},
        }
        config.update(node="n1", routed_groups=["main"], site={"addresses": {"n1": own, "n2": "10.0.0.2"}})
        (self.machines.directory / "n1/config.json").write_text(json.dumps({**config, "router": True}))

    def run(self, command="apply"):
        done = self.machines.cloudvip("n1", "router", command)
        assert done.returncode == 0, done.stderr
        return done.stdout.splitlines()

    def source_seen(self, sender, address):
        return self.machines.run("n4", sys.executable, "-c", LISTEN, sender, address).stdout.strip()


@pytest.fixture
def router(tmp_path):
    with network(tmp_path) as machines:
        yield Router(machines)


def test_the_route_of_a_routed_network_is_added_and_removed_without_touching_foreign_routes(router):
    router.sh("ip route add 172.16.2.0/24 via 10.1.0.8; ip route add 172.16.9.0/24 via 10.1.0.9 metric 7000")
    router.sh("ip route add 172.16.8.0/24 via 10.1.0.9 protocol static metric 7000")
    before = router.sh("ip route; nft list ruleset")
    router.configure()

    routes = [f"{kind}172.16.{n}.0/24{way}" for n in (1, 2) for kind, way in (("unreachable ", ""), ("", VIA))]
    assert router.run() == [REPLACED, *(f"ip route add {route}" for route in routes)]
    assert router.source_seen("n3", "172.16.1.1") == "10.0.0.3"
    assert router.run() == []
    router.configure(networks=CUSTOMERS[1:])
    assert router.run() == [f"ip route delete {routes[1]}", REPLACED, f"ip route delete {routes[0]}"]
    assert router.source_seen("n3", "172.16.1.1") == ""
    router.run("remove")
    assert router.sh("ip route; nft list ruleset") == before


def test_changing_the_next_hop_of_a_routed_network_replaces_its_route(router):
    router.configure()
    router.run()
    router.configure(networks=[{**CUSTOMERS[0], "via": "10.1.0.10"}])
    router.run()

    assert router.sh("ip route show root 172.16.0.0/16").split()[:3] == ["172.16.1.0/24", "via", "10.1.0.10"]
    assert router.run() == []


def test_a_route_of_an_earlier_release_is_kept_beside_a_new_static_route_that_frr_can_announce(router):
    router.sh("ip route add 172.16.1.0/24 via 10.1.0.9 protocol kernel metric 7000")
    router.configure()

    router.run()

    # FRR ignores the protocol `kernel`, and takes the top byte of a metric as the distance.
    listed = json.loads(router.sh("ip -json route show 172.16.1.0/24 via 10.1.0.9"))
    assert [(route["protocol"], route["metric"] >> 24) for route in listed] == [("kernel", 0), ("static", 254)]


def metrics(router):
    return [route["metric"] for route in json.loads(router.sh("ip -json route show 172.16.1.0/24"))]


def test_a_lost_interface_leaves_no_route_with_the_metric_that_frr_announces_and_none_that_forwards(router):
    router.configure()
    router.run()

    router.sh("ip route add default via 10.0.0.3; ip link set pod down")

    assert [metric & 0xFFFFFF for metric in metrics(router)] == [7001]
    assert "No route to host" in router.sh("ip route get 172.16.1.1 2>&1 || true")


def test_the_unreachable_route_of_an_earlier_release_is_replaced_and_frr_is_told_of_the_network_again(router):
    router.configure(networks=CUSTOMERS[:1])
    router.run()
    announced, former, present = (254 << 24) + 7000, (255 << 24) + 7000, (255 << 24) + 7001
    route = "unreachable 172.16.1.0/24 protocol kernel metric"
    router.sh(f"ip route delete {route} {present}; ip route add {route} {former}")
    log = router.machines.directory / "events"
    monitor = router.sh(f"ip -4 monitor route > {log} 2>&1 & echo $!; sleep 0.3")

    try:
        router.run()
        until(lambda: log.read_text().count("\n") >= 4)
    finally:
        router.sh(f"kill {monitor}")

    events = [(line.startswith("Deleted"), int(line.split()[-1])) for line in log.read_text().splitlines()]
    assert events == [(False, present), (True, former), (True, announced), (False, announced)]
    assert metrics(router) == [7000, announced, present]
    assert router.run() == []


def test_router_apply_enables_ip_forward_again_after_it_was_disabled(router):
    router.configure()
    router.run()
    router.sh("sysctl -w net.ipv4.ip_forward=0")

    assert router.run() == ["sysctl -w net.ipv4.ip_forward=1"]
    assert router.source_seen("n3", "172.16.1.1") == "10.0.0.3"


def test_snat_changes_the_source_of_what_is_routed_but_not_of_the_node_itself(router):
    router.configure(snat=True)
    router.run()

    assert router.source_seen("n3", "172.16.1.1") == POD_VIP
    assert router.source_seen("n1", "172.16.1.1") == "10.1.0.5"


@pytest.mark.parametrize("own", ["10.0.0.3", "172.16.1.1"], ids=["from it", "to it"])
def test_snat_exempts_the_nodes_own_address_while_no_interface_has_it(router, own):
    # NetworkManager adds the default route first, and the address only after it has checked for a duplicate.
    router.configure(snat=True, own=own)
    router.run()

    assert router.source_seen("n3", "172.16.1.1") == "10.0.0.3"


def test_snat_leaves_the_networks_of_containers_alone(router):
    router.sh("ip link add docker0 type veth peer name box netns n2; ip address add 172.17.0.1/16 dev docker0")
    router.sh("ip link set docker0 up")
    router.sh("ip address add 172.17.0.2/16 dev box; ip link set box up; ip route add default via 172.17.0.1", "n2")
    router.configure(snat=True)
    router.run()

    assert router.source_seen("n2", "172.16.1.1") == "172.17.0.2"


@pytest.mark.parametrize("sabotage", ["nft flush ruleset", "nft flush chain inet cloudvip forward"])
def test_a_flushed_nftables_table_or_chain_is_replaced(router, sabotage):
    router.configure(isolated=True)
    router.run()
    loaded = router.sh("nft --stateless list ruleset")
    router.sh(sabotage)

    assert router.run() == [REPLACED]
    assert router.sh("nft --stateless list ruleset") == loaded


def test_the_isolation_rules_of_a_removed_pod_stay_until_its_vip_has_left_the_node(router):
    router.configure(isolated=True)
    router.run()
    router.configure(has_pod=False)
    router.run()
    assert 'iifname "pod" oifname "pod" counter drop\n' in router.sh("nft --stateless list ruleset")

    router.sh(f"ip address delete {POD_VIP}/32 dev pod")

    assert router.run()[-1] == "nft delete table inet cloudvip"
    assert router.sh("ip xfrm policy") == ""


def test_a_failure_to_add_routes_is_reported_and_the_nftables_table_is_loaded_anyway(router):
    router.configure(isolated=True)
    router.sh("ip link set pod down")

    done = router.machines.cloudvip("n1", "router", "apply")

    assert (done.returncode, "are their interfaces up?" in done.stderr) == (1, True)
    assert "drop" in router.sh("nft list ruleset")


def test_the_conntrack_purge_deletes_forwarded_connections_and_keeps_the_nodes_own(router):
    router.configure(snat=True)
    router.run()
    for sender in ("n1", "n3"):
        router.source_seen(sender, "172.16.1.1")

    assert router.machines.run("n1", sys.executable, "-c", PURGE).stdout == "1\n"
    left = router.sh("cat /proc/net/nf_conntrack")
    assert ("src=10.1.0.5 " in left, "src=10.0.0.3 " in left) == (True, False)


TRIAL = """
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.core.router import rules
from cloudvip.report.trial import configuration
if sys.argv[2:]:
    # The kernel has no such chain type, as it has no `nat` without the module nft_chain_nat.
    rules._HOOKS["postrouting"] = ("route hook postrouting", 90)
found = configuration(Mover(sys.argv[1] + "/config.json", State(sys.argv[1] + "/trial")), sys.argv[1] + "/none")
print(*(f"{each.text} -> {each.remedy}" for each in found if each.subject == "SNAT and isolation"))
"""


def test_a_dry_run_detects_an_nftables_table_that_the_kernel_would_refuse_and_loads_nothing(router):
    router.configure(snat=True, isolated=True)
    program = f"import sys; sys.path.insert(0, {str(PACKAGE.parent)!r})\n{TRIAL}"
    command = ["n1", sys.executable, "-c", program, str(router.machines.directory / "n1")]

    accepted, refused = router.machines.run(*command), router.machines.run(*command, "refused")

    assert (accepted.stdout, accepted.stderr) == ("\n", "")
    assert "-> install the netfilter modules" in refused.stdout
    assert router.sh("nft list ruleset") == ""


@pytest.mark.parametrize(
    ("gigabytes", "buckets", "before", "after"),
    [(1, 8192, 8192, 65536), (64, 16384, 65536, 262144), (1, 8192, 9000, 9000), (1, 500000, 500000, 500000)],
)
def test_the_default_conntrack_limit_is_raised_and_a_limit_set_by_the_user_is_kept(
    router, tmp_path, gigabytes, buckets, before, after
):
    # Files stand in for the sysctls, which belong to the host.
    (tmp_path / "max").write_text(str(before))
    (tmp_path / "buckets").write_text(str(buckets))
    machine = f"""
from cloudvip.core.router import kernel
kernel._CONNTRACK, kernel.os.sysconf = "{tmp_path}/", dict(SC_PHYS_PAGES={gigabytes}, SC_PAGE_SIZE=2**30).get
"""
    router.configure()

    router.machines.run(
        "n1", sys.executable, "-c", machine + PROGRAM, f"{tmp_path}/n1", "cloudvip", "router", "apply"
    ).check_returncode()

    assert (tmp_path / "max").read_text() == str(after)
