# SPDX-License-Identifier: GPL-3.0-or-later
"""The accepted spellings of a VIP, and the errors for ambiguous ones."""

from __future__ import annotations

from typing import Any

import pytest
import yaml

from tests.unit.plugins.models import vip_model, vip_problems

NODES = ["web1.example.com", "web2.example.com"]
SHOP = {"name": "shop", "address": "192.0.2.50", "prefix": 24}
TABLE = "ocid1.routetable.x"


def vnics(prefix: int = 24) -> dict[str, Any]:
    return {
        node: {
            "vnics": [
                {
                    "vnic_id": f"ocid1.vnic.{index}",
                    "mac": f"02:00:17:00:00:{index}",
                    "private_ip": f"192.0.2.{index}",
                    "subnet_cidr": f"192.0.2.0/{prefix}",
                    "virtual_router_ip": "192.0.2.1",
                    "interface": "ens3",
                    "ipv6_subnet_cidr": "2001:db8::/64",
                    "addressed": True,
                    "owned": False,
                }
            ]
        }
        for index, node in enumerate(NODES, 11)
    }


def model(vips: object, **inputs: Any) -> dict[str, Any]:
    return vip_model(vips, **{"cluster": "web", "nodes": NODES, "vnics": vnics(), **inputs})


def problems(vips: object, **inputs: Any) -> list[str]:
    return vip_problems(vips, **{"cluster": "web", "nodes": NODES, "vnics": vnics(), **inputs})


def vip(**written: Any) -> dict[str, Any]:
    """Return the model's entry for the VIP with these keys."""
    (group,) = model([{**SHOP, **written}])["groups"]
    made: dict[str, Any] = group["vips"][0]
    return made


@pytest.mark.parametrize(
    "written",
    [
        '[{"name": "shop", "address": "192.0.2.50", "prefix": 24}]',
        {"shop": {"address": "192.0.2.50", "prefix": 24}},
        SHOP,
        [{"name": "Shop", "address": "192.0.2.50/24"}],
        [{**SHOP, "address": "192.0.2.50/255.255.255.0"}],
        [{**SHOP, "address": "\u00a0192.0.2.50 ", "state": "Present"}],
        [{**SHOP, "prefix": "255.255.255.0"}],
        [{**SHOP, "prefix": "/24"}],
        [{**SHOP, "prefix": "24"}],
    ],
    ids=[
        "JSON in an INI inventory",
        "by name",
        "alone",
        "address with prefix",
        "address with netmask",
        "blanks around it",
        "netmask",
        "slash",
        "number as text",
    ],
)
def test_a_vip_is_the_same_however_it_is_written(written: object) -> None:
    assert model(written) == model([SHOP])


@pytest.mark.parametrize("address", ["2001:DB8::9", "2001:0db8:0:0:0:0:0:9", "[2001:db8::9]", "2001:db8::9/64"])
def test_an_ipv6_address_is_the_same_in_every_spelling(address: str) -> None:
    assert vip(address=address, prefix=64)["address"] == "2001:db8::9"


@pytest.mark.parametrize(("written", "meant"), [("yes", True), ("True", True), ("no", False), (1, True)])
def test_public_ip_accepts_the_usual_spellings_of_booleans(written: object, meant: bool) -> None:
    assert vip(public_ip=written)["public_ip"] is meant


def test_settings_and_names_may_be_in_upper_case() -> None:
    settings = {"engine": "Keepalived", "cloud": "OCI", "profile": "FAST", "fencing": "None"}

    built = model([{**SHOP, "group": "Main"}], **settings, virtual_router_ids='{"Main": "51"}')

    assert (built["engine"], built["profile"], built["fencing"]) == ("keepalived", "fast", "none")
    assert [(group["name"], group["virtual_router_id"]) for group in built["groups"]] == [("main", 51)]


@pytest.mark.parametrize("written", ["web2", "WEB2", "web2.example.com", "Web2.Example.com"])
def test_the_preferred_node_may_be_given_by_its_short_or_full_name(written: str) -> None:
    assert model([{**SHOP, "preferred_node": written}])["groups"][0]["preferred_node"] == "web2.example.com"


def test_a_list_whose_last_line_was_deleted_is_empty() -> None:
    empty = dict.fromkeys(["pods", "checks", "services", "notify", "virtual_router_ids"])

    assert model([SHOP | dict.fromkeys(["ports", "routes", "networks"])], **empty) == model([SHOP])


@pytest.mark.parametrize("empty", [None, ""])
@pytest.mark.parametrize("name", ["engine", "cloud", "profile", "fencing", "forwarding", "linger"])
def test_an_empty_setting_is_refused_and_does_not_get_its_default(name: str, empty: object) -> None:
    (problem,) = problems([SHOP], **{name: empty})

    assert problem.startswith(f"cloudvip_{name} is empty: expected ")


def test_an_empty_isolated_is_refused_because_its_default_exposes_a_network() -> None:
    (problem,) = problems([{**SHOP, "isolated": None}])

    assert problem.startswith("cloudvip_vips[0] (shop).isolated is empty: expected ")


@pytest.mark.parametrize("key", ["snat", "state", "group"])
def test_another_key_of_a_vip_gets_its_default_if_it_is_null(key: str) -> None:
    assert model([{**SHOP, key: None}]) == model([SHOP])


@pytest.mark.parametrize("key", ["essential", "may_run_twice", "state", "group"])
def test_a_key_of_a_service_gets_its_default_if_it_is_null(key: str) -> None:
    web = {"name": "web", "unit": "nginx"}

    assert model([SHOP], services=[{**web, key: None}]) == model([SHOP], services=[web])


def test_tags_may_be_numbers_and_dates() -> None:
    tags = yaml.safe_load("{costcenter: 4711, since: 2026-01-31, owner: web team, 2026: budget}")

    expected = {"costcenter": "4711", "since": "2026-01-31", "owner": "web team", "2026": "budget"}
    assert vip(tags=tags)["tags"] == expected


def test_only_the_tags_that_need_quotes_are_named() -> None:
    tags = yaml.safe_load("{costcenter: 4711, prod: yes, version: 1.10, owner: web team}")

    assert problems([{**SHOP, "tags": tags}]) == [
        "cloudvip_vips[0] (shop).tags.prod = true: expected a text in quotes, such as prod: 'true'",
        "cloudvip_vips[0] (shop).tags.version = 1.1: expected a text in quotes, such as version: '1.1'",
    ]


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        (
            "{address: 192.0.2.050}",
            ".address = '192.0.2.050': expected no leading zero, which some programs read as octal; "
            "write address: 192.0.2.50",
        ),
        (
            "{prefix: 024}",
            ".prefix = 20: expected 24, the prefix length of 192.0.2.0/24; with a leading zero, 024 is 20 for YAML; "
            "write prefix: 24",
        ),
        (
            "{address: 192.0.2.50/24, prefix: 25}",
            ".prefix = 25: expected 24, as its address 192.0.2.50/24 says",
        ),
        (
            "{address: 192.0.2.50/25, prefix: }",
            ".address = '192.0.2.50/25': expected the prefix length of its subnet 192.0.2.0/24; "
            "write address: 192.0.2.50/24",
        ),
        (
            "{address: 192.0.2.50/32, prefix: }",
            ".address = '192.0.2.50/32': expected the prefix length of the address's subnet, 1 to 30",
        ),
        (
            "{address: 'fe80::9%ens3'}",
            ".address = 'fe80::9%ens3': expected an address alone; write address: fe80::9 and interface: ens3",
        ),
        (
            "{address: 2001:10:20:30:40:50:1:9}",
            "such as 192.0.2.50; YAML has read this one as a number, so put it in quotes",
        ),
        (
            "{name: web_shop}",
            "expected a lower-case letter, then up to 31 lower-case letters, digits or '-'; write name: ",
        ),
        ("{name: no}", ".name = false: expected a text in quotes, such as name: 'false'"),
        (
            f"{{routes: [{{route_table_id: {TABLE}, destination: 10.0.0.4/28}}]}}",
            ".destination = '10.0.0.4/28': expected a network or one address; "
            "write destination: 10.0.0.0/28 or destination: 10.0.0.4/32",
        ),
        (
            f"{{routes: [{{route_table_id: {TABLE}, destination: 0.0.0.0}}]}}",
            ".destination = '0.0.0.0': expected the prefix length of the network too, such as 0.0.0.0/0",
        ),
        (
            "{routes: [{route_table_id: ocid1.subnet.x, destination: 0.0.0.0/0}]}",
            "expected the ID of a route table, which begins with ocid1.routetable.",
        ),
    ],
)
def test_an_ambiguous_yaml_value_in_a_vip_gives_one_error_that_shows_the_corrected_line(
    written: str, expected: str
) -> None:
    (found,) = problems([{**SHOP, **yaml.safe_load(written)}])

    assert found.startswith("cloudvip_vips[0]")
    assert expected in found


def test_the_error_for_a_malformed_json_list_points_to_its_quotes_commas_or_brackets() -> None:
    (found,) = problems('[{"name": "shop", "address": "192.0.2.50", "prefix": 24]')

    assert found.endswith("; this is a text, with a mistake in its quotes, commas or brackets")


def test_a_vip_outside_all_subnets_gives_one_error_instead_of_one_per_node() -> None:
    assert problems([{**SHOP, "address": "198.51.100.9"}]) == [
        "cloudvip_vips[0] (shop).address = '198.51.100.9': "
        "expected an address in a subnet of web1.example.com, web2.example.com: 192.0.2.0/24"
    ]


def test_the_error_for_a_single_node_cluster_suggests_cloudvip_absent_nodes() -> None:
    (found,) = problems([SHOP], nodes=NODES[:1])

    assert "Cluster 'web' has one node, web1.example.com" in found
    assert "If the other one is down, leave it there, and add -e cloudvip_absent_nodes=" in found
    assert "cloudvip_nodes" not in found


def test_the_error_for_a_comma_separated_string_of_nodes_suggests_a_list() -> None:
    (found,) = problems([SHOP], nodes="web1,web2", vnics=None)

    assert found == "cloudvip_nodes = 'web1,web2': expected a list; write cloudvip_nodes: [web1, web2]"
