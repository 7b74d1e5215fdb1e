# SPDX-License-Identifier: GPL-3.0-or-later
"""The place of our rules in the files of nftables."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall import nftables, placement
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall.openings import PORTS
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall.placement import WantedRule

OURS = 'ip daddr 192.0.2.50 tcp dport 443 accept comment "cloudvip port 192.0.2.50 tcp 443"'
CHAIN = """table inet t {{
  chain i {{
    type filter hook input priority 0; policy drop;
    {}
  }}
  chain wan {{ tcp dport 22 accept; drop; }}
}}
"""


def parse(text: str, included: str = "") -> nftables.NftRuleset:
    return nftables.NftRuleset(lambda pattern: {pattern: included}).parse("/etc/conf", text)


def shop(place: int, chain: str = "i", earliest: int | None = None):
    tolerated = (place if earliest is None else earliest, place)
    return nftables.spell(WantedRule(PORTS, ("inet t", chain), "", "192.0.2.50", "tcp", "443", (), place, tolerated))


def edit(text: str, rules, included: str = "") -> dict[str, str]:
    saved = parse(text, included)
    return nftables.files(saved, placement.settled(saved.listing, rules))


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

    assert [name.split()[1] for name in found.tables] == ["more", "filter", "guard", "plain", "short", "last"]
    assert list(found.texts) == ["/etc/conf", "/etc/nftables.d/*.nft"]


@pytest.mark.parametrize(
    "catch_all",
    [
        "counter packets 5 bytes 300 drop",
        "ct state new \\\n reject with icmpx type port-unreachable",
        'limit rate 5/minute burst 5 packets log prefix "drop: " flags all',
        "pkttype host limit rate 5/second counter reject with icmpx type admin-prohibited\n    counter",
    ],
)
def test_a_vip_port_is_written_before_a_catch_all(catch_all: str) -> None:
    text = CHAIN.format(f"ip saddr @banned drop\n    {catch_all}")

    files = edit(text, shop(1))

    assert files == {"/etc/conf": text.replace(catch_all, f"{OURS}\n    {catch_all}", 1), nftables.INCLUDE: ""}
    assert edit(files["/etc/conf"], [])["/etc/conf"] == text


@pytest.mark.parametrize(
    "rule",
    [
        "ip saddr 203.0.113.7 jump { counter; drop; }",
        "ct state vmap { established : accept,\n invalid : drop }",
        "tcp dport 443 add @flood { ip saddr limit rate over 9/second } drop",
        'tcp dport 80 accept comment "cloudvip needs this"',
    ],
)
def test_a_vip_port_at_the_end_of_a_chain_leaves_the_owners_file_as_it_is(rule: str) -> None:
    files = edit(CHAIN.format(rule), shop(1))

    assert files["/etc/conf"] == CHAIN.format(rule)
    assert files[nftables.INCLUDE].endswith(f"add rule inet t i {OURS}\n")


def test_a_vip_port_goes_between_the_rules_of_one_line() -> None:
    text = CHAIN.format("jump wan")

    assert edit(text, shop(1, "wan"))["/etc/conf"] == text.replace("accept; drop;", f"accept; {OURS}; drop;")


def test_a_catch_all_in_a_file_that_two_chains_include_is_refused() -> None:
    text = CHAIN.format('include "/etc/end"').replace("drop; }", 'include "/etc/end"; }')

    with pytest.raises(ValueError, match="before /etc/end:1: reject"):
        edit(text, shop(0), included="reject")


@pytest.mark.parametrize(("earliest", "stays"), [(1, False), (0, True)])
def test_our_rule_moves_only_if_its_place_is_not_tolerated(earliest: int, stays: bool) -> None:
    text = CHAIN.format(f"{OURS}\n    ip saddr @banned drop\n    reject")
    moved = CHAIN.format(f"ip saddr @banned drop\n    {OURS}\n    reject")

    assert edit(text, shop(1, earliest=earliest))["/etc/conf"] == (text if stays else moved)


def test_the_text_for_a_copy_has_the_included_files_and_only_the_beginning_of_a_blocklist() -> None:
    addresses = ", ".join(f"10.0.{n // 250}.{n % 250}" for n in range(9000))
    saved = parse(CHAIN.format('include "/etc/end"') + f"add element inet t s {{ {addresses} }}\n", "reject")

    text = nftables.as_one_text(saved, "/etc/conf", shop(0))

    assert f"{OURS}\nreject" in text
    assert ("10.0.0.9," in text, "10.0.30.9," in text, "include" in text) == (True, False, False)
