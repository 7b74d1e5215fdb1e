# SPDX-License-Identifier: GPL-3.0-or-later
"""Which roles a run executes, and when it takes the short path that changes only VIPs."""

from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import PLANNERS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.plan import only_vips_differ, plan_run, roles_with_work
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.survey import find_work

from tests.unit.plugins.action.acting import action, said
from tests.unit.plugins.models import installed
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

VIP = {
    "name": "shop",
    "address": "192.0.2.50",
    "prefix": 24,
    "bindings": {name: {"vnic_id": name} for name in ("n1", "n2")},
}
MODEL = {"cluster": "web", "engine": "pacemaker", "nodes": ["n1", "n2"], "groups": [{"name": "a", "vips": [VIP]}]}
SWITCHING = ["vip_agent", "pacemaker"]
ALL = ["node", "firewall", *SWITCHING]


def surveyed(work=(), outdated=(), claimed_revision="r1", **more):
    status = node(**more)
    status["groups"]["a"]["claimed_revision"] = claimed_revision
    status["groups"]["a"]["vips"][0] |= {"wanted": True, "interface": "ens3", "cloud_vnic_id": "n1"}
    return {"work": {role: ["why"] for role in work}, "outdated": outdated, "answer": {} if work else said(status)}


@pytest.mark.parametrize(
    ("holder", "standby", "roles"),
    [
        ({}, {}, []),
        ({"outdated": ["node"]}, {}, []),
        ({}, {"work": ["pacemaker"]}, SWITCHING),
        ({"work": ["firewall"]}, {}, ["firewall", *SWITCHING]),
        ({"outdated": ["node"]}, {"work": ["vip_agent"]}, ["node", *SWITCHING]),
        ({}, {"defects": [{"text": "why", "remedy": "run site.yml"}]}, ALL),
        ({}, {"warnings": ["why"]}, ALL),
        ({"claimed_revision": "r0"}, {}, ALL),
    ],
)
def test_a_run_skips_all_roles_only_if_no_node_has_drifted_and_the_cluster_is_healthy(holder, standby, roles):
    assert roles_with_work(MODEL, {"n1": surveyed(holds=True, **holder), "n2": surveyed(**standby)}) == roles


@pytest.mark.parametrize(("present", "planned"), [(["n1", "n2"], []), (["n1"], ["n1"]), (["n2"], [])])
def test_a_cluster_gets_no_roles_if_a_node_has_failed_unless_that_node_is_listed_as_absent(
    monkeypatch, present, planned
):
    monkeypatch.setattr(f"{plan_run.__module__}.changes", lambda *_: [])
    monkeypatch.setattr(f"{plan_run.__module__}.reboot_warnings", lambda *_: [])
    monkeypatch.setattr(f"{plan_run.__module__}.loses_zones", lambda *_: False)
    survey = {**surveyed(work=ALL), "needs_full_path": True, "changes": []}
    task = action(monkeypatch, None)
    task.variables["ansible_play_hosts"] = ["n1", "m1", "m2"]
    task.variables["hostvars"] = {
        name: {"cloudvip_model": {**MODEL, "nodes": nodes}, "cloudvip_present_nodes": wanted, "__run_survey": survey}
        for nodes, wanted in ((["n1", "n2"], present), (["m1", "m2"], ["m1", "m2"]))
        for name in nodes
    }

    assert list(plan_run(task)["roles"]) == [*planned, "m1", "m2"]


CONFIG = "write /etc/cloudvip/config.json"
RUNNING = {**MODEL, "groups": [], "router": False, "checks": [], "fencing": "oci"}
RUNNING["addresses"] = {"n1": "192.0.2.1", "n2": "192.0.2.2"}


def survey(drift=None, other=None, old_lists=False):
    """Return a node's survey. `drift` maps a role to its file differences, and `other` to its other pending work."""
    compared = []
    for name in ALL:
        role = PLANNERS[name](SimpleNamespace(load_role=lambda _role: None))
        role.other_work = lambda name=name: (other or {}).get(name, [])
        reasons = (drift or {}).get(name, [])
        compared.append((role, {"reasons": reasons, "found": bool(reasons) or old_lists}))
    return find_work(compared)


NEW_VIP = {"drift": {"vip_agent": [CONFIG]}, "other": {"pacemaker": ["update the CIB"]}}


@pytest.mark.parametrize(
    ("second_node", "settings", "is_short"),
    [
        (NEW_VIP, {}, True),
        ({}, {}, True),
        ({**NEW_VIP, "old_lists": True}, {}, True),
        (NEW_VIP, {"fencing": "none"}, False),
        ({"drift": {"vip_agent": [CONFIG, "write /usr/sbin/cloudvip"]}}, {}, False),
        ({"drift": {"vip_agent": [CONFIG, "check what an interrupted run has left"]}}, {}, False),
        ({"drift": {"vip_agent": [CONFIG], "node": ["apply the kernel settings"]}}, {}, False),
        ({**NEW_VIP, "other": {"vip_agent": ["give back the interfaces that no VIP needs"]}}, {}, False),
        ({**NEW_VIP, "other": {"firewall": ["update the firewall's rules"]}}, {}, False),
        ({**NEW_VIP, "other": {"pacemaker": ["lock the password of pcs"]}}, {}, False),
    ],
)
def test_a_run_takes_the_vips_only_shortcut_only_if_nothing_else_differs_on_any_node(second_node, settings, is_short):
    facts = {name: installed(RUNNING, name) for name in RUNNING["nodes"]}
    surveys = {"n1": survey(**NEW_VIP), "n2": survey(**second_node)}

    assert only_vips_differ(RUNNING | settings, surveys, facts) is is_short


def test_an_unhealthy_cluster_without_config_drift_gets_a_full_run_and_not_the_vips_only_shortcut():
    facts = {name: installed(RUNNING, name) for name in RUNNING["nodes"]}

    assert not only_vips_differ(RUNNING, {"n1": survey(), "n2": survey()}, facts)


def test_the_survey_finds_a_roles_other_work_also_if_its_files_differ():
    found = survey({"pacemaker": ["write /etc/corosync/corosync.conf"]}, {"pacemaker": ["update the CIB"]})

    assert found["work"] == {"pacemaker": ["write /etc/corosync/corosync.conf", "update the CIB"]}
