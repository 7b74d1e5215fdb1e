# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent names the rule that keeps a router from forwarding, and real packets confirm its remedy."""

from __future__ import annotations

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from cloudvip.base.netcopy.fates import Connection, FirewallRule
from cloudvip.report.doctor.routed_traffic import remedy

from tests.integration.roles.firewall.copies import fate_of
from tests.integration.roles.firewall.hosts import ADDRESSES, FAR, HTTP, NODE, PEER, STRANGER, Host

pytestmark = [pytest.mark.root]
BOTH = ["near", "far"]
# The rules of Docker 28 on a host where it has enabled forwarding, with one published port of a container.
DOCKER = """*filter
:INPUT ACCEPT [0:0]
:FORWARD DROP [0:0]
:OUTPUT ACCEPT [0:0]
:DOCKER - [0:0]
:DOCKER-BRIDGE - [0:0]
:DOCKER-CT - [0:0]
:DOCKER-FORWARD - [0:0]
:DOCKER-ISOLATION-STAGE-1 - [0:0]
:DOCKER-ISOLATION-STAGE-2 - [0:0]
:DOCKER-USER - [0:0]
-A FORWARD -j DOCKER-USER
-A FORWARD -j DOCKER-FORWARD
-A DOCKER -d 172.17.0.2/32 ! -i docker0 -o docker0 -p tcp -m tcp --dport 80 -j ACCEPT
-A DOCKER ! -i docker0 -o docker0 -j DROP
-A DOCKER-BRIDGE -o docker0 -j DOCKER
-A DOCKER-CT -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A DOCKER-FORWARD -j DOCKER-CT
-A DOCKER-FORWARD -j DOCKER-ISOLATION-STAGE-1
-A DOCKER-FORWARD -j DOCKER-BRIDGE
-A DOCKER-FORWARD -i docker0 -j ACCEPT
-A DOCKER-ISOLATION-STAGE-1 -i docker0 ! -o docker0 -j DOCKER-ISOLATION-STAGE-2
-A DOCKER-ISOLATION-STAGE-2 -o docker0 -j DROP
COMMIT
"""
# The relevant part of ufw's rules.
UFW = """*filter
:FORWARD DROP [0:0]
:ufw-before-forward - [0:0]
:ufw-user-forward - [0:0]
:ufw-after-logging-forward - [0:0]
-A FORWARD -j ufw-before-forward
-A FORWARD -j ufw-after-logging-forward
-A ufw-before-forward -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A ufw-before-forward -j ufw-user-forward
-A ufw-after-logging-forward -m limit --limit 3/min --limit-burst 10 -j LOG --log-prefix "[UFW BLOCK] "
COMMIT
"""


@pytest.fixture
def router(tmp_path: Path) -> Iterator[Host]:
    """A node without a firewall, between two networks."""
    with Host(tmp_path, "none").make() as host:
        assert passes_soon(host)
        yield host


def passes(host: Host) -> bool:
    return host.connects(STRANGER, FAR, HTTP, 4)


def passes_soon(host: Host) -> bool:
    """Wait for a packet that gets through: on a busy machine the first ones may take too long."""
    deadline = time.monotonic() + 10
    while not (through := passes(host)) and time.monotonic() < deadline:
        pass
    return through


def lost(host: Host) -> FirewallRule | None:
    return fate_of(host, Connection(ADDRESSES[STRANGER][0], ADDRESSES[FAR][0], "tcp", HTTP)).last.dropped_by


def mended(host: Host) -> bool:
    """Run the remedy that the agent suggests, and return whether packets pass afterwards."""
    host.run("sh", "-c", remedy(lost(host), BOTH))
    assert lost(host) is None
    return passes_soon(host)


@pytest.mark.parametrize("program", ["iptables", "iptables-legacy"])
@pytest.mark.parametrize("rules", [DOCKER, UFW.replace("ufw-", "own-")], ids=["Docker's", "a person's"])
def test_a_drop_policy_of_iptables_is_detected_and_the_suggested_command_fixes_it(
    router: Host, program: str, rules: str
) -> None:
    router.run(f"/usr/sbin/{program}-restore", stdin=rules)
    assert not passes(router)

    assert lost(router)[:4] == (program, "filter", "FORWARD", "")
    assert mended(router)


def test_the_remedy_for_ufw_is_a_ufw_command(router: Host) -> None:
    router.run("iptables-restore", stdin=UFW)

    assert "ufw route allow" in remedy(lost(router), BOTH)


@pytest.mark.parametrize(
    "rule",
    [
        "drop",
        "iifname { near, far } oifname { far, near } reject",
        'iifname "ne*" ct state vmap { established : accept, new : drop }; iifname far drop',
        "ct state != established jump refuse",
        "meta nfproto ipv6 accept; goto refuse",
        "iifname vmap { lo : accept, near : goto refuse, far : drop }",
    ],
)
def test_a_dropping_nftables_rule_is_detected_and_the_suggested_command_fixes_it(router: Host, rule: str) -> None:
    table = f"""table inet own {{
        chain refuse {{ counter drop; }}
        chain through {{ type filter hook forward priority 5; policy accept; {rule}; }}
    }}"""
    router.run("nft", "-f", "-", stdin=table)
    assert not passes(router)

    assert mended(router)


@pytest.mark.parametrize("provider", ["iptables", "nftables"])
def test_a_node_forwards_once_the_module_packet_filter_has_added_its_rules(tmp_path: Path, provider: str) -> None:
    with Host(tmp_path, provider).make() as host:
        assert (passes(host), bool(lost(host))) == (False, True)
        host.filter()
        assert (passes(host), bool(lost(host))) == (True, False)


@pytest.mark.parametrize("provider", ["iptables", "nftables", "ufw"])
def test_the_agent_finds_that_only_peers_reach_the_clusters_ports(tmp_path, provider):
    with Host(tmp_path, provider).make() as host:
        host.filter()
        for protocol, port in (("udp", 5405), ("vrrp", 0)):
            tried = (Connection(ADDRESSES[who][0], ADDRESSES[NODE][0], protocol, port) for who in (PEER, STRANGER))
            assert [fate_of(host, each).passes for each in tried] == [True, False]
