# SPDX-License-Identifier: GPL-3.0-or-later
"""How runs number a cluster's configurations, and which nodes are out of date by these numbers."""

import copy
import json

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import host
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.generation import known_generations
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.generations import outdated_nodes
from cloudvip.base.generation import generation_of
from cloudvip.core.config_file import parse

from tests.unit.plugins.plugin_utils._agent import test_config
from tests.unit.plugins.plugin_utils._agent.test_config import OCI, PRIVATE_IPS, VNICS

MODEL = {**test_config.MODEL, "engine": "keepalived"}


def with_group(**changes):
    return {**MODEL, "groups": [{**MODEL["groups"][0], **changes}]}


FEWER_VIPS = with_group(vips=MODEL["groups"][0]["vips"][:1])
HTTPS = {"protocol": "tcp", "ports": "443", "source": "0.0.0.0/0"}
CHECKED = {**MODEL, "checks": [{"name": "web", "tcp": 80}]}


def run(model, *configs, node="vr1"):
    """Return the configuration that a run writes when the nodes currently have `configs`."""
    known = [config["generation"] for config in configs if "generation" in config]
    return agent_config(model, node, VNICS, PRIVATE_IPS, OCI, known=known)


def released(config):
    """Return the configuration as a release without generation numbers would have written it."""
    return {key: value for key, value in config.items() if key not in ("format", "generation")}


FIRST = run(MODEL)


def test_a_run_without_changes_keeps_the_config_generation_number_and_gives_it_to_all_nodes():
    second = run(FEWER_VIPS, FIRST)

    assert second["generation"]["number"] == 2
    assert run(FEWER_VIPS, second, second) == run(FEWER_VIPS, FIRST, second, {}) == second
    assert run(FEWER_VIPS, FIRST, node="vr2")["generation"] == second["generation"]


@pytest.mark.parametrize(
    "model",
    [
        FEWER_VIPS,
        CHECKED,
        with_group(vips=[{**vip, "ports": [HTTPS]} for vip in MODEL["groups"][0]["vips"]]),
        with_group(name="other"),
        with_group(virtual_router_id=78),
        {**MODEL, "router": False},
        {**MODEL, "nodes": ["vr1", "vr2", "vr3"]},
        {**MODEL, "addresses": {"vr1": "10.0.0.9"}},
        {**MODEL, "services": [{"name": "web", "unit": "web.service", "group": "main", "essential": True}]},
    ],
)
def test_changing_vips_nodes_health_checks_or_services_increments_the_config_generation_number(model):
    assert run(model, FIRST)["generation"]["number"] == 2


@pytest.mark.parametrize("key", ["node_ids", "instances", "fence_agents"])
def test_changing_a_nodes_id_instance_or_fence_agent_increments_the_config_generation_number(key):
    before, after = ({**MODEL, key: {"vr1": "a", "vr2": peer}} for peer in ("b", "c"))

    assert run(after, run(before))["generation"]["number"] == 2


def test_changing_preferred_nodes_hooks_tags_or_interface_names_keeps_the_config_generation_number():
    model = copy.deepcopy({**with_group(preferred_node="vr2"), "notify": ["webhook"], "lingering": ["main"]})
    vip = model["groups"][0]["vips"][0]
    vip["tags"], vip["bindings"]["vr2"]["interface"] = {"team": "network"}, "eth0"

    assert run(model, FIRST)["generation"] == FIRST["generation"]


def test_if_two_nodes_have_diverged_configs_the_next_config_generation_number_exceeds_both():
    assert run(CHECKED, run(CHECKED, FIRST), run(FEWER_VIPS, FIRST))["generation"]["number"] == 3


@pytest.mark.parametrize(("heard", "number"), [('{"number": 7, "digest": "x"}', 8), ("[", 1), ('{"number": "7"}', 1)])
def test_the_next_config_generation_number_exceeds_one_that_a_node_heard_from_a_peer_now_down(
    tmp_path, monkeypatch, heard, number
):
    (tmp_path / "config.json").write_text(json.dumps(FIRST))
    (tmp_path / "generation.json").write_text(heard)
    monkeypatch.setattr(host, "_PEER_GENERATION_FILE", str(tmp_path / "generation.json"))

    known = known_generations([{"site": host.read_config(str(tmp_path / "config.json")).site}, {}])

    assert agent_config(MODEL, "vr1", VNICS, PRIVATE_IPS, OCI, known=known)["generation"]["number"] == number


CASES = {
    "no change": (FIRST, FIRST, []),
    "a missed change": (FIRST, run(CHECKED, FIRST), ["a"]),
    "a change that was reverted": (FIRST, run(MODEL, run(CHECKED, FIRST)), []),
    "separate changes": (run(CHECKED, FIRST), run(FEWER_VIPS, FIRST), ["a", "b"]),
    "an upgrade": (released(FIRST), FIRST, []),
    "an upgrade with other VIPs": (released(FIRST), run(FEWER_VIPS), ["a"]),
    "a snapshot from before the upgrade": (released(FIRST), run(CHECKED, FIRST), ["a"]),
}


@pytest.mark.parametrize(("a", "b", "outdated"), CASES.values(), ids=CASES)
def test_the_nodes_and_the_controller_agree_on_which_node_has_missed_a_config_change(a, b, outdated):
    own = {"a": generation_of(parse(a, "a")), "b": generation_of(parse(b, "b"))}

    assert [node for node in own if any(map(own[node].has_missed, own.values()))] == outdated
    assert list(outdated_nodes({"a": a, "b": b})) == outdated


def test_changing_a_resource_agents_timeouts_keeps_the_config_generation_number():
    disk = {"name": "data", "group": "main", "unit": None, "agent": "ocf:heartbeat:Dummy", "essential": True}
    before = run({**MODEL, "services": [disk]})

    after = run({**MODEL, "services": [{**disk, "timeouts": {"stop": 600}}]}, before)

    assert after == before
