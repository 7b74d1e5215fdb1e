# SPDX-License-Identifier: GPL-3.0-or-later
"""The timers and the shape of corosync.conf."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker import plan
from jinja2 import Environment, FileSystemLoader, StrictUndefined
from jinja2.nativetypes import NativeEnvironment

ROOT = Path(__file__).parents[4]
ROLE = ROOT / "roles/pacemaker"
DEFAULTS = yaml.safe_load((ROLE / "defaults/main.yml").read_text())
VARS = yaml.safe_load((ROLE / "vars/main.yml").read_text())
PROFILES = VARS["__pacemaker_profiles"]


def default(name: str, **inputs: Any) -> Any:
    return NativeEnvironment(undefined=StrictUndefined).from_string(DEFAULTS[name]).render(**inputs)


def rendered(nodes: int, profile: str, device: str = "", token: int = 0, consensus: int = 0, **totem: str) -> str:
    names = [f"n{index}" for index in range(1, nodes + 1)]
    token = token or default("pacemaker_token", __pacemaker_profiles=PROFILES, pacemaker_profile=profile)
    consensus = consensus or default(
        "pacemaker_consensus", pacemaker_token=token, pacemaker_nodes=names, __pacemaker_quorum_device=device
    )
    environment = Environment(loader=FileSystemLoader(ROLE / "templates"), trim_blocks=True, undefined=StrictUndefined)
    environment.filters["comment"] = lambda text: f"# {text}"
    return environment.get_template("corosync.conf.j2").render(
        ansible_managed="managed",
        pacemaker_nodes=names,
        pacemaker_model={
            "cluster": "vrouters",
            "addresses": {name: f"192.0.2.{index}" for index, name in enumerate(names, 11)},
            "groups": [{"name": "main"}, {"name": "other"}],
        },
        pacemaker_quorum_address="192.0.2.99",
        __pacemaker_quorum_device=device,
        __pacemaker_ids={name: index * 10 for index, name in enumerate(names, 1)},
        __pacemaker_mark=VARS["__pacemaker_mark"],
        pacemaker_token=token,
        __pacemaker_consensus=plan.consensus(token, consensus),
        __pacemaker_totem=totem,
    )


def value(text: str, key: str) -> int:
    (found,) = re.findall(rf"^ *{key}: (\d+)$", text, re.MULTILINE)
    return int(found)


@pytest.mark.parametrize("profile", PROFILES)
def test_with_two_nodes_the_consensus_timeout_is_below_the_token_timeout(profile: str) -> None:
    text = rendered(2, profile)

    # Longer than the join timeout of 50 ms and shorter than the token is what corosync.conf(5) calls safe.
    assert 50 < value(text, "consensus") < value(text, "token")
    assert value(text, "two_node") == 1


@pytest.mark.parametrize("profile", PROFILES)
def test_a_quorum_device_shortens_the_consensus_timeout_of_two_nodes(profile: str) -> None:
    alone, text = rendered(2, profile), rendered(2, profile, "witness")

    assert 50 < value(text, "consensus") <= value(alone, "consensus") - 150


@pytest.mark.parametrize("nodes", [3, 16])
@pytest.mark.parametrize("profile", PROFILES)
def test_with_three_or_more_nodes_the_consensus_timeout_exceeds_the_token_timeout(profile: str, nodes: int) -> None:
    text = rendered(nodes, profile)

    assert value(text, "consensus") >= 1.2 * value(text, "token")
    assert "two_node" not in text


@pytest.mark.parametrize(
    ("nodes", "token", "given", "consensus"),
    [(2, 200, 0, 801), (3, 400, 0, 601), (2, 900, 100, 101), (2, 900, 102, 102), (2, 800, 0, 240), (2, 1000, 51, 51)],
)
def test_the_consensus_timeout_is_raised_only_if_a_node_would_be_replaced_within_a_second(
    nodes: int, token: int, given: int, consensus: int
) -> None:
    text = rendered(nodes, "fast", token=token, consensus=given)

    assert (value(text, "token"), value(text, "consensus")) == (token, consensus)


@pytest.mark.parametrize("profile", PROFILES)
@pytest.mark.parametrize(("nodes", "tokens"), [(2, 2), (3, 0.5), (8, 0.5)])
def test_the_knet_ping_timers_scale_with_the_token_timeout(profile: str, nodes: int, tokens: float) -> None:
    text = rendered(nodes, profile)

    assert value(text, "knet_ping_interval") * 4 == value(text, "token")
    # A longer timeout would delay the stop of a node that hears its peers but cannot send.
    assert value(text, "knet_ping_timeout") == tokens * value(text, "token")
    assert value(text, "token_coefficient") == 0


@pytest.mark.parametrize("profile", PROFILES)
def test_a_pause_shorter_than_the_token_timeout_does_not_take_down_the_knet_link_of_two_nodes(profile: str) -> None:
    text = rendered(2, profile)
    # knet checks its timers every 200 ms, so a ping can be that late. A pause can have such a gap at both ends.
    between_pings = value(text, "knet_ping_interval") + 200

    assert value(text, "knet_ping_timeout") > value(text, "token") + 2 * between_pings
    # With a second link, the timeout would have to be below the token, or losing one link would evict the node.
    assert text.count("linknumber") == 1


def test_the_traffic_is_encrypted() -> None:
    text = rendered(2, "fast")

    assert all(line in text for line in ("transport: knet\n", "crypto_cipher: aes256\n", "crypto_hash: sha256\n"))


def test_further_options_stand_in_the_section_totem_itself() -> None:
    totem = rendered(2, "fast", join="60", netmtu="1400").partition("totem {")[2].partition("interface {")[0]

    assert (value(totem, "join"), value(totem, "netmtu")) == (60, 1400)


def test_each_node_has_its_name_address_and_number() -> None:
    nodes = re.findall(r"node \{\n +name: (\S+)\n +nodeid: (\d+)\n +ring0_addr: (\S+)\n", rendered(3, "fast"))

    assert nodes == [("n1", "10", "192.0.2.11"), ("n2", "20", "192.0.2.12"), ("n3", "30", "192.0.2.13")]


@pytest.mark.parametrize(("profile", "timeout"), [("fast", 1250), ("balanced", 2000), ("tolerant", 10000)])
def test_the_timeout_of_the_quorum_device_follows_the_configured_timing_profile(profile: str, timeout: int) -> None:
    text = rendered(2, profile, "qd1")

    # Corosync does not start with both two_node and a quorum device.
    assert "two_node" not in text
    assert (value(text, "expected_votes"), value(text, "wait_for_all")) == (3, 1)
    assert value(text, "timeout") == timeout
    assert "exec_holder: /usr/bin/test -e /run/cloudvip/claimed-main.json\n" in text
    assert text.count("{") == text.count("}")


def test_wait_for_all_is_not_set_for_four_nodes_with_a_quorum_device() -> None:
    assert "wait_for_all" not in rendered(4, "fast", "qd1")


def test_with_a_quorum_device_a_node_that_cannot_send_loses_its_link_before_its_peer_takes_over() -> None:
    text = rendered(2, "tolerant", "witness")

    assert value(text, "knet_ping_timeout") * 2 == value(text, "token")
