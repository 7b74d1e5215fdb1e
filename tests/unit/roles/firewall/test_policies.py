# SPDX-License-Identifier: GPL-3.0-or-later
"""firewalld's policies open only the engines' ports, only to peers, and allow forwarding only on routers."""

from __future__ import annotations

import json
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall import firewalld
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import ENGINES
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.firewall_opening import (
    Opening,
    active_opening,
    former_interfaces,
    plan,
)
from jinja2 import Environment, FileSystemLoader, StrictUndefined
from jinja2.nativetypes import NativeEnvironment

ROLE = Path(__file__).parents[4] / "roles/firewall"
TEMPLATES = ROLE / "templates"
COROSYNC = ("port", {"port": "5405-5412", "protocol": "udp"})
VRRP = ("protocol", {"value": "vrrp"})


ROUTER = {
    "engine": "keepalived",
    "nodes": ["n1"],
    "addresses": {"n1": "192.0.2.10"},
    "router": True,
    "groups": [{"vips": [{"address": "192.0.2.50", "bindings": {"n1": {"interface": "ens3"}}}]}],
}


def rich_rules(policy):
    return list(firewalld.read(policy).rules)


def planned(engine, states, pcs=False, kept=None, **more):
    addresses = {"n1": "192.0.2.10", "n2": "192.0.2.11", "n3": "2001:db8::13"}
    return plan(
        {"engine": engine, "nodes": list(addresses), "addresses": addresses, "router": False, **more},
        "n1",
        states,
        pcs,
        kept,
    )


def rendered(name: str, router: bool = True, engines: tuple[str, ...] = ("pacemaker",), **more) -> ET.Element:
    environment = Environment(loader=FileSystemLoader(TEMPLATES), trim_blocks=True, undefined=StrictUndefined)
    environment.filters["comment"] = lambda text, _style: f"<!-- {text} -->"
    opening = planned(engines[0], {ENGINES[name].units[0]: "active" for name in engines}, **more)
    found = {"closed_zones": [], "routed_entries": [], "priority": 32767, "needed_ports": opening["ports"]}
    values = {**opening, **found, "forwards_all": router}
    text = environment.get_template(f"{name}.xml.j2").render(ansible_managed="managed", __firewall_plan=values)
    return ET.fromstring(text)


@pytest.mark.parametrize(
    ("engines", "needed"),
    [
        (("pacemaker",), [COROSYNC]),
        (("keepalived",), [VRRP]),
        (("keepalived", "pacemaker"), [COROSYNC, VRRP]),
    ],
)
def test_the_ports_of_the_engine_are_open_only_to_the_peers(
    engines: tuple[str, ...], needed: list[tuple[str, dict[str, str]]]
) -> None:
    rules = list(rendered("cloudvip-peers", engines=engines).iterfind("rule"))

    opened = [(source.get("address"), what.tag, what.attrib) for source, what, _ in rules]
    assert opened == [(peer, *what) for peer in ("192.0.2.11", "2001:db8::13") for what in needed]
    assert {accept.tag for _, _, accept in rules} == {"accept"}
    assert [rule.get("family") for rule in rules] == ["ipv4"] * len(needed) + ["ipv6"] * len(needed)


@pytest.mark.parametrize(
    ("engine", "running", "engines"),
    [
        ("keepalived", ["inactive", "inactive"], ["keepalived"]),
        ("keepalived", ["inactive", "active"], ["keepalived"]),
        ("keepalived", ["active", "inactive"], ["keepalived", "pacemaker"]),
        ("pacemaker", ["active", "active"], ["pacemaker", "keepalived"]),
        ("pacemaker", ["failed", "unknown"], ["pacemaker"]),
    ],
)
def test_the_ports_of_a_previous_engine_stay_open_while_it_runs(
    engine: str, running: list[str], engines: list[str]
) -> None:
    found = planned(engine, dict(zip(("corosync.service", "keepalived.service"), running, strict=True)))

    assert {s["protocol"] for s in found["services"]} == {ENGINES[name].traffic[0].protocol for name in engines}
    assert found["has_previous_engine"] == (len(engines) > 1)


@pytest.mark.parametrize(
    ("engine", "password", "opened"),
    [("pacemaker", "", ["udp"]), ("pacemaker", 123456, ["udp", "tcp"]), ("keepalived", "secret", ["vrrp"])],
)
def test_the_port_of_pcs_is_open_only_with_pacemaker_and_a_pcs_password(
    engine: str, password: object, opened: list[str]
) -> None:
    environment = NativeEnvironment(undefined=StrictUndefined)
    default = yaml.safe_load((ROLE / "defaults/main.yml").read_text(encoding="utf-8"))["firewall_pcs"]

    found = planned(engine, {}, environment.from_string(default).render(pacemaker_pcs_password=password))["services"]

    assert [service["protocol"] for service in found] == opened


def test_the_firewalld_policy_for_peers_runs_before_the_zones_and_passes_unmatched_packets_on_to_them() -> None:
    policy = rendered("cloudvip-peers")

    assert int(policy.attrib["priority"]) < 0
    assert policy.attrib["target"] == "CONTINUE"
    assert [zone.get("name") for zone in (*policy.iterfind("ingress-zone"), *policy.iterfind("egress-zone"))] == [
        "ANY",
        "HOST",
    ]


@pytest.mark.parametrize(("router", "rules"), [(True, ['rule priority="-1" accept']), (False, [])])
def test_the_firewalld_forwarding_policy_has_rules_only_on_a_router(router: bool, rules: list[str]) -> None:
    policy = rendered("cloudvip-forward", router)

    assert rich_rules(ET.tostring(policy, "unicode")) == rules
    # At runtime, firewalld can change the rules of a policy, but neither its target nor its priority.
    assert policy.attrib == rendered("cloudvip-forward", not router).attrib
    assert policy.attrib["target"] == "CONTINUE"


def test_rich_rules_are_spelled_exactly_as_firewall_cmd_lists_them() -> None:
    policy = rendered("cloudvip-peers", engines=("pacemaker", "keepalived"))

    # Copied from firewalld 1.3.3.
    assert rich_rules(ET.tostring(policy, "unicode")) == [
        'rule family="ipv4" source address="192.0.2.11" port port="5405-5412" protocol="udp" accept',
        'rule family="ipv4" source address="192.0.2.11" protocol value="vrrp" accept',
        'rule family="ipv6" source address="2001:db8::13" port port="5405-5412" protocol="udp" accept',
        'rule family="ipv6" source address="2001:db8::13" protocol value="vrrp" accept',
    ]


@pytest.mark.parametrize("engine", ["pacemaker", "keepalived"])
def test_rich_rules_for_peers_added_before_a_firewalld_reload_are_not_added_twice_and_can_be_removed(engine):
    policy = rendered("cloudvip-peers", engines=(engine,), pcs=True, sync_connections=True)
    rules = rich_rules(ET.tostring(policy, "unicode"))
    foreign = 'rule family="ipv4" source address="192.0.2.11" port port="22" protocol="tcp" accept'
    in_force = {"peers": None, firewalld.FALLBACK_POLICY: [foreign, *rules]}

    again, _ = firewalld.plan({"peers": firewalld.FirewalldPolicy(rules, True)}, in_force)
    removal, _ = firewalld.plan({"peers": firewalld.FirewalldPolicy([], True)}, in_force)

    assert again == []
    assert removal == [[f"--policy={firewalld.FALLBACK_POLICY}", *(f"--remove-rich-rule={rule}" for rule in rules)]]


SHOP = [{"vips": [{"address": "2001:db8::50", "ports": [{"protocol": "tcp", "ports": "80-81", "source": "::/0"}]}]}]
SHOP_RULE = (
    'rule priority="25847" family="ipv6" source address="::/0" destination address="2001:db8::50" '
    'port port="80-81" protocol="tcp" accept'
)


def test_a_port_of_a_vip_is_a_rich_rule_as_firewall_cmd_lists_it() -> None:
    assert rich_rules(ET.tostring(rendered("cloudvip-ports", groups=SHOP), "unicode")) == [SHOP_RULE]


def test_closing_a_vip_port_keeps_foreign_rich_rules_in_firewalld_s_allow_host_ipv6_policy() -> None:
    in_force = {"ports": None, firewalld.FALLBACK_POLICY: [SHOP_RULE.replace(' priority="25847"', ""), SHOP_RULE]}

    assert firewalld.plan({"ports": firewalld.FirewalldPolicy([SHOP_RULE], True)}, in_force) == ([], [])
    assert firewalld.plan({"ports": firewalld.FirewalldPolicy([], True)}, in_force)[0] == [
        ["--policy=allow-host-ipv6", f"--remove-rich-rule={SHOP_RULE}"]
    ]


def test_a_rich_rule_of_cloudvip_saved_permanently_in_firewalld_s_allow_host_ipv6_policy_is_removed() -> None:
    saved = """<policy><rule family="ipv6"><icmp-type name="redirect"/><accept/></rule>
      <rule family="ipv6" priority="25847"><source address="::/0"/><destination address="2001:db8::50"/>
      <port port="80-81" protocol="tcp"/><accept/></rule></policy>"""

    assert firewalld.plan_permanent(firewalld.read(saved), {}, {}) == [
        ["--permanent", "--policy=allow-host-ipv6", f"--remove-rich-rule={SHOP_RULE}"]
    ]


def test_without_vip_ports_the_stored_firewall_settings_have_the_same_keys_as_in_older_versions() -> None:
    stored = planned("pacemaker", {})["opening"]

    again = planned("pacemaker", {}, kept=active_opening(json.dumps(stored), {}, "n1"))

    assert list(stored) == ["peers", "services", "router", "interfaces", "forwards_all"]
    assert (again["opening"], again["closes_later"]) == (stored, False)


def test_the_list_of_ports_to_open_by_hand_in_an_unsupported_firewall_includes_the_vip_ports() -> None:
    assert planned("external", {}, groups=SHOP)["needed"] == "from ::/0 to 2001:db8::50: tcp 80-81"


@pytest.mark.parametrize(("forwarding", "forwards"), [("routed", True), ("own", False)])
def test_the_firewall_of_a_router_gets_no_forwarding_if_that_is_left_to_the_owner(forwarding, forwards):
    found = plan({**ROUTER, "forwarding": forwarding}, "n1", {}, False)

    assert (found["router"], found["interfaces"], found["forwards_all"]) == (forwards, ["ens3"] * forwards, False)


def test_an_interface_leaves_its_firewalld_zone_only_if_cloudvip_configured_it_and_no_longer_routes_it():
    vnics = [{"interface": name, "owned": name != "theirs"} for name in ("kept", "pod", "theirs", "never")]

    assert former_interfaces(Opening(interfaces=["kept", "pod", "theirs"]), ["kept"], {"vnics": vnics}) == ["pod"]
