# SPDX-License-Identifier: GPL-3.0-or-later
"""For any existing firewall rules, ours are added once, the others are kept, and no input causes a traceback."""

from __future__ import annotations

import contextlib

from ansible_collections.cloudvip.ha.plugins.module_utils._firewall import firewalld, forms, iptables, nftables
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall.openings import Openings, OpenPort, VipPort
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall.untried import RuleKeeper
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.plugins.module_utils._firewall.test_firewalld import LISTED, SETTINGS
from tests.unit.plugins.module_utils._firewall.test_iptables import table
from tests.unit.plugins.properties.damage import damaged

PORT = VipPort("192.0.2.50", "tcp", "440-445", "10.0.0.0/8")
WANTED = Openings(["192.0.2.12"], [OpenPort("vrrp", None), OpenPort("udp", "5405-5412")], True, ports=[PORT])
CHAINS = st.sampled_from(["INPUT", "FORWARD", "guard", "inner"])
RULE = st.builds(
    "-A {} {}-j {}".format,
    CHAINS,
    st.sampled_from(["", "-i ens3 ", '-m comment --comment "no -j DROP" ']),
    CHAINS | st.sampled_from(["ACCEPT", "DROP", "REJECT", "LOG"]),
)
SAVED = table("[5:300] -A INPUT -i lo -j ACCEPT", "-A guard -j DROP", "-A INPUT -g guard", "-A FORWARD -j REJECT")
NFTABLES = """flush ruleset
include "/etc/nftables.d/*.nft"; # table ip old {
table inet filter {
    chain input { type filter hook input priority 0; policy drop; }
    set banned { type ipv4_addr; elements = { 203.0.113.7 } }
    chain forward {
        type filter hook forward priority 0
        ip saddr @banned drop; ct state vmap { established : accept, invalid : drop }
        tcp dport != { 22, 80-90 } jump input
        log prefix "a; b" reject
    }
}
"""
POLICY = """<policy target="CONTINUE"><egress-zone name="HOST"/>
<rule family="ipv4"><source address="192.0.2.12"/><protocol value="vrrp"/><accept/></rule></policy>"""
ZONES = 'a{sa{sas}} 2 "lan" 1 "sources" 1 "10.0.0.0/8" "public" 2 "interfaces" 2 "ens3" "ens5" "sources" 0'


@given(st.lists(RULE, max_size=8).map(lambda lines: table(*lines)) | damaged(SAVED))
def test_adding_our_iptables_rules_is_idempotent_and_removing_them_restores_the_original(text: str) -> None:
    def edit(text: str, wanted: Openings) -> iptables.IptablesEdit:
        parsed = iptables.parse(text, 4)
        return iptables.edit(text, parsed, RuleKeeper(wanted).place(forms.of_iptables(4, text, parsed)))

    edited = edit(text, WANTED).text

    assert edit(edited, WANTED) == (edited, [])
    assert edit(edited, Openings()).text == text


@given(damaged(NFTABLES))
def test_adding_our_nftables_rules_is_idempotent_and_removing_them_restores_the_original(text: str) -> None:
    def edit(text: str, wanted: Openings) -> str:
        saved = nftables.NftRuleset(lambda _pattern: {}).parse("file", text)
        return nftables.files(saved, RuleKeeper(wanted).place(forms.of_nftables(saved, "file", ())))["file"]

    with contextlib.suppress(ValueError):
        edited = edit(text, WANTED)

        assert edit(edited, WANTED) == edited
        assert edit(edited, Openings()) == text


@given(damaged(NFTABLES))
def test_our_nftables_include_is_added_once_and_removing_it_restores_the_original(text: str) -> None:
    edited = nftables.edit_configuration(text, True)

    assert nftables.INCLUDE_LINE in edited.split("\n")
    assert nftables.edit_configuration(edited, True) == edited
    assert nftables.edit_configuration(edited, False) == text


@given(damaged(SETTINGS, ZONES, LISTED))
def test_damaged_output_of_firewalld_is_parsed_without_a_traceback(answer: str) -> None:
    firewalld.settings(answer)
    firewalld.zones(answer)

    assert firewalld.runtime_only(answer, answer) == []


@given(damaged(POLICY))
def test_a_damaged_firewalld_policy_is_parsed_or_refused_with_a_value_error(text: str) -> None:
    with contextlib.suppress(ValueError):
        assert all(rule.startswith("rule") for rule in firewalld.read(text).rules)
