# SPDX-License-Identifier: GPL-3.0-or-later
"""Real packets pass the lab's security rules as Oracle's documentation says."""

from __future__ import annotations

import socket
import struct
from socket import IPPROTO_TCP, IPPROTO_UDP

import pytest

from lab.topology import API_ADDRESS, METADATA_ADDRESS, ocid
from tests.integration.lab.fabric.vcn import Connection, filtering

pytestmark = pytest.mark.root
ALL, STATELESS = {"protocol": "all"}, {"protocol": "all", "isStateless": True}
INWARD = {Connection("a", "near", protocol, version=v) for protocol in (IPPROTO_TCP, IPPROTO_UDP) for v in (4, 6)}
OUTWARD = {each._replace(client="near", server="a") for each in INWARD}


@pytest.fixture(scope="module")
def built(keys):
    with filtering(keys) as vcn:
        yield vcn


@pytest.fixture
def vcn(built):
    built.lab.reset()
    built.forget()
    return built


def set_rules(vcn, ingress, egress, peers=("0.0.0.0/0", "::/0"), host="near"):
    details = {
        "ingressSecurityRules": [{"source": peer, **rule} for rule in ingress for peer in peers],
        "egressSecurityRules": [{"destination": peer, **rule} for rule in egress for peer in peers],
    }
    vcn.network.update_security_list(ocid("securitylist", host), details)


@pytest.mark.parametrize(
    ("ingress", "egress", "served"),
    [
        pytest.param([], [], set(), id="no rules"),
        pytest.param([ALL], [], INWARD, id="stateful ingress"),
        pytest.param([], [ALL], OUTWARD, id="stateful egress"),
        pytest.param([STATELESS], [], set(), id="stateless ingress"),
        pytest.param([], [STATELESS], set(), id="stateless egress"),
        pytest.param([ALL, STATELESS], [], set(), id="stateless wins at ingress"),
        pytest.param([], [ALL, STATELESS], set(), id="stateless wins at egress"),
        pytest.param([STATELESS], [ALL], INWARD | OUTWARD, id="a stateful rule for the answers"),
        pytest.param([STATELESS], [STATELESS], INWARD | OUTWARD, id="stateless both ways"),
    ],
)
def test_a_reply_packet_passes_only_by_connection_tracking_or_by_a_security_rule_of_its_own(
    vcn, ingress, egress, served
):
    set_rules(vcn, ingress, egress)

    assert vcn.served(INWARD | OUTWARD) == served


@pytest.mark.parametrize(
    ("peer", "version"), [("0.0.0.0/0", 4), ("10.1.1.0/24", 4), ("::/0", 6), ("2001:db8:0:1::/64", 6)]
)
def test_a_security_rule_admits_only_its_own_ip_version(vcn, peer, version):
    set_rules(vcn, [ALL], [], [peer])

    assert vcn.served(INWARD) == {each for each in INWARD if each.version == version}


def test_a_reply_under_stateless_rules_matches_an_egress_rule_by_the_servers_source_port(vcn):
    set_rules(vcn, [STATELESS], [{"protocol": "6", "tcpOptions": {"sourcePortRange": {"min": 80, "max": 81}}}])

    assert {each.port for each in vcn.served([Connection("a", "near", port=p) for p in range(79, 83)])} == {80, 81}


def send(vcn, host, address, payload, protocol=socket.IPPROTO_ICMP):
    """Send one packet, and return whether the rules let it pass."""
    before = vcn.refused()
    with vcn.socket(host, socket.SOCK_RAW, protocol) as sender:
        sender.sendto(payload, (address, 0))
    return vcn.refused() == before


def icmp(kind, code=0):
    return struct.pack("!BBHI", kind, code, 0xFFFF - (kind << 8 | code), 0)


def test_a_security_rule_for_one_type_of_icmp_admits_no_other_and_a_ping_is_answered(vcn):
    set_rules(vcn, [{"protocol": "1", "icmpOptions": {"type": 3, "code": 4}}], [ALL], ["0.0.0.0/0"])
    near = vcn.address("near")

    assert not send(vcn, "a", near, icmp(0))
    assert send(vcn, "near", vcn.address("a"), icmp(8))
    assert [send(vcn, "a", near, icmp(*message)) for message in ((3, 4), (3, 3), (8, 0))] == [True, False, False]


def test_packets_with_equal_source_and_destination_ports_are_not_mistaken_for_answers(vcn):
    for host in ("near", "a"):
        set_rules(vcn, [], [ALL], host=host)
    corosync = struct.pack("!HHHH", 5405, 5405, 8, 0)

    assert not send(vcn, "near", vcn.address("a"), corosync, IPPROTO_UDP)
    assert not send(vcn, "a", vcn.address("near"), corosync, IPPROTO_UDP)


def test_the_api_needs_a_rule_for_egress_and_the_metadata_service_none(vcn):
    """The API and the metadata service both have addresses in the fabric's own namespace."""
    set_rules(vcn, [], [])
    assert [send(vcn, "near", address, icmp(8)) for address in (API_ADDRESS, METADATA_ADDRESS)] == [False, True]

    set_rules(vcn, [], [ALL])
    assert send(vcn, "near", API_ADDRESS, icmp(8))
