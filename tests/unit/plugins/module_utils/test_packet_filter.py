# SPDX-License-Identifier: GPL-3.0-or-later
"""The position of our rules among existing iptables and nftables rules, and the detection of a node's firewall."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils import _packet_filter as rules

OURS = {"INPUT": ["-s 192.0.2.12/32 -p 112 -m comment --comment cloudvip -j ACCEPT"], "FORWARD": []}
ROUTER = {"INPUT": [], "FORWARD": ["-m comment --comment cloudvip -j ACCEPT"]}


def table(*lines: str) -> str:
    return "\n".join(["*nat", ":INPUT ACCEPT [0:0]", "-A INPUT -j SNAT", "COMMIT", "*filter", *lines, "COMMIT", ""])


@pytest.mark.parametrize(
    ("lines", "place"),
    [
        ([], 0),
        (["-A INPUT -j ACCEPT"], 1),
        (["-A INPUT -j REJECT", "-A INPUT -j ACCEPT"], 0),
        (["-A INPUT -j ACCEPT", "-A FORWARD -j DROP"], 1),
        (["-A FORWARD -j DROP"], 1),
        (["-A INPUT -i lo -j ACCEPT", "-A INPUT -m conntrack --ctstate INVALID -j DROP", "-A INPUT -j REJECT"], 1),
        (["[5:300] -A INPUT -i lo -j ACCEPT", "[0:0] -A INPUT -j REJECT"], 1),
        (['-A INPUT -m comment --comment "no -j DROP here" -j ACCEPT', "-A INPUT -j REJECT"], 1),
        (["-A guard -j inner", "-A inner -j LOG", "-A inner -j DROP", "-A INPUT -j ACCEPT", "-A INPUT -g guard"], 4),
        (["-A guard -s 203.0.113.7/32 -j DROP", "-A INPUT -j guard", "-A INPUT -j ACCEPT"], 3),
        (["-A guard -p tcp -j ACCEPT", "-A guard -j DROP", "-A INPUT -i ens3 -j guard", "-A INPUT -j REJECT"], 2),
        (["-A guard -s 203.0.113.7/32 -j DROP", "-A INPUT -i ens3 -j guard", "-A INPUT -j REJECT"], 2),
    ],
)
def test_iptables_rules_for_cluster_traffic_are_inserted_before_the_first_drop_or_reject(
    lines: list[str], place: int
) -> None:
    edit = rules.edit_iptables(table(*lines), OURS)

    assert edit.text == table(*lines[:place], f"-A INPUT {OURS['INPUT'][0]}", *lines[place:])
    before = sum("-A INPUT" in line for line in lines[:place])
    assert edit.commands == [f"-I INPUT {before + 1} {OURS['INPUT'][0]}"]
    assert rules.edit_iptables(edit.text, OURS) == (edit.text, [])
    assert rules.edit_iptables(edit.text, {"INPUT": []}).text == table(*lines)


def test_the_forward_rule_is_inserted_before_the_first_unconditional_drop_or_reject() -> None:
    lines = [
        "-A FORWARD -d 198.51.100.0/24 -j DROP",
        "-A guard -j DROP",
        "-A FORWARD -s 203.0.113.0/24 -j guard",
        "-A FORWARD -j LOG",
        "-A FORWARD -j REJECT --reject-with tcp-reset",
    ]

    edit = rules.edit_iptables(table(*lines), ROUTER)

    assert edit.text == table(*lines[:4], f"-A FORWARD {ROUTER['FORWARD'][0]}", lines[4])


@pytest.mark.parametrize("text", ["", "*nat\n-A INPUT -j DROP\nCOMMIT\n", "*filter\n-A INPUT -j DROP\n"])
def test_no_rules_are_added_if_the_iptables_filter_table_is_not_loaded(text: str) -> None:
    assert rules.edit_iptables(text, OURS) == (text, [])


@pytest.mark.parametrize(
    "found",
    [
        '-s 192.0.2.12/32 -p vrrp -m comment --comment "cloudvip" -j ACCEPT',
        "-s 192.0.2.12/32 -m comment --comment cloudvip -p vrrp -j ACCEPT",
    ],
)
def test_our_rules_are_recognised_in_the_spellings_of_other_iptables_versions(found: str) -> None:
    text = table(f"-A INPUT {found}", "-A INPUT -j DROP")

    assert rules.edit_iptables(text, OURS).commands == []


@pytest.mark.parametrize(
    "found",
    [
        "-p vrrp -m comment --comment cloudvip -j ACCEPT",
        "-s 192.0.2.12/32 -p vrrp -m comment --comment cloudvip -j DROP",
        "-s 192.0.2.12/32 -p udp -m comment --comment cloudvip -j ACCEPT",
    ],
)
def test_one_of_our_iptables_rules_that_was_edited_by_hand_is_replaced(found: str) -> None:
    edit = rules.edit_iptables(table(f"-A INPUT {found}"), OURS)

    assert edit.text == table(f"-A INPUT {OURS['INPUT'][0]}")
    assert edit.commands == [f"-D INPUT {found}", f"-I INPUT 1 {OURS['INPUT'][0]}"]


def test_tables_and_included_files_of_nftables_are_found() -> None:
    text = """#!/usr/sbin/nft -f
# table inet old {}; table inet older {}; include "/etc/old.nft"
flush ruleset; include "/etc/nftables.d/*.nft"
table inet filter { chain input { type filter hook input priority 0; } }
  add table ip6 guard
table plain {
}
define x = of_a_name_that_is_elsewhere
table inet $x {
}
delete table ip gone; table ip6 short {}; table ip last;
include "/etc/cloudvip/firewall.nft*";
"""

    assert rules.tables(text) == {
        ("inet", "filter"),
        ("ip6", "guard"),
        ("ip", "plain"),
        ("ip6", "short"),
        ("ip", "last"),
    }
    assert rules.included(text) == ["/etc/nftables.d/*.nft"]


FIREWALLD = "Id=firewalld.service\nActiveState={}\nUnitFileState=enabled\n"
PERSISTENT = "Id=netfilter-persistent.service\nActiveState={}\nUnitFileState=enabled\n"
SYSCONFIG = "Id=ip6tables.service\nActiveState={}\nUnitFileState=enabled\n"
NFTABLES = "Id=nftables.service\nActiveState={}\nUnitFileState={}\nExecStart={{ argv[]=/sbin/nft -f /etc/x.conf ; }}\n"


@pytest.mark.parametrize(
    ("output", "provider"),
    [
        ([], "none"),
        ([FIREWALLD.format("active"), PERSISTENT.format("active"), NFTABLES.format("active", "enabled")], "firewalld"),
        ([FIREWALLD.format("inactive"), PERSISTENT.format("active"), NFTABLES.format("active", "enabled")], "iptables"),
        ([SYSCONFIG.format("active")], "iptables"),
        ([PERSISTENT.format("inactive"), NFTABLES.format("active", "enabled")], "nftables"),
        ([NFTABLES.format("inactive", "enabled")], "nftables"),
        ([NFTABLES.format("inactive", "disabled")], "none"),
    ],
)
def test_the_firewall_provider_is_detected_from_the_states_of_its_services(output: list[str], provider: str) -> None:
    known = rules.units("\n".join(output))

    assert rules.detect(known, rules.saved_rule_files(known)) == provider


def test_netfilter_persistent_without_a_rules_file_does_not_count_as_a_firewall() -> None:
    known = rules.units(PERSISTENT.format("active"))

    assert rules.saved_rule_files(known) == [(4, "/etc/iptables/rules.v4"), (6, "/etc/iptables/rules.v6")]
    assert rules.detect(known, []) == "none"


def test_the_nftables_configuration_file_is_taken_from_the_units_exec_start() -> None:
    assert rules.configuration(rules.units(NFTABLES.format("active", "enabled"))) == "/etc/x.conf"
    assert rules.configuration({}) is None


def test_chains_that_jump_to_each_other_are_followed_once() -> None:
    lines = ["-A one -j two", "-A two -j one", "-A INPUT -j one", "-A INPUT -j REJECT"]

    assert rules.edit_iptables(table(*lines), OURS).commands == [f"-I INPUT 2 {OURS['INPUT'][0]}"]


SHOP = rules.Openings(ports=[rules.VipPort("192.0.2.50", "tcp", "443", "0.0.0.0/0")])


@pytest.mark.parametrize(
    ("rule", "is_above"),
    [
        ("-j REJECT", True),
        ("-i ens3 -p tcp -m tcp --tcp-flags FIN,SYN,RST,ACK SYN -j REJECT --reject-with tcp-reset", True),
        ("-m state --state NEW -j DROP", True),
        ("-p tcp -m multiport --dports 23,400:500 -j DROP", True),
        ("! -s 10.0.0.0/8 -j DROP", True),
        ("-j refuse", True),
        ("-j RETURN", True),
        ("-s 203.0.113.7/32 -j DROP", False),
        ("-m set --match-set banned src -j DROP", False),
        ("-p tcp -m tcp --dport 443 -m connlimit --connlimit-above 9 -j REJECT", False),
        ("-p tcp -m tcp --dport 443 -j banned", False),
        ("-p tcp -m tcp --dport 23 -j DROP", False),
        ("-p tcp -m tcp ! --tcp-flags FIN,SYN,RST,ACK SYN -m state --state NEW -j DROP", False),
        ("-p icmp -j DROP", False),
        ("! -i lo -d 127.0.0.0/8 -j REJECT", False),
        ("-m conntrack --ctstate INVALID -j DROP", False),
    ],
)
def test_the_iptables_rule_that_opens_a_vip_port_goes_before_rules_that_close_it_and_after_blocklists(
    rule: str, is_above: bool
) -> None:
    text = table("-A refuse -p tcp -j REJECT", "-A banned -s 203.0.113.7/32 -j DROP", f"-A INPUT {rule}")

    (command,) = rules.edit_iptables(text, rules.iptables_rules(SHOP, 4)).commands

    assert command.startswith(f"-I INPUT {1 if is_above else 2} -d 192.0.2.50/32 -p tcp")


def match(left: object, right: object, op: str = "==") -> dict[str, object]:
    return {"match": {"op": op, "left": left, "right": right}}


DPORT, SADDR = ({"payload": {"protocol": p, "field": f}} for p, f in (("tcp", "dport"), ("ip", "saddr")))
STATE, DROP = {"ct": {"key": "state"}}, {"drop": None}


@pytest.mark.parametrize(
    ("expressions", "verb"),
    [
        ([{"counter": None}, DROP], "insert"),
        ([match({"meta": {"key": "l4proto"}}, "tcp"), match(STATE, "new", "in"), DROP], "insert"),
        ([match(DPORT, {"set": [23, {"range": [400, 500]}]}), DROP], "insert"),
        ([match(SADDR, "@office", "!="), DROP], "insert"),
        ([{"vmap": {"key": {"meta": {"key": "iifname"}}, "data": "@zones"}}], "insert"),
        ([match(SADDR, "@banned"), DROP], "add"),
        ([match(DPORT, 23), DROP], "add"),
        ([match(DPORT, 443), {"limit": {"rate": 9, "inv": True}}, DROP], "add"),
        ([match(STATE, "invalid", "in"), DROP], "add"),
        ([{"vmap": {"key": STATE, "data": {"set": [["invalid", DROP]]}}}], "add"),
    ],
)
def test_a_vip_port_is_appended_to_an_nftables_chain_unless_an_existing_rule_would_block_it(
    expressions: list[object], verb: str
) -> None:
    where = {"family": "inet", "table": "t"}
    chain = {"chain": {**where, "name": "i", "type": "filter", "hook": "input"}}

    plan = rules.plan_nftables([chain, {"rule": {**where, "chain": "i", "expr": expressions}}], [("inet", "t")], SHOP)

    assert plan.commands.startswith(f"{verb} rule inet t i ip daddr 192.0.2.50 tcp dport 443 accept")
