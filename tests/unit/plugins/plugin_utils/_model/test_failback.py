# SPDX-License-Identifier: GPL-3.0-or-later
"""The setting `cloudvip_failback_delay`."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.role_inputs import role_input_problems

from tests.unit.plugins.plugin_utils._model.test_routing import model, reviewed, vnics

PREFERS = {"preferred_node": "n1"}


def config(**settings):
    ports = [{**port, "owned": False, "addressed": True, "table": None} for port in vnics(0)]
    return agent_config(model(PREFERS, **settings), "n0", ports)


@pytest.mark.parametrize("off", [{}, {"failback_delay": 0}, {"failback_delay": None}, {"failback_delay": ""}])
def test_without_a_failback_delay_the_nodes_configuration_has_no_failback_keys(off):
    assert not any(word in str(config(**off)) for word in ("failback", "preferred"))


def test_setting_a_failback_delay_updates_config_json_but_not_the_config_generation_number():
    found = config(failback_delay="300")

    assert (found["site"]["failback_delay"], found["preferred_nodes"]) == (300, {"main": "n1"})
    assert found["generation"] == config()["generation"]


@pytest.mark.parametrize(
    ("vip", "settings", "expected"),
    [
        *((PREFERS, {"failback_delay": wrong}, "a number of seconds") for wrong in (True, "5m", -1, 10**9)),
        (PREFERS, {"failback_delay": 300, "engine": "external"}, "cloudvip_engine is external"),
        ({}, {"failback_delay": 300}, "no VIP has a preferred_node"),
    ],
)
def test_an_unusable_failback_delay_is_refused_with_the_variable_name(vip, settings, expected):
    (problem,) = reviewed(vip, **settings)["problems"]

    assert problem.startswith("cloudvip_failback_delay = ")
    assert expected in problem


@pytest.mark.parametrize(
    ("engine", "preempt", "delay", "is_refused"),
    [
        ("keepalived", 0, 300, True),
        ("keepalived", 300, 0, False),
        ("keepalived", None, 300, False),
        ("pacemaker", 300, 300, False),
    ],
)
def test_keepalived_may_preempt_or_fail_back_but_not_both(engine, preempt, delay, is_refused):
    variables = {"keepalived_preempt_delay": preempt, "cloudvip_failback_delay": delay}

    found = role_input_problems({}, ["a", "b"], {"a": variables, "b": variables}, [engine])

    assert ["cloudvip_failback_delay" in problem for problem in found] == [True] * is_refused
