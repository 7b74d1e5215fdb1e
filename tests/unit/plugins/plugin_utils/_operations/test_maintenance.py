# SPDX-License-Identifier: GPL-3.0-or-later
"""Maintenance on the controller: the playbook's input, an interrupted update, and the nodes that a run leaves out."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._maintenance import MAINTENANCE_FILE
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker import out_of_service
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations import maintenance, update
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import role
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.drift import Files


def request(**given):
    variables = {f"maintenance_{name}": value for name, value in {"node": "a", "state": "on", **given}.items()}
    return maintenance.request(variables, ["a", "b"], check_mode=False)


@pytest.mark.parametrize(("state", "word"), [("on", "on"), (True, "on"), ("off", "off"), (False, "off")])
def test_maintenance_state_accepts_the_booleans_that_yaml_makes_of_on_and_off(state, word):
    assert request(state=state)["command"][1:] == ["maintenance", word]


@pytest.mark.parametrize(
    ("name", "value"), [("node", None), ("node", "c"), ("state", None), ("state", "of"), ("reason", "two\nlines")]
)
def test_an_invalid_maintenance_variable_is_refused_with_its_name(name, value):
    with pytest.raises(RefusalError, match=f"- maintenance_{name}.*expected"):
        request(**{name: value})


def answer(reason=None, *, holds=False, kinds=(), **more):
    kinds = [*kinds, *(["maintenance"] if reason else [])]
    status = {
        "engine": "pacemaker",
        "groups": {"main": {"claimed": holds, "vips": []}},
        "maintenance": reason and {"reason": reason, "since": 1},
        "reasons": [{"kind": kind, "text": kind, "remedy": "", "temporary": False} for kind in kinds],
    }
    return {"rc": 0, "stdout": json.dumps({**status, **more})}


def test_the_standby_of_a_pair_may_enter_maintenance_but_the_last_serving_node_may_not():
    maintenance.check(ClusterStatuses.of({"a": answer(holds=True), "b": answer()}), "b", is_on=True)

    with pytest.raises(RefusalError, match="No other node than a"):
        maintenance.check(ClusterStatuses.of({"a": answer(holds=True), "b": answer("disk")}), "a", is_on=True)


def test_an_interrupted_rolling_update_resumes_with_the_node_that_it_left_outside_the_cluster():
    tight = {"quorum_problem": "no spare vote"}
    answers = {"a": answer(**tight), "b": answer(holds=True, **tight), "c": answer("update.yml", kinds=["no member"])}

    planned = update.plan("web", "c", answers)

    assert (planned["order"], planned["resumes"]) == (["c", "a", "b"], True)
    for other in (answer("update.yml"), answer("new disk", kinds=["no member"])):
        with pytest.raises(RefusalError, match="cannot spare a node"):
            update.plan("web", "c", {**answers, "c": other})


UNIT, CONSUMER = "keepalived.service", "cloudvip-vrrp.service"


@pytest.mark.parametrize(
    ("change", "is_left"),
    [
        ({}, True),
        ({"file_states": {UNIT: "enabled", CONSUMER: "static"}}, False),
        ({"file_states": {UNIT: "enabled", CONSUMER: "static"}, "checksums": {MAINTENANCE_FILE: {}}}, True),
        ({"converged": {"keepalived": {}}}, False),
        ({"file_states": {UNIT: "disabled", CONSUMER: ""}}, False),
        (
            {
                "converged": {
                    "keepalived": {"version": "1", "writing": ["/etc/systemd/system/multi-user.target.wants/" + UNIT]}
                }
            },
            False,
        ),
    ],
    ids=["disabled", "only stopped", "maintenance", "first run", "from another engine", "disabled by a run"],
)
def test_a_run_leaves_keepalived_stopped_only_if_a_user_has_disabled_it_or_started_maintenance(change, is_left):
    wanted = role.Declaration("keepalived", "1", Files([], []), units=[CONSUMER, UNIT], switch=UNIT)
    found = {
        "states": {UNIT: "inactive", CONSUMER: "active"},
        "file_states": {UNIT: "disabled", CONSUMER: "static"},
        "checksums": {MAINTENANCE_FILE: None},
        "converged": {"keepalived": {"version": "1"}},
        "has_apt": False,
        "lists_age": None,
    }

    (drift,) = role.compare(
        SimpleNamespace(module_or_refuse=lambda *_: {**found, **change}, variable=lambda _: None), [wanted]
    )

    assert (drift["is_out_of_service"], not drift["others"]) == (is_left, is_left)


def look(state="active", *, enabled=True, agents=("ocf:cloudvip:vips",), **more):
    services = {"pacemaker": {"state": state, "enabled": enabled}, "cloudvip-vrrp": {"installed": False}}
    running = "".join(
        f"nodelist.node.{n}.name (str) = {name}\nnodelist.node.{n}.nodeid (u32) = {n + 1}\n"
        f"nodelist.node.{n}.ring0_addr (str) = 10.0.0.{n}\n"
        for n, name in enumerate("ab")
    )
    return {"services": services, "resources": [{"agent": agent} for agent in agents], "running": running, **more}


@pytest.mark.parametrize(
    ("members", "expected"),
    [
        ({"a": look(), "b": look("inactive", enabled=False)}, ["b"]),
        ({"a": look(), "b": look("inactive", maintenance=True)}, ["b"]),
        ({"a": look(), "b": look("inactive")}, []),
        ({"a": look(), "b": look("inactive", enabled=False, agents=())}, []),
        ({"a": look("inactive", enabled=False), "b": look("inactive", enabled=False)}, []),
        ({"a": look(), "b": look("inactive", enabled=False, was_stopped=True)}, []),
    ],
    ids=["disabled", "maintenance", "only stopped", "new node", "interrupted change of the engine", "interrupted stop"],
)
def test_a_run_leaves_pacemaker_stopped_only_if_a_user_has_disabled_it_or_started_maintenance(members, expected):
    assert out_of_service.out_of_service(members) == expected


def test_adding_a_node_or_a_quorum_device_is_refused_while_a_member_is_out_of_service():
    members = {"a": look(), "b": look("inactive", maintenance=True)}

    assert list(out_of_service.problems(members, ["b"], {"nodes": ["a", "b"]})) == []
    for model in ({"nodes": ["a", "b", "c"]}, {"nodes": ["a", "b"], "quorum_device": "witness"}):
        assert "cloudvip maintenance off" in next(out_of_service.problems(members, ["b"], model))
