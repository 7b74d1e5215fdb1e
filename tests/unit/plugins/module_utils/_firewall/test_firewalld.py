# SPDX-License-Identifier: GPL-3.0-or-later
"""The planned firewall-cmd calls, and the settings that a reload would lose. Outputs are from 1.3.3 and 2.3.1."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall import firewalld
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall.firewalld import (
    FALLBACK_POLICY,
    FirewalldPolicy,
    Zones,
)

VRRP = 'rule family="ipv4" source address="192.0.2.12" protocol value="vrrp" accept'
GONE = 'rule family="ipv4" source address="192.0.2.13" protocol value="vrrp" accept'
OTHER = 'rule family="ipv6" icmp-type name="redirect" accept'
SETTINGS = (
    'a{sv} 3 "short" s "A \\"b\\"" "rich_rules" as 1 "rule family=\\"ipv6\\" icmp-type name=\\"redirect\\" accept" '
    '"ingress_zones" as 1 "ANY"'
)
LISTED = """public (default, active)
  target: default
  interfaces: ens3
  services: dhcpv6-client ssh
  ports: 7/udp{ports}
  masquerade: {masquerade}
  rich rules: {rules}

trusted
  target: ACCEPT
  ports:{space}
"""


def test_rules_for_cluster_traffic_go_into_a_built_in_firewalld_policy_until_ours_is_loaded() -> None:
    wanted = {"peers": FirewalldPolicy([VRRP], True)}

    first = firewalld.plan(wanted, {"peers": None, FALLBACK_POLICY: [OTHER, GONE]})
    later = firewalld.plan(wanted, {"peers": [VRRP], FALLBACK_POLICY: [OTHER, VRRP]})

    # firewall-cmd refuses to add and to remove in one call.
    calls = [
        [f"--policy={FALLBACK_POLICY}", f"--add-rich-rule={VRRP}"],
        [f"--policy={FALLBACK_POLICY}", f"--remove-rich-rule={GONE}"],
    ]
    assert first == (calls, [])
    assert later == ([[f"--policy={FALLBACK_POLICY}", f"--remove-rich-rule={VRRP}"]], [])


def test_forwarding_rules_need_a_firewalld_reload_if_their_policy_is_not_loaded_yet() -> None:
    assert firewalld.plan(
        {"forward": FirewalldPolicy(["rule accept"], False)}, {"forward": None, FALLBACK_POLICY: []}
    ) == (
        [],
        ["forward"],
    )


def test_rich_rules_and_zones_are_parsed_from_the_output_of_busctl() -> None:
    assert firewalld.rules(SETTINGS) == [OTHER]
    assert firewalld.rules('a{sv} 1 "short" s "Public"') == []
    assert firewalld.zones('a{sa{sas}} 1 "public" 2 "interfaces" 0 "sources" 0') == {"public": []}
    several = 'a{sa{sas}} 2 "lan" 1 "sources" 1 "10.0.0.0/8" "public" 2 "interfaces" 2 "ens3" "ens5" "sources" 0'
    assert firewalld.zones(several) == {"public": ["ens3", "ens5"]}


@pytest.mark.parametrize(
    ("zones", "bound", "common"),
    [
        ({"public": []}, ["ens3", "ens5"], "public"),
        ({"public": ["ens3"]}, ["ens5"], "public"),
        ({"dmz": ["ens3", "ens5"]}, [], "dmz"),
        ({"dmz": ["ens3"]}, ["ens5"], ""),
    ],
)
def test_a_routers_unbound_interfaces_are_bound_to_the_default_zone(
    zones: dict[str, list[str]], bound: list[str], common: str
) -> None:
    where = Zones(zones, "public")

    assert [call[0] for call in firewalld.bind(["ens3", "ens5"], where)] == ["--zone=public", "--permanent"] * bool(
        bound
    )
    assert [o.rpartition("=")[2] for o in (firewalld.bind(["ens3", "ens5"], where) or [[""]])[0][1:]] == bound
    assert firewalld.common_zone(["ens3", "ens5"], where) == common


def test_runtime_only_settings_that_a_reload_would_lose_are_listed() -> None:
    permanent = LISTED.format(ports="", masquerade="no", rules="", space=" ")
    running = LISTED.format(ports=" 8080/tcp", masquerade="yes", rules="\n\trule accept", space="")

    assert firewalld.runtime_only(permanent, permanent) == []
    assert firewalld.runtime_only(running, permanent) == [
        "zone public, ports: 8080/tcp",
        "zone public, masquerade: yes",
        "zone public, rich rules: rule accept",
    ]


def test_a_policy_that_is_not_xml_is_refused() -> None:
    with pytest.raises(ValueError, match="expected a policy of firewalld in XML: no element found"):
        firewalld.read("<policy>")


def test_rules_are_added_before_any_is_removed_and_the_bans_are_first_to_come_and_last_to_go():
    add, remove = "--add-rich-rule=x", "--remove-rich-rule=y"
    calls = [[policy, option] for policy in ("bans", "ports") for option in (add, remove)]

    assert firewalld.in_safe_order(calls) == [["bans", add], ["ports", add], ["ports", remove], ["bans", remove]]
