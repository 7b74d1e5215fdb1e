# SPDX-License-Identifier: GPL-3.0-or-later
"""A router in a real kernel fails closed, and knows when it does not forward."""

import json
import re
import shutil
import sys
import time

import pytest
from cloudvip.core.config_file import load
from cloudvip.core.router import rules
from cloudvip.core.router.settings import routing_of

from tests.integration.agent.core.test_router import CUSTOMERS, LISTEN, POD_VIP, Router
from tests.integration.agent.network import PROGRAM, network
from tests.unit.interpreter import ROOT

CLUSTER = {"interface": "eth0", "addresses": ["10.0.0.1", "10.0.0.2"], "traffic": [{"protocol": "udp", "ports": "7"}]}
DROP = "nft 'add table ip t; add chain ip t c {{ type filter hook forward priority 0; }}; add rule ip t c {} drop'"
# Shell commands that stop `router apply`, which runs after them in the node's directory and in a mount namespace.
FAULTS = {
    "nft fails": "mount --bind /bin/false /usr/sbin/nft",
    "nft is missing": "mount -t tmpfs tmpfs /usr/sbin",
    "config.json is damaged": "truncate --size=40 config.json",
    "a bug": "mkdir -p bug; echo sha256 = None > bug/hashlib.py; PYTHONPATH=$PWD/bug:$PYTHONPATH",
}
TRIAL = """
import sys
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.report import trial
mover = Mover(sys.argv[1] + "/config.json", State(sys.argv[1] + "/staged"), checks_file=sys.argv[1] + "/checks.json")
print(trial.configuration(mover, mover.config_file))
"""


@pytest.fixture
def router(tmp_path):
    with network(tmp_path) as machines:
        yield Router(machines)


def soon(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline


def seen(router, listener, sender, source, address):
    """Return the source address with which a datagram reaches the listener. Calls with one source are one flow."""
    program = LISTEN.replace(
        "socket.socket(2, 2).sendto", f"s = socket.socket(2, 2); s.bind(('{source}', 9)); s.sendto"
    )
    return router.machines.run(listener, sys.executable, "-c", program, sender, address).stdout.strip()


def forwarding(router):
    findings = json.loads(router.machines.cloudvip("n1", "doctor", "--json").stdout)
    return [each for each in findings if each["subject"] == "forwarding" and each["level"] != "ok"]


def test_after_nft_flush_ruleset_a_router_forwards_nothing_until_its_rules_are_applied_again(router):
    router.sh("sysctl -w net.ipv4.conf.all.rp_filter=2")
    before = router.sh("ip xfrm policy; ip rule; ip -4 route show table all")
    router.configure(snat=True)
    router.run()

    router.sh("nft flush ruleset")
    assert router.source_seen("n3", "172.16.1.1") == ""
    assert router.source_seen("n1", "172.16.1.1") == "10.1.0.5"

    router.run()
    assert router.source_seen("n3", "172.16.1.1") == POD_VIP
    router.run("remove")
    assert router.sh("ip xfrm policy; ip rule; ip -4 route show table all") == before


@pytest.mark.parametrize("loss", ["ip link delete pod", "ip link set pod down"])
def test_the_networks_behind_a_lost_interface_do_not_follow_the_default_route(router, loss):
    pod = {
        "mac": "02:00:17:00:00:09",
        "address": "10.1.0.5",
        "prefix": 28,
        "mtu": 1500,
        "table": 7000,
        "vips": [POD_VIP],
    }
    router.sh("ip route add default via 10.0.0.2")
    router.configure(snat=True, isolated=True)
    file = router.machines.directory / "n1/config.json"
    file.write_text(json.dumps({**json.loads(file.read_text()), "interfaces": [{**pod, "gateway": "10.1.0.1"}]}))
    router.run()

    def way_to(address):
        found = router.machines.run("n1", "ip", "route", "get", address, "from", "10.0.0.3", "iif", "eth0")
        return found.stdout or found.stderr

    assert all("dev pod" in way_to(address) for address in ("172.16.1.1", "10.1.0.9"))
    router.sh(loss)
    assert all("No route to host" in way_to(address) for address in ("172.16.1.1", "10.1.0.9"))
    assert "via 10.0.0.2" in way_to("172.16.9.1")


def test_an_isolated_pod_forwards_only_from_where_a_route_leads_back(router):
    def reaches(listener, address):
        return bool(seen(router, listener, "n4", "172.16.1.1", address))

    router.sh("ip route add default via 10.0.0.2; echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter")
    router.configure(isolated=True)
    router.run()
    assert reaches("n3", "10.0.0.3")

    router.configure(isolated=True, networks=CUSTOMERS[1:])
    router.run()
    assert (reaches("n3", "10.0.0.3"), reaches("n1", POD_VIP)) == (False, True)

    router.sh("ip route add 172.16.1.0/24 via 10.1.0.9 protocol bgp")
    assert reaches("n3", "10.0.0.3")


def apply_command(router):
    return [sys.executable, "-c", PROGRAM, str(router.machines.directory / "n1"), "cloudvip", "router", "apply"]


def stand_in_for_nft(directory, script):
    """Return a wrapper whose command gets a shell script in the place of nft. The script has the real one as $nft."""
    fake = directory / "nft"
    fake.write_text(f"#!/bin/sh -e\nnft={shutil.copy('/usr/sbin/nft', directory / 'real')}\n{script}")
    fake.chmod(0o755)
    return ["unshare", "--mount", "sh", "-ec", f'mount --bind {fake} /usr/sbin/nft; exec "$@"', "-"]


def apply_despite(router, fault):
    """Run `router apply` with one of the FAULTS, which has to stop it."""
    script = f'cd {router.machines.directory}/n1; {FAULTS[fault]}; exec "$@"'
    done = router.machines.run("n1", "unshare", "--mount", "sh", "-ec", script, "-", *apply_command(router))
    assert done.stderr.startswith("cloudvip: "), done.stderr


def start_without_the_agent(router, fault=":"):
    """Run the commands of cloudvip-router.service that come before the agent, which may never get to do anything."""
    unit = (ROOT / "templates/router/cloudvip-router.service.j2").read_text()
    unit = unit.replace("\\\n", " ").replace("/run/cloudvip", f"{router.machines.directory}/n1/run")
    for command in re.findall(r"(?m)^ExecStartPre=[-+]*(.+)", unit):
        router.machines.run("n1", "unshare", "--mount", "sh", "-ec", f"{fault}; {command}")


@pytest.mark.parametrize("fault", FAULTS)
def test_a_failed_apply_closes_a_router_without_a_table_and_the_next_one_opens_it(router, fault):
    router.configure(snat=True)

    apply_despite(router, fault)

    assert router.source_seen("n3", "10.1.0.9") == ""
    router.configure(snat=True)
    router.run()
    assert router.source_seen("n3", "10.1.0.9") == POD_VIP


def test_neither_a_failed_apply_nor_a_restart_of_the_service_closes_a_router_whose_table_is_in_place(router):
    router.configure()
    router.run()
    # Any change of the ruleset makes the agent ask nft again.
    router.sh("nft add table ip own")

    for fault in FAULTS:
        router.configure(snat=True)
        apply_despite(router, fault)
        start_without_the_agent(router)

        assert router.source_seen("n3", "172.16.1.1") == "10.0.0.3", fault


@pytest.mark.parametrize(
    ("snat", "fault"),
    [(True, ":"), (False, ":"), (True, 'mount --bind /bin/false "$(command -v ip)"')],
    ids=["with SNAT", "with routes alone", "without XFRM"],
)
def test_after_a_boot_a_router_is_closed_until_the_agent_has_loaded_its_table(router, snat, fault):
    router.configure(snat=snat)

    start_without_the_agent(router, fault)

    assert router.source_seen("n3", "10.1.0.9") == ""
    router.run()
    assert router.source_seen("n3", "10.1.0.9") == (POD_VIP if snat else "10.0.0.3")


def test_a_stored_name_that_is_not_utf_8_stops_neither_the_router_nor_its_reports(router):
    customer = {**CUSTOMERS[0], "name": "M\udcfcller", "outbound": []}
    router.configure(snat=True, networks=[customer], more={"log_drops": True})

    router.run()
    router.machines.cloudvip("n1", "metrics", "--textfile", str(router.machines.directory))

    assert router.source_seen("n3", "172.16.1.1") == POD_VIP
    assert 'network="M?ller"' in (router.machines.directory / "cloudvip.prom").read_text()


def test_a_runs_trial_checks_the_table_that_router_apply_loads(router, tmp_path):
    router.configure(snat=True, isolated=True, networks=[{**CUSTOMERS[0], "outbound": []}], more={"log_drops": True})
    recorder = f'case "$*" in *--file*) tee -a {tmp_path}/script | $nft "$@";; *) $nft "$@";; esac'
    with_nft = stand_in_for_nft(tmp_path, recorder)

    assert router.machines.run("n1", *with_nft, sys.executable, "-c", TRIAL, f"{tmp_path}/n1").stdout == "[]\n"
    assert router.sh("nft list ruleset; ip xfrm policy") == ""
    checked = (tmp_path / "script").read_text()
    router.machines.run("n1", *with_nft, *apply_command(router))

    assert " log prefix " in checked
    assert (tmp_path / "script").read_text() == 2 * checked


def test_a_node_forwards_nothing_after_a_teardown_until_it_is_a_router_again(router):
    router.configure(snat=True)
    for command in ("apply", "close", "remove"):
        router.run(command)
    assert router.source_seen("n3", "10.1.0.9") == ""

    router.run()
    assert router.source_seen("n3", "10.1.0.9") == POD_VIP


def test_a_flow_that_began_before_its_route_existed_is_never_forwarded_without_snat_and_soon_gets_it(router):
    flow = ("n4", "n3", "10.0.0.3", "172.16.1.1")
    router.sh("ip route add default via 10.0.0.2; echo 0 | tee /proc/sys/net/ipv4/conf/*/send_redirects")
    router.configure(snat=True, networks=[])
    router.run()
    assert seen(router, *flow) == ""

    router.configure(snat=True)
    router.run()
    assert seen(router, *flow) == ""
    with router.machines.service("n1", "router", "watch"):
        soon(lambda: seen(router, *flow) == POD_VIP)


@pytest.mark.parametrize(
    ("listener", "source", "address"), [("n1", "10.0.0.2", "10.0.0.1"), ("n2", "10.1.0.9", "10.0.0.2")]
)
def test_a_customer_reaches_the_clusters_ports_neither_by_spoofing_nor_through_a_router(
    router, listener, source, address
):
    router.sh(f"ip address add {source}/32 dev lo", "n4")
    router.sh("ip route add default via 10.0.0.1", "n2")
    router.sh("sysctl -w net.ipv4.conf.all.rp_filter=2")
    assert seen(router, listener, "n4", source, address) == source

    router.configure(more={"cluster": CLUSTER})
    router.run()

    assert seen(router, listener, "n4", source, address) == ""
    assert seen(router, "n1", "n2", "10.0.0.2", "10.0.0.1") == "10.0.0.2"


def test_the_internet_does_not_reach_the_ports_of_a_nat_pair(router):
    alias = {"vip": "10.0.0.50", "address": "10.0.0.60", "inside": ["10.0.0.2/32"]}
    router.configure(more={"cluster": CLUSTER, "aliases": [alias]})
    # The kernel lets no user namespace load the rules that rewrite addresses.
    chains = rules.chains_of(routing_of(load(str(router.machines.directory / "n1/config.json"))), [], [], False)
    router.sh(f"nft '{rules.table({'input': chains['input']})}'")

    assert seen(router, "n1", "n3", "10.0.0.3", "10.0.0.1") == ""
    assert seen(router, "n1", "n2", "10.0.0.2", "10.0.0.1") == "10.0.0.2"


@pytest.mark.parametrize(
    ("damage", "is_mended"),
    [
        ("sysctl -w net.ipv4.ip_forward=0", True),
        ("sysctl -w net.ipv4.conf.eth0.forwarding=0", True),
        (DROP.format(""), True),
        ("ip rule add iif eth0 blackhole priority 9", False),
    ],
)
def test_doctor_reports_each_cause_that_stops_the_kernel_from_forwarding(router, damage, is_mended):
    router.configure(snat=True)
    router.run()
    router.sh(damage)
    assert router.source_seen("n3", "172.16.1.1") == ""

    finding, *_ = forwarding(router)

    assert (finding["level"], finding["kind"]) == ("failure", "not forwarding")
    router.machines.paste("n1", finding["remedy"])
    assert bool(router.source_seen("n3", "172.16.1.1")) is is_mended


def test_doctor_accepts_a_rule_that_blocks_new_connections_in_only_one_direction(router):
    router.configure(snat=True)
    router.run()
    router.sh(DROP.format("iifname pod ct state new"))

    assert forwarding(router) == []
