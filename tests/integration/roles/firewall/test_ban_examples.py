# SPDX-License-Identifier: GPL-3.0-or-later
"""With real packets: an upgrade restores a ban without a gap, and the way out of each refusal works."""

from __future__ import annotations

import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.integration.roles.firewall.daemons import real_host
from tests.integration.roles.firewall.hosts import ADDRESSES, COROSYNC, FAR, NODE, PEER, STRANGER, VIP, Host
from tests.integration.roles.firewall.probes import Probe, passing

pytestmark = [pytest.mark.root]
BANNED, CLIENT = ADDRESSES[STRANGER][0], ADDRESSES[PEER][0]
PORT = {"address": ADDRESSES[VIP][0], "protocol": "tcp", "ports": "443", "source": "0.0.0.0/0"}
SERVER = {"peers": [CLIENT], "services": [COROSYNC], "ports": [PORT], "forward": False, "interfaces": []}
ROUTER = {**SERVER, "forward": True, "interfaces": ["far", "near"]}
HEARTBEAT = Probe(PEER, NODE, "udp", 5406, 4)
NFTABLES = """flush ruleset
table inet own {{
    set banned {{ type ipv4_addr; flags interval; elements = {{ {banned} }}; }}
    chain input {{
        type filter hook input priority 0
        ct state established,related accept
        ip saddr @banned drop
        {more}
        reject
    }}
    chain forward {{
        type filter hook forward priority 0
        ct state established,related accept
        ip saddr @banned drop
        reject
    }}
}}
"""
RICH_BAN = f'rule family="ipv4" source address="{BANNED}" drop'
SLOW = pytest.mark.slow


@pytest.fixture
def node(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Host]:
    with real_host(tmp_path, request.param).make() as host:
        yield host


def clients(host: Host, destination: str = VIP) -> set[str]:
    """Return who reaches port 443."""
    return {
        probe.source for probe in passing(host, [Probe(who, destination, "tcp", 443, 4) for who in (PEER, STRANGER)])
    }


def load_nftables(host: Host, banned: str = BANNED, more: str = "") -> None:
    (host.etc / "nftables.conf").write_text(NFTABLES.format(banned=banned, more=more))
    host.boot()


def add_policy(host: Host, egress: str, priority: int) -> None:
    """Give firewalld a policy with a ban."""
    rule = f'<rule family="ipv4"><source address="{BANNED}"/><drop/></rule>'
    zones = f'<ingress-zone name="ANY"/><egress-zone name="{egress}"/>'
    text = f'<policy target="CONTINUE" priority="{priority}">{zones}{rule}</policy>'
    (host.etc / "firewalld/policies/own.xml").write_text(text)
    host.run("firewall-cmd", "--reload")


@pytest.mark.parametrize("node", ["nftables", "firewalld"], indirect=True)
def test_an_upgrade_restores_a_ban_and_the_other_clients_lose_no_packet(node: Host, release: Path) -> None:
    if node.provider == "nftables":
        load_nftables(node)
    else:
        node.run("firewall-cmd", f"--add-rich-rule={RICH_BAN}")
    node.open(ROUTER, release)
    assert clients(node) == {PEER, STRANGER}
    named = [HEARTBEAT, *(Probe(PEER, where, "tcp", 443, 4) for where in (VIP, FAR))]

    with ThreadPoolExecutor() as pool:
        upgrade = pool.submit(node.open, ROUTER)
        while not upgrade.done():
            assert passing(node, named) == set(named)

    assert upgrade.result()["changed"]
    assert clients(node) == {PEER}


@pytest.mark.parametrize("node", ["nftables"], indirect=True)
def test_a_ban_that_the_owner_adds_to_the_file_later_works_without_a_run(node: Host) -> None:
    load_nftables(node, banned="203.0.113.7")
    node.open(ROUTER)
    path = node.etc / "nftables.conf"

    path.write_text(path.read_text().replace("@banned drop", f"@banned drop; ip saddr {BANNED} drop"))
    node.boot()

    assert (clients(node), clients(node, FAR)) == ({PEER}, {PEER})


@pytest.mark.parametrize("node", ["nftables"], indirect=True)
def test_an_upgrade_that_would_close_a_port_is_refused_until_the_owner_accepts_it(node: Host, release: Path) -> None:
    load_nftables(node, more="tcp dport 443 drop")
    node.open(SERVER, release)
    state = node.rules(), node.files()

    refusal = node.open(SERVER)["msg"]
    assert "/etc/nftables.conf:8: tcp dport 443 drop" in refusal
    assert (node.rules(), node.files()) == state

    path = node.etc / "nftables.conf"
    (pasted,) = re.findall("before that one: (.*)", refusal)
    path.write_text(path.read_text().replace("tcp dport 443 drop", f"{pasted}; tcp dport 443 drop"))
    node.boot()
    assert node.open(SERVER)["changed"]
    assert (clients(node), passing(node, [HEARTBEAT])) == ({PEER}, {HEARTBEAT})


@pytest.mark.parametrize("node", ["nftables"], indirect=True)
def test_a_peer_in_a_set_of_banned_addresses_is_refused(node: Host) -> None:
    load_nftables(node, banned="192.0.2.0/24")

    assert (
        f"node {CLIENT} (udp 5405-5412) is dropped by /etc/nftables.conf:7: ip saddr @banned"
        in node.open(SERVER)["msg"]
    )


@SLOW
@pytest.mark.ansible
@pytest.mark.parametrize("node", ["nftables"], indirect=True)
def test_a_port_that_the_owner_has_closed_can_be_deleted_from_the_inventory(node: Host, release: Path) -> None:
    model = {"router": False, "groups": [{"vips": [{"address": PORT["address"], "ports": [PORT]}]}]}
    load_nftables(node)
    node.play("main", model=model)
    load_nftables(node, more="tcp dport 443 drop")
    node.open(SERVER, release)

    assert "tcp dport 443 drop" in node.play("main", model=model, good=False, firewall_keep_open=True)[1]

    node.play("main close", model={"router": False, "groups": []}, firewall_keep_open=True)
    assert (clients(node), passing(node, [HEARTBEAT])) == (set(), {HEARTBEAT})


@pytest.mark.parametrize("node", ["ufw"], indirect=True)
def test_ufw_keeps_its_bans_and_one_that_stands_behind_our_rule_is_refused(node: Host) -> None:
    node.run("ufw", "deny", "from", BANNED)
    node.run("iptables", "-A", "INPUT", "-s", "203.0.113.7", "-j", "DROP")
    assert "would lift iptables: -A INPUT -s 203.0.113.7/32 -j DROP" in node.open(SERVER)["msg"]

    node.run("iptables", "-D", "INPUT", "-s", "203.0.113.7", "-j", "DROP")
    assert node.open(SERVER)["changed"]
    assert clients(node) == {PEER}


@SLOW
@pytest.mark.parametrize("node", ["firewalld"], indirect=True)
def test_a_source_that_joins_a_zone_for_bans_later_is_banned_and_saved_rules_of_ours_are_removed(node: Host) -> None:
    node.run("sh", "-ec", "firewall-cmd --permanent --zone=drop --add-source=203.0.113.7; firewall-cmd --reload")
    earlier = {**SERVER, "ports": [{**PORT, "ports": "8443"}]}
    node.open(earlier)
    node.run("firewall-cmd", "--runtime-to-permanent")
    node.open(earlier)
    assert "8443" not in (node.etc / "firewalld/zones/public.xml").read_text()
    node.run("firewall-cmd", "--reload")
    node.open(SERVER)

    for zone in ("drop", "block"):
        node.run("firewall-cmd", f"--zone={zone}", f"--change-source={BANNED}")
        assert clients(node) == {PEER}


@SLOW
@pytest.mark.parametrize("node", ["firewalld"], indirect=True)
def test_firewalld_is_not_reloaded_if_that_would_lift_a_ban_that_is_not_permanent(node: Host) -> None:
    add_policy(node, "HOST", 50)
    node.run("firewall-cmd", "--policy=own", f"--add-rich-rule={RICH_BAN.replace(BANNED, '203.0.113.7')}")

    message = node.open(SERVER)["msg"]
    assert "behind this ban (firewalld, policy own: ip saddr" in message
    assert "203.0.113.7" in message
    assert clients(node) == set()

    node.run("sh", "-ec", "firewall-cmd --runtime-to-permanent; firewall-cmd --reload")
    assert not node.open(SERVER).get("failed")
    assert clients(node) == {PEER}


@SLOW
@pytest.mark.parametrize("node", ["firewalld"], indirect=True)
def test_a_zone_that_would_forward_before_a_ban_is_refused_with_a_command_that_helps(node: Host) -> None:
    (node.etc / "firewalld/zones/public.xml").write_text("<zone><forward/></zone>")
    add_policy(node, "ANY", 50)

    node.run("sh", "-ec", node.open(ROUTER)["msg"].rpartition("instead: ")[2])

    assert node.open(ROUTER)["changed"]
    assert clients(node, FAR) == {PEER}


@SLOW
@pytest.mark.ansible
@pytest.mark.parametrize("node", ["firewalld"], indirect=True)
def test_the_role_keeps_the_bans_of_firewalld_until_and_after_a_reload_and_leaves_nothing(node: Host) -> None:
    vips = [
        {"address": PORT["address"], "ports": [PORT], "bindings": {NODE: {"interface": name}}}
        for name in ("near", "far")
    ]
    model = {"forwarding": "all", "groups": [{"vips": vips}]}
    node.run("sh", "-ec", f"firewall-cmd --permanent --zone=drop --add-source={BANNED}; firewall-cmd --reload")

    assert node.play("main", "main", model=model)[0][1] == 0
    assert (clients(node), clients(node, FAR)) == ({PEER}, {PEER})
    node.run("firewall-cmd", "--reload")
    assert (clients(node), clients(node, FAR)) == ({PEER}, {PEER})

    node.play("remove")
    assert (clients(node), "cloudvip" in node.rules()) == (set(), False)


@SLOW
@pytest.mark.parametrize("node", ["firewalld"], indirect=True)
def test_a_node_in_the_zone_drop_is_refused_only_until_it_is_admitted(node: Host) -> None:
    ban = ("firewall-cmd", "--zone=drop")
    node.run(*ban, f"--add-source={CLIENT}")
    assert f"is dropped by firewalld, zone drop: source {CLIENT}" in node.open(SERVER)["msg"]

    node.run(*ban, f"--remove-source={CLIENT}")
    node.open(SERVER)
    node.run(*ban, f"--add-source={CLIENT}")

    assert not node.open(SERVER).get("failed")
    assert (clients(node), passing(node, [HEARTBEAT])) == ({STRANGER}, {HEARTBEAT})
