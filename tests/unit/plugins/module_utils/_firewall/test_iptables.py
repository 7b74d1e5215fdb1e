# SPDX-License-Identifier: GPL-3.0-or-later
"""The position of our rules among existing iptables rules, and the detection of a node's firewall."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall import iptables, placement, services
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall.openings import FORWARD, PEERS, Openings, OpenPort
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall.placement import WantedRule

PEER = placement.for_peers(Openings(["192.0.2.12"], [OpenPort("vrrp", None)]), ("ip filter", "INPUT"), PEERS)
OURS = "-s 192.0.2.12/32 -p 112 -m comment --comment cloudvip -j ACCEPT"


def edit(text: str, rules) -> iptables.IptablesEdit:
    return iptables.edit(text, iptables.parse(text, 4), [each for rule in rules for each in iptables.spell(rule)])


def table(*lines: str) -> str:
    return "\n".join(["*nat", ":INPUT ACCEPT [0:0]", "-A INPUT -j SNAT", "COMMIT", "*filter", *lines, "COMMIT", ""])


@pytest.mark.parametrize(
    ("lines", "line"),
    [
        ([], 0),
        (["-A FORWARD -j DROP"], 1),
        (["-A more -p tcp -j ACCEPT", "[5:300] -A INPUT -g more"], 1),
        (['-A INPUT -m comment --comment "--comment cloudvip" -j ACCEPT', "-A INPUT -j REJECT"], 0),
    ],
)
def test_the_rules_for_the_clusters_traffic_begin_their_chain(lines: list[str], line: int) -> None:
    edited = edit(table(*lines), PEER)

    assert edited == (table(*lines[:line], f"-A INPUT {OURS}", *lines[line:]), [f"-I INPUT 1 {OURS}"])
    assert edit(edited.text, PEER) == (edited.text, [])
    assert edit(edited.text, []).text == table(*lines)


def test_a_place_counts_only_the_owners_rules() -> None:
    ours = "-A FORWARD -i a -o {} -m comment --comment cloudvip -j ACCEPT".format
    lines = ["-A FORWARD -d 198.51.100.0/24 -j DROP", "-A FORWARD -j REJECT"]
    rule = WantedRule(FORWARD, ("ip filter", "FORWARD"), ways=[("a", "b"), ("a", "c")], place=1)

    edited = edit(table(ours("gone"), lines[0], ours("b"), lines[1]), [rule])

    assert edited.text == table(lines[0], ours("b"), ours("c"), lines[1])
    assert edited.commands == [ours("gone").replace("-A", "-D", 1), ours("c").replace("-A FORWARD", "-I FORWARD 3")]


@pytest.mark.parametrize("text", ["", "*nat\n-A INPUT -j DROP\nCOMMIT\n", "*filter\n-A INPUT -j DROP\n"])
def test_no_rules_are_added_if_the_iptables_filter_table_is_not_loaded(text: str) -> None:
    assert edit(text, PEER) == (text, [])


@pytest.mark.parametrize(
    "found",
    [
        '-s 192.0.2.12/32 -p vrrp -m comment --comment "cloudvip" -j ACCEPT',
        "-s 192.0.2.12/32 -m comment --comment cloudvip -p vrrp -j ACCEPT",
    ],
)
def test_our_rules_are_recognised_in_the_spellings_of_other_iptables_versions(found: str) -> None:
    text = table(f"-A INPUT {found}", "-A INPUT -j DROP")

    assert edit(text, PEER).commands == []


@pytest.mark.parametrize(
    "found",
    [
        "-p vrrp -m comment --comment cloudvip -j ACCEPT",
        "-s 192.0.2.12/32 -p vrrp -m comment --comment cloudvip -j DROP",
        "-s 192.0.2.12/32 -p udp -m comment --comment cloudvip -j ACCEPT",
    ],
)
def test_one_of_our_iptables_rules_that_was_edited_by_hand_is_replaced(found: str) -> None:
    edited = edit(table(f"-A INPUT {found}"), PEER)

    assert edited.text == table(f"-A INPUT {OURS}")
    assert edited.commands == [f"-D INPUT {found}", f"-I INPUT 1 {OURS}"]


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
    known = services.units("\n".join(output))

    assert services.detect(known, services.saved_rule_files(known)) == provider


def test_netfilter_persistent_without_a_rules_file_does_not_count_as_a_firewall() -> None:
    known = services.units(PERSISTENT.format("active"))

    assert services.saved_rule_files(known) == [(4, "/etc/iptables/rules.v4"), (6, "/etc/iptables/rules.v6")]
    assert services.detect(known, []) == "none"


@pytest.mark.parametrize("options", ["-I /srv -D a=1 -f", "--includepath=/srv --define a=1 --file"])
def test_the_nftables_configuration_is_taken_from_the_units_exec_start(options: str) -> None:
    command = services.nft_command(services.units(NFTABLES.format("active", "enabled").replace("-f", options)))

    assert (command, command.directories[0]) == (("/etc/x.conf", ["-I", "/srv", "-D", "a=1"]), "/srv")
    assert services.nft_command({}) is None
