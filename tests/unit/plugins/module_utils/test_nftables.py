# SPDX-License-Identifier: GPL-3.0-or-later
"""The place of our rules in the files of nftables."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils import _nftables as nftables
from ansible_collections.cloudvip.ha.plugins.module_utils._bans import Admission, Packets
from ansible_collections.cloudvip.ha.plugins.module_utils._packet_filter import Openings, VipPort

SHOP = Openings(ports=[VipPort("192.0.2.50", "tcp", "443", "0.0.0.0/0")])
CLIENTS = Admission("ports", "the shop", [Packets("4", "", "192.0.2.50", "tcp", "443", "ens3")])
OURS = 'ip daddr 192.0.2.50 tcp dport 443 accept comment "cloudvip port 192.0.2.50 tcp 443"'
CHAIN = """define WAN = ens3
table inet t {{
  chain i {{
    type filter hook input priority 0; policy drop;
    {}
  }}
  chain wan {{ tcp dport 22 accept; drop; }}
}}
"""


def parse(text: str, included: str = "") -> nftables.NftRuleset:
    return nftables.NftRuleset(lambda pattern: {pattern: included}).parse("/etc/conf", text)


def edit(text: str, wanted: Openings = SHOP, included: str = "") -> dict[str, str]:
    saved = parse(text, included)
    return nftables.files(saved, nftables.groups(saved, wanted, [CLIENTS] if wanted.ports else []))


def test_the_tables_of_a_configuration_are_found() -> None:
    text = """#!/usr/sbin/nft -f
# table inet old {}; table inet older {}; include "/etc/old.nft"
flush ruleset; include "/etc/nftables.d/*.nft"
table inet filter { chain input { type filter hook input priority 0; } }
  add table ip6 guard
table plain {
}
delete table ip gone; table ip6 short {}; table ip last;
"""

    found = parse(text, "table ip more")

    assert [name for _family, name in found.tables] == ["more", "filter", "guard", "plain", "short", "last"]
    assert list(found.texts) == ["/etc/conf", "/etc/nftables.d/*.nft"]


@pytest.mark.parametrize(
    "catch_all",
    [
        "counter packets 5 bytes 300 drop",
        "ct state new \\\n reject with icmpx type port-unreachable",
        'iifname != "lo" drop',
        'limit rate 5/minute burst 5 packets log prefix "drop: " flags all',
        "pkttype host limit rate 5/second counter reject with icmpx type admin-prohibited\n    counter",
    ],
)
def test_a_vip_port_is_written_before_a_catch_all(catch_all: str) -> None:
    text = CHAIN.format(f"ip saddr @banned drop\n    {catch_all}")

    files = edit(text)

    assert files == {"/etc/conf": text.replace(catch_all, f"{OURS}\n    {catch_all}", 1), nftables.INCLUDE: ""}
    assert edit(files["/etc/conf"], Openings())["/etc/conf"] == text


@pytest.mark.parametrize(
    "ban",
    [
        "ip saddr != @office drop",
        "ip saddr . tcp dport @banned reject",
        "ip saddr vmap @verdicts",
        "ip saddr 203.0.113.7 jump { counter; drop; }",
        "tcp dport 23 drop",
        "tcp dport 443 limit rate over 9/second drop",
        "tcp dport 443 limit rate 9/second accept; tcp dport 443 drop",
        "tcp dport 443 add @flood { ip saddr limit rate over 9/second } drop",
        "tcp flags & (fin|syn) != syn ct state new drop",
        "ct state vmap { established : accept, invalid : drop }",
        "iifname vmap { lo: accept, ens4: jump wan }",
        "queue num 1 bypass",
        'tcp dport 80 accept comment "cloudvip needs this"',
    ],
)
def test_a_vip_port_is_appended_behind_a_ban_and_the_owners_file_stays(ban: str) -> None:
    files = edit(CHAIN.format(ban))

    assert files["/etc/conf"] == CHAIN.format(ban)
    assert files[nftables.INCLUDE].endswith(f"add rule inet t i {OURS}\n")


@pytest.mark.parametrize(
    "rule",
    [
        "tcp dport { 23, 400-500 } drop",
        "tcp dport != ssh,http counter reject",
        "iifname $WAN drop",
        "iifname vmap { lo : accept, $WAN : jump wan }",
        "meta l4proto tcp ct state new drop",
        "ip daddr 192.0.2.0/24 return",
    ],
)
def test_a_rule_that_closes_the_port_to_all_clients_is_named(rule: str) -> None:
    with pytest.raises(ValueError, match="the shop is dropped by /etc/conf:5: ") as refusal:
        edit(CHAIN.format(rule))

    assert rule in str(refusal.value)


def test_a_vip_port_goes_into_the_chain_that_continues_the_base_chain() -> None:
    text = CHAIN.format("jump wan")

    assert edit(text)["/etc/conf"] == text.replace("accept; drop;", f"accept; {OURS}; drop;")


def test_a_catch_all_in_a_file_that_two_chains_include_is_refused() -> None:
    text = CHAIN.format('include "/etc/end"').replace("drop; }", 'include "/etc/end"; }')

    with pytest.raises(ValueError, match="before /etc/end:1: reject"):
        edit(text, included="reject")


def test_our_rules_in_a_saved_listing_move_behind_the_bans() -> None:
    text = CHAIN.format(f"{OURS} # handle 9\n    ip saddr @banned drop\n    reject")

    assert edit(text)["/etc/conf"] == CHAIN.format(f"ip saddr @banned drop\n    {OURS}\n    reject")
