# SPDX-License-Identifier: GPL-3.0-or-later
"""A router's gate, which blocks forwarding without its nftables table, beside the user's firewall, rules and IPsec."""

import contextlib
import json
import re
import subprocess
import sys

import pytest
from cloudvip.base.state import State

from tests.integration.agent.core.test_router import POD_VIP, Router
from tests.integration.agent.core.test_router_closed import apply_command, seen, soon, stand_in_for_nft
from tests.integration.agent.network import PROGRAM, network

MOVE_LOCAL_TABLE = "ip rule add priority 32765 lookup local; ip rule delete priority 0"
# A customer's server accepts the vendor's connection, and sends on it while the router has no table.
SURVIVE = """
import socket, subprocess, sys
server = socket.socket()
server.bind(("", 7)); server.listen(); server.settimeout(20)
receive = "import socket; print(socket.create_connection(('172.16.1.1', 7), 30).recv(9))"
client = subprocess.Popen(["ip", "netns", "exec", "n3", sys.executable, "-c", receive])
connection = server.accept()[0]
subprocess.run(["ip", "netns", "exec", "n1", "nft", "flush", "ruleset"], check=True)
connection.send(b"alive")
print("sent", flush=True)
client.wait()
"""
TUNNEL = "ip xfrm policy add dst 172.16.0.0/16 dir out priority 9 tmpl dst 10.1.0.9 proto esp mode tunnel"
CONNECT = "import socket, sys; s = socket.socket(); s.settimeout(5); s.connect((sys.argv[1], int(sys.argv[2])))"


@pytest.fixture
def router(tmp_path):
    with network(tmp_path) as machines:
        made = Router(machines)
        made.configure(snat=True, isolated=True)
        yield made


@contextlib.contextmanager
def service(router):
    with router.machines.service("n1", "router", "watch"):
        soon(lambda: router.source_seen("n3", "172.16.1.1") == POD_VIP)
        yield


def apply_with_nft(router, directory, script):
    """Apply the configuration with a shell script in the place of nft. The script has the real program as $nft."""
    done = router.machines.run("n1", *stand_in_for_nft(directory, script), *apply_command(router))
    assert done.returncode == 0, done.stderr


def is_answered(router, address, port):
    """Return whether the router's kernel answers a customer's SYN. Nothing listens, so the answer is a reset."""
    return "ConnectionRefusedError" in router.machines.run("n4", sys.executable, "-c", CONNECT, address, port).stderr


def test_a_routers_nftables_ruleset_can_be_saved_to_a_file_reloaded_and_listed_as_json(router, tmp_path):
    router.sh("nft 'add table inet own; add chain inet own input { type filter hook input priority 0; }'")
    (tmp_path / "main.nft").write_text(f'flush ruleset\ninclude "{tmp_path}/saved.nft"\n')
    with service(router):
        router.sh(f"nft list ruleset > {tmp_path}/saved.nft; nft flush ruleset; nft --file {tmp_path}/main.nft")

        tables = [each["table"] for each in json.loads(router.sh("nft --json list tables"))["nftables"][1:]]
        assert sorted((table["name"], table.get("flags")) for table in tables) == [("cloudvip", None), ("own", None)]
        soon(lambda: router.source_seen("n3", "172.16.1.1") == POD_VIP)


def test_an_outdated_nftables_table_that_is_restored_right_after_a_repair_is_replaced_again(router, tmp_path):
    router.configure(snat=True)
    router.run()
    router.sh(f"(echo flush ruleset; nft list ruleset) > {tmp_path}/saved.nft")
    router.configure(snat=True, isolated=True)
    apply_with_nft(router, tmp_path, f'$nft "$@"; test $1 != --file || $nft -f {tmp_path}/saved.nft')

    router.run()

    assert 'iifname "pod" oifname "pod" counter drop\n' in router.sh("nft --stateless list ruleset")


def test_a_snat_connection_survives_an_nftables_flush_during_which_the_client_sends(router):
    router.run()
    argv = router.machines.argv("n4", sys.executable, "-c", SURVIVE)
    with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as customer:
        assert customer.stdout.readline() == "sent\n"

        router.run()

        assert customer.stdout.read() == "b'alive'\n"


def test_the_nftables_chain_that_marks_packets_is_first_in_its_table_so_that_a_flush_removes_it_first(router):
    router.configure()
    router.run()
    router.configure(snat=True, isolated=True)
    router.run()

    assert re.findall(r"chain (\S+) \{\s+type ", router.sh("nft list table inet cloudvip"))[0] == "marking"


def test_ssh_and_heartbeats_arrive_although_the_ip_rule_for_the_local_routing_table_is_not_the_first(router):
    router.sh(MOVE_LOCAL_TABLE)
    router.run()
    assert router.source_seen("n3", "172.16.1.1") == POD_VIP
    assert seen(router, "n1", "n2", "10.0.0.2", "10.0.0.1") == "10.0.0.2"

    router.sh("nft flush ruleset; ip neighbour flush all")

    assert router.source_seen("n3", "172.16.1.1") == ""
    assert seen(router, "n1", "n2", "10.0.0.2", "10.0.0.1") == "10.0.0.2"
    assert (is_answered(router, "10.1.0.5", "22"), is_answered(router, POD_VIP, "22")) == (True, True)


def test_the_fail_closed_xfrm_policies_do_not_disturb_local_services_iptables_or_strict_rp_filter(router):
    router.sh("for name in all eth0 pod; do sysctl -w net.ipv4.conf.$name.rp_filter=1; done")
    router.sh("iptables -A INPUT -m mark ! --mark 0 -j DROP; iptables -A FORWARD -m mark ! --mark 0 -j DROP")
    router.sh(f"iptables -t nat -A PREROUTING -d {POD_VIP} -p tcp --dport 81 -j DNAT --to 10.1.0.5")
    router.run()

    assert router.source_seen("n3", "172.16.1.1") == POD_VIP
    assert (is_answered(router, POD_VIP, "8080"), is_answered(router, POD_VIP, "81")) == (True, True)


def test_the_routers_fail_closed_xfrm_policies_are_repaired_and_removed_and_foreign_ones_stay(router):
    router.sh("ip xfrm policy add dst 192.0.2.0/24 dir fwd action block priority 7000")
    before = router.sh("ip xfrm policy")
    router.run()
    router.sh(f"ip xfrm policy deleteall dst {POD_VIP}")

    assert len(router.run()) == 3
    assert router.run() == []
    router.configure()
    router.run()
    assert router.sh("ip xfrm policy") == before
    assert router.source_seen("n3", "172.16.1.1") == "10.0.0.3"


@pytest.mark.slow
def test_doctor_reports_the_sysctl_disable_policy_that_bypasses_the_fail_closed_xfrm_policies(router):
    router.run()
    router.sh("sysctl -w net.ipv4.conf.eth0.disable_policy=1")

    assert "net.ipv4.conf.eth0.disable_policy is set" in router.machines.cloudvip("n1", "doctor").stdout


def test_the_ip_rule_and_routing_table_that_an_earlier_release_used_to_fail_closed_are_removed(router):
    before = router.sh("ip rule")
    router.sh("ip route add default dev lo table 6999 protocol kernel")
    router.sh("ip rule add iif pod fwmark 0/0xffffffff lookup 6999 priority 1 protocol kernel")

    router.run()

    assert router.sh("ip rule") == before
    assert "6999" not in router.sh("ip route show table all")


def test_the_fail_closed_xfrm_policies_are_not_installed_while_an_older_router_service_still_runs(router):
    directory = router.machines.directory / "n1/run"
    with State(str(directory)).lock("router-copy."):
        router.run()
        assert router.sh("ip xfrm policy") == ""

    router.run()
    assert "block" in router.sh("ip xfrm policy")


def test_ipsec_is_exempt_from_snat_but_not_from_isolation(router):
    # Only a kernel with ESP could show this with packets.
    router.run()

    for chain in ("postrouting", "untranslated"):
        assert router.sh(f"nft list chain inet cloudvip {chain}").splitlines()[3].strip() == "rt ipsec exists return"
    assert "ipsec" not in router.sh("nft list chain inet cloudvip forward")


def test_if_nft_refuses_the_ipsec_exemption_snat_still_works_and_doctor_warns_of_tunnels(router, tmp_path):
    # Not every version of nft quotes the refused rule.
    apply_with_nft(router, tmp_path, """sed 's/rt ipsec.*/rt refused/' | $nft "$@" """)
    assert (router.source_seen("n3", "172.16.1.1"), router.run()) == (POD_VIP, [])
    assert "clear text" not in router.machines.cloudvip("n1", "doctor").stdout

    router.sh(TUNNEL)

    assert "clear text" in router.machines.cloudvip("n1", "doctor").stdout


def test_purging_conntrack_entries_that_lack_snat_keeps_those_of_an_ipsec_tunnel(router):
    router.sh("iptables -A FORWARD -m conntrack --ctstate NEW; ip route add 172.16.0.0/16 via 10.1.0.9")
    for address in ("172.16.1.1", "172.16.2.1"):
        seen(router, "n4", "n3", "10.0.0.3", address)
    router.sh(f"{TUNNEL}; ip xfrm policy add dst 172.16.1.0/24 dir out priority 8")
    router.run()
    assert seen(router, "n4", "n3", "10.0.0.3", "172.16.1.1") == ""

    with router.machines.service("n1", "router", "watch"):
        soon(lambda: seen(router, "n4", "n3", "10.0.0.3", "172.16.1.1") == POD_VIP)

    assert "dst=172.16.2.1 " in router.sh("cat /proc/net/nf_conntrack")


def test_a_flush_of_the_xfrm_policies_wakes_the_router_service(router):
    # This replaces the service's periodic wait: it drains other events, flushes the policies, and exits with 0 if that
    # causes an event.
    flush = """
import os
from cloudvip.base.netlink import NetlinkWatcher
def wait(self, _seconds, real=NetlinkWatcher.wait):
    while real(self, 0):
        pass
    os.system("ip xfrm policy flush")
    os._exit(not real(self, 0))
NetlinkWatcher.wait = wait
"""
    arguments = [str(router.machines.directory / "n1"), "cloudvip", "router", "watch"]

    assert router.machines.run("n1", sys.executable, "-c", flush + PROGRAM, *arguments).returncode == 0
