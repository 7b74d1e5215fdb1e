# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent reports a VIP's port as closed exactly when a real client cannot connect to it."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from pathlib import Path

import pytest
from cloudvip.base.netcopy.scan import closed_ports
from cloudvip.base.netcopy.traffic import TrafficClass
from cloudvip.report import sockets
from cloudvip.report.doctor.ports import published

from lab.fabric import ns
from tests.integration.roles.firewall.copies import in_copy
from tests.integration.roles.firewall.hosts import ADDRESSES, HTTP, NODE, STRANGER, VIP, Host

pytestmark = [pytest.mark.root]
NAT = "table inet n { chain p { type nat hook prerouting priority -100; tcp dport 8080 redirect to 22; }; }"


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Host]:
    """A node without a firewall, with a server at all of its addresses."""
    with Host(tmp_path, "none").make() as host, host.serve(NODE, HTTP):
        host.run("sh", "-ec", "; ".join(f"ip route add default via {each}" for each in ADDRESSES[STRANGER]))
        yield host


def served(host: Host) -> set[int]:
    """Return the IP versions with which a client reaches the VIP. Asserts that the agent predicts the same."""
    closed = in_copy(host, lambda trial: closed_ports(trial, dict.fromkeys(ADDRESSES[VIP], ("near", "far"))))
    # An address with destination NAT is left out.
    ranges = {
        version: closed.get(each, {}).get("tcp", ()) for version, each in zip((4, 6), ADDRESSES[VIP], strict=True)
    }
    predicted = {version for version, each in ranges.items() if not any(first <= HTTP <= last for first, last in each)}
    assert predicted == {version for version in (4, 6) if host.connects(STRANGER, VIP, HTTP, version)}
    return predicted


def nftables(rule: str) -> str:
    return f"table inet t {{ chain i {{ type filter hook input priority 0; {rule}; reject; }}; }}"


@pytest.mark.parametrize(
    ("rules", "versions"),
    [
        (nftables("ip daddr 192.0.2.50 tcp dport { 22, 8000-8080 } accept"), {4}),
        (nftables("ip6 daddr 2001:db8:0:1::/64 th dport 8080 accept"), {6}),
        (nftables("ip daddr 192.0.2.11 accept; ip6 daddr != 2001:db8:0:1::50 accept"), set()),
        (nftables("tcp dport != 8080 accept; udp dport 8080 accept; tcp sport 80 accept"), set()),
        (nftables("iifname vmap { near : accept, far : drop }"), {4, 6}),
        (nftables("iifname { near, far } reject; accept"), set()),
        (nftables("meta nfproto ipv6 tcp sport 1024-65535 accept"), {6}),
        (f"{nftables('ct status dnat accept')}; {NAT}", {4, 6}),
        (nftables("counter").replace("chain", "flags dormant; chain"), {4, 6}),
    ],
)
def test_the_agent_predicts_from_nftables_rules_whether_clients_reach_a_vips_port(
    node: Host, rules: str, versions: set[int]
) -> None:
    node.run("nft", "-f", "-", stdin=rules)

    assert served(node) == versions


@pytest.mark.parametrize(
    ("command", "versions"),
    [
        ("iptables -I INPUT -d 192.0.2.50 -p tcp -m multiport --dports 22,8000:8080 -j ACCEPT", {4}),
        ("ip6tables -I INPUT -d 2001:db8:0:1::50 -m addrtype --dst-type LOCAL -j ACCEPT", {6}),
        ("iptables -I INPUT ! -d 192.0.2.50 -j ACCEPT; ip6tables -I INPUT -p tcp ! --dport 8080 -j ACCEPT", set()),
        ("iptables -I INPUT -p tcp --sport 123 -j ACCEPT", set()),
        (
            "iptables -I INPUT -p tcp --dport 22 -j ACCEPT; iptables -t nat -I PREROUTING -p tcp -j REDIRECT --to 22",
            {4},
        ),
    ],
)
def test_the_agent_predicts_from_iptables_rules_whether_clients_reach_a_vips_port(
    node: Host, command: str, versions: set[int]
) -> None:
    node.run("sh", "-ec", f"iptables -A INPUT -j REJECT; ip6tables -A INPUT -j REJECT; {command}")

    assert served(node) == versions


DOCKER = """iptables -P INPUT DROP; iptables -N DOCKER-USER; iptables -A FORWARD -j DOCKER-USER
iptables -t nat -A PREROUTING -m addrtype --dst-type LOCAL -p tcp --dport 443 -j DNAT --to-destination 198.51.100.2
"""
PUBLISHING = f"""nft -f - <<END
{nftables("counter")}
table ip d {{ chain p {{ type nat hook prerouting priority -100; tcp dport 443 dnat to 198.51.100.2; }}; }}
add table ip own; add set ip own clients {{ type ipv4_addr; }}
add chain ip own f {{ type filter hook forward priority 0; }}
END
"""


@pytest.mark.parametrize(
    ("publishing", "limit"),
    [
        (DOCKER, "iptables -I DOCKER-USER -p tcp -m conntrack --ctorigdstport 443 ! -s 10.0.0.0/16 -j DROP"),
        (PUBLISHING, "nft add rule ip own f ip saddr != 10.0.0.0/16 drop"),
        (PUBLISHING, "nft add rule ip own f ct status dnat ip saddr != @clients drop"),
    ],
    ids=["iptables", "nftables", "a set"],
)
def test_a_port_counts_as_published_until_a_rule_for_forwarding_limits_its_clients(
    node: Host, publishing: str, limit: str
) -> None:
    def published_after(command: str) -> bool:
        node.run("sh", "-ec", command)
        declared = TrafficClass("10.0.0.0/16", ADDRESSES[VIP][0], "tcp", "443", ("near",))
        return bool(in_copy(node, lambda trial: published(trial, [declared])))

    assert (published_after(publishing), published_after(limit)) == (True, False)


def test_only_unconnected_udp_sockets_count_as_listening(node: Host) -> None:
    with (
        ns.enter(f"{node.name}-node"),
        socket.socket(type=socket.SOCK_DGRAM) as sender,
        socket.socket(type=socket.SOCK_DGRAM) as connected,
    ):
        sender.bind(("0.0.0.0", 0))
        connected.connect((ADDRESSES[STRANGER][0], 53))
        found = sockets.listeners()

    udp = {(each["address"], each["ephemeral"]) for each in found["udp_listeners"]}
    assert udp == {("0.0.0.0", True), *((address, False) for address in ADDRESSES[NODE])}
    assert {(each["address"], each["port"]) for each in found["listeners"]} == {("*", 22), ("*", HTTP)}
