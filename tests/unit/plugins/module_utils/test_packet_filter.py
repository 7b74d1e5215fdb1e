# SPDX-License-Identifier: GPL-3.0-or-later
"""The position of our rules among existing iptables rules, and the detection of a node's firewall."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils import _packet_filter as rules
from ansible_collections.cloudvip.ha.plugins.module_utils._bans import Admission, Packets

PEER = rules.Openings(["192.0.2.12"], [rules.OpenPort("vrrp", None)])
OURS = "-s 192.0.2.12/32 -p 112 -m comment --comment cloudvip -j ACCEPT"
ROUTER = rules.Openings(forward=True)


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
        (["-A more -p tcp -j ACCEPT", "-A INPUT -g more"], 1),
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
    edit = rules.edit_iptables(table(*lines), 4, PEER)

    assert edit.text == table(*lines[:place], f"-A INPUT {OURS}", *lines[place:])
    before = sum("-A INPUT" in line for line in lines[:place])
    assert edit.commands == [f"-I INPUT {before + 1} {OURS}"]
    assert rules.edit_iptables(edit.text, 4, PEER) == (edit.text, [])
    assert rules.edit_iptables(edit.text, 4, rules.Openings()).text == table(*lines)


def test_the_forward_rule_is_inserted_before_the_catch_all_and_its_logging() -> None:
    lines = [
        "-A FORWARD -d 198.51.100.0/24 -j DROP",
        "-A guard -j DROP",
        "-A FORWARD -s 203.0.113.0/24 -j guard",
        "-A FORWARD -j LOG",
        "-A FORWARD -j REJECT --reject-with tcp-reset",
    ]

    edit = rules.edit_iptables(table(*lines), 4, ROUTER)

    assert edit.text == table(*lines[:3], "-A FORWARD -m comment --comment cloudvip -j ACCEPT", *lines[3:])


@pytest.mark.parametrize("text", ["", "*nat\n-A INPUT -j DROP\nCOMMIT\n", "*filter\n-A INPUT -j DROP\n"])
def test_no_rules_are_added_if_the_iptables_filter_table_is_not_loaded(text: str) -> None:
    assert rules.edit_iptables(text, 4, PEER) == (text, [])


@pytest.mark.parametrize(
    "found",
    [
        '-s 192.0.2.12/32 -p vrrp -m comment --comment "cloudvip" -j ACCEPT',
        "-s 192.0.2.12/32 -m comment --comment cloudvip -p vrrp -j ACCEPT",
    ],
)
def test_our_rules_are_recognised_in_the_spellings_of_other_iptables_versions(found: str) -> None:
    text = table(f"-A INPUT {found}", "-A INPUT -j DROP")

    assert rules.edit_iptables(text, 4, PEER).commands == []


@pytest.mark.parametrize(
    "found",
    [
        "-p vrrp -m comment --comment cloudvip -j ACCEPT",
        "-s 192.0.2.12/32 -p vrrp -m comment --comment cloudvip -j DROP",
        "-s 192.0.2.12/32 -p udp -m comment --comment cloudvip -j ACCEPT",
    ],
)
def test_one_of_our_iptables_rules_that_was_edited_by_hand_is_replaced(found: str) -> None:
    edit = rules.edit_iptables(table(f"-A INPUT {found}"), 4, PEER)

    assert edit.text == table(f"-A INPUT {OURS}")
    assert edit.commands == [f"-D INPUT {found}", f"-I INPUT 1 {OURS}"]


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

    assert rules.edit_iptables(table(*lines), 4, PEER).commands == [f"-I INPUT 2 {OURS}"]


SHOP = rules.Openings(ports=[rules.VipPort("192.0.2.50", "tcp", "443", "0.0.0.0/0")])


CLIENTS = Admission("ports", "the shop", [Packets("4", "", "192.0.2.50", "tcp", "443", "ens3")])
ABOVE, BELOW, REFUSED = "above", "below", "refused"


@pytest.mark.parametrize(
    ("rule", "expected"),
    [
        ("-j REJECT", ABOVE),
        ("-m state --state NEW -j DROP", ABOVE),
        ("! -i lo -s 0.0.0.0/0 -j DROP", ABOVE),
        ("-p tcp -m tcp --tcp-flags FIN,SYN,RST,ACK SYN -j REJECT --reject-with tcp-reset", ABOVE),
        ("-j refuse", ABOVE),
        ("-j RETURN", ABOVE),
        ("-i ens3 -j DROP", REFUSED),
        ("-i ens+ -j refuse", REFUSED),
        ("-i ens3 -g banned", REFUSED),
        ("-p tcp -m multiport --dports 23,400:500 -j DROP", REFUSED),
        ("-p tcp --dport https -j DROP", REFUSED),
        ("-i ens4 -j DROP", BELOW),
        ("! -s 10.0.0.0/8 -j DROP", BELOW),
        ("-s 203.0.113.7/32 -j DROP", BELOW),
        ("-m set --match-set banned src -j DROP", BELOW),
        ("-p tcp -m tcp --dport 443 -m connlimit --connlimit-above 9 -j REJECT", BELOW),
        ("-p tcp -m tcp --dport 443 -j banned", BELOW),
        ("-p tcp --syn -j flood", BELOW),
        ("-j allowed", BELOW),
        ("-j NFQUEUE --queue-num 1", BELOW),
        ("-p tcp -m tcp --dport 23 -j DROP", BELOW),
        ("-p tcp -m tcp ! --tcp-flags FIN,SYN,RST,ACK SYN -m state --state NEW -j DROP", BELOW),
        ("-p icmp -j DROP", BELOW),
        ("! -i lo -d 127.0.0.0/8 -j REJECT", BELOW),
        ("-m conntrack --ctstate INVALID -j DROP", BELOW),
    ],
)
def test_a_vip_port_goes_above_a_catch_all_and_below_a_ban_unless_that_closes_it(rule: str, expected: str) -> None:
    chains = {
        "refuse": ["-p tcp -j REJECT", "-j REJECT"],
        "banned": ["-s 203.0.113.7/32 -j DROP"],
        "flood": ["-m limit --limit 9/s -j RETURN", "-j DROP"],
        "allowed": ["-s 10.0.0.0/8 -j RETURN", "-j DROP"],
        "INPUT": [rule],
    }
    text = table(":INPUT DROP [0:0]", *(f"-A {chain} {line}" for chain, lines in chains.items() for line in lines))

    (command,) = rules.edit_iptables(text, 4, SHOP).commands
    problems = list(rules.iptables_problems(rules.parse_iptables(text, "/etc/rules"), 4, SHOP, [CLIENTS]))

    assert command.startswith(f"-I INPUT {1 if expected == ABOVE else 2} -d 192.0.2.50/32 -p tcp")
    assert [f"dropped by /etc/rules:14: -A INPUT {rule}" in each for each in problems] == [True] * (expected == REFUSED)


def test_a_chain_with_bans_that_both_input_and_forward_jump_to_is_refused() -> None:
    text = table("-A INPUT -j both", "-A FORWARD -j both", "-A both -s 203.0.113.7 -j DROP", "-A both -j REJECT")

    (problem,) = rules.iptables_problems(rules.parse_iptables(text, "/etc/rules"), 4, SHOP, [CLIENTS])

    assert "would lift /etc/rules:8: -A both -s 203.0.113.7 -j DROP" in problem


@pytest.mark.parametrize(
    ("ban", "wanted", "traffic"),
    [
        ("-A INPUT -i ens4 -s 203.0.113.7 -j DROP", SHOP, CLIENTS),
        ("-A FORWARD -i a -o a -j DROP", ROUTER, Admission("forward", "", [Packets("4", incoming="a", outgoing="b")])),
    ],
)
def test_a_ban_behind_the_catch_all_is_refused_on_every_interface_that_our_rule_opens(ban, wanted, traffic) -> None:
    text = table("-A INPUT -j REJECT", "-A FORWARD -j REJECT", ban)

    (problem,) = rules.iptables_problems(rules.parse_iptables(text, "/etc/rules"), 4, wanted, [traffic])

    assert f"would lift /etc/rules:8: {ban}" in problem


@pytest.mark.parametrize(("rule", "is_refused"), [("-j DROP", False), ("-s 192.0.2.0/24 -j DROP", True)])
def test_a_ufw_rule_that_denies_a_peer_is_refused_unless_it_denies_everybody(rule: str, is_refused: bool) -> None:
    text = table(":ufw-after-input - [0:0]", f"-A ufw-user-input {rule}")
    peer = Admission("peers", "", [Packets("4", "192.0.2.12", "192.0.2.11", "vrrp")])

    problems = rules.iptables_problems(rules.ufw_table(4, {"/etc/rules": text}), 4, PEER, [peer], is_ufw=True)

    assert bool(list(problems)) is is_refused
