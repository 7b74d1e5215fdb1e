# SPDX-License-Identifier: GPL-3.0-or-later
"""For any existing firewall rules, ours are added once, the others are kept, and no input causes a traceback."""

from __future__ import annotations

import contextlib
from typing import Any

from ansible_collections.cloudvip.ha.plugins.module_utils import _firewalld as firewalld
from ansible_collections.cloudvip.ha.plugins.module_utils import _packet_filter as rules
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.plugins.module_utils.test_firewalld import LISTED, SETTINGS
from tests.unit.plugins.module_utils.test_packet_filter import table
from tests.unit.plugins.properties.damage import damaged

WANTED = rules.Openings(["192.0.2.12"], [rules.OpenPort("vrrp", None), rules.OpenPort("udp", "5405-5412")], True)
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
}
"""
POLICY = """<policy target="CONTINUE"><egress-zone name="HOST"/>
<rule family="ipv4"><source address="192.0.2.12"/><protocol value="vrrp"/><accept/></rule></policy>"""
ZONES = 'a{sa{sas}} 2 "lan" 1 "sources" 1 "10.0.0.0/8" "public" 2 "interfaces" 2 "ens3" "ens5" "sources" 0'


@given(st.lists(RULE, max_size=8).map(lambda lines: table(*lines)) | damaged(SAVED))
def test_adding_our_iptables_rules_is_idempotent_and_removing_them_restores_the_original(text: str) -> None:
    ours = rules.iptables_rules(WANTED, 4)

    edited = rules.edit_iptables(text, ours).text

    assert rules.edit_iptables(edited, ours) == (edited, [])
    assert rules.edit_iptables(edited, rules.iptables_rules(rules.Openings(), 4)).text == text


EXPRESSIONS = st.sampled_from([{"accept": None}, {"drop": None}, {"counter": {}}, {"match": {}}]) | st.builds(
    lambda kind, chain: {kind: {"target": chain}}, st.sampled_from(["jump", "goto"]), CHAINS
)


@given(st.lists(st.tuples(CHAINS, st.lists(EXPRESSIONS, max_size=2), st.sampled_from(["", "cloudvip", "cloudvips"]))))
def test_only_our_nftables_rules_are_deleted(listed: list[tuple[str, list[Any], str]]) -> None:
    where = {"family": "inet", "table": "filter"}
    ruleset = [{"chain": {**where, "name": n, "type": "filter", "hook": n.lower()}} for n in ("INPUT", "FORWARD")]
    ruleset += [
        {"rule": {**where, "chain": chain, "handle": handle, "expr": expressions, "comment": comment}}
        for handle, (chain, expressions, comment) in enumerate(listed)
    ]

    plan = rules.plan_nftables(ruleset, [("inet", "filter")], WANTED)

    deleted = [int(line.split()[-1]) for line in plan.commands.splitlines() if line.startswith("delete")]
    assert all(listed[handle][2] == "cloudvip" for handle in deleted)
    assert plan.boot.count(" accept comment ") == 3


@given(damaged(NFTABLES))
def test_our_nftables_include_is_added_once_and_removing_it_restores_the_original(text: str) -> None:
    edited = rules.edit_configuration(text, True)

    assert rules.INCLUDE_LINE in edited.split("\n")
    assert rules.edit_configuration(edited, True) == edited
    assert rules.edit_configuration(edited, False) == text
    rules.tables(edited)
    assert not any(pattern.startswith(rules.INCLUDE) for pattern in rules.included(edited))


@given(damaged(SETTINGS, ZONES, LISTED))
def test_damaged_output_of_firewalld_is_parsed_without_a_traceback(answer: str) -> None:
    firewalld.rules(answer)
    firewalld.zones(answer)

    assert firewalld.runtime_only(answer, answer) == []


@given(damaged(POLICY))
def test_a_damaged_firewalld_policy_is_parsed_or_refused_with_a_value_error(text: str) -> None:
    with contextlib.suppress(ValueError):
        assert all(rule.startswith("rule") for rule in firewalld.read(text).rules)
