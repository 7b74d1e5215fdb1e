# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine `existing_pacemaker` on the controller: what it prints, refuses and leaves out."""

import json
import re
import shlex
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.plan import features
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.existing_pacemaker import commands, resources
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations import drill, maintenance, move, removal, update
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.existing_pacemaker import describe_lacking_resources
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import refusals

from tests.unit.plugins.plugin_utils._engines.test_membership import judge, look
from tests.unit.plugins.plugin_utils._model.test_routing import CUSTOMER, model, reviewed, vnics
from tests.unit.plugins.plugin_utils._operations.test_update import says
from tests.unit.roles.firewall.test_policies import planned

ENGINE = "existing_pacemaker"
VIP = {"id": "address", "agent": "ocf:cloudvip:vips", "group": "main", "revision": ""}
DEVICE = {"id": "power", "agent": "stonith:fence_cloudvip"}
DATABASE = {"id": "database", "agent": "ocf:pacemaker:Stateful"}
FENCED = {"fencing": "oci", "instances": {"n0": "ocid1.a", "n1": "ocid1.b"}}


def state(*found, running=True):
    return look("n1", "n2", running=running, conf="cluster_name: web\n", resources=list(found))


def task_on(site, *found):
    hostvars = {"n0": {"ansible_facts": {"cloudvip_vnic": {"site": site}}}}
    return SimpleNamespace(node="n0", hostvars=hostvars, module_or_refuse=lambda *_: state(*found))


@pytest.mark.parametrize(
    ("vip", "settings", "named", "instead"),
    [
        ({}, {"services": [{"name": "web", "unit": "nginx"}]}, "cloudvip_services", "pcs resource create"),
        ({}, {"checks": [{"name": "web", "type": "tcp", "port": 80}]}, "cloudvip_checks", "pcs constraint"),
        ({}, {"failback_delay": 300}, "cloudvip_failback_delay", "pcs constraint location"),
        ({}, {"quorum_device": "witness"}, "cloudvip_quorum_device", "pcs quorum device add"),
        ({}, {"fencing": "devices"}, "cloudvip_fencing", "pcs stonith create"),
        ({}, {"forwarding": "all"}, "cloudvip_forwarding", "routers"),
        ({}, {"sync_connections": True}, "cloudvip_sync_connections", "routers"),
        ({"preferred_node": "n1"}, {}, "preferred_node", "pcs constraint location"),
        ({"snat": True}, {}, "snat", "routers"),
        ({"networks": [CUSTOMER]}, {}, "networks", "routers"),
    ],
)
def test_a_setting_that_needs_our_own_engine_is_refused_once_and_by_name(vip, settings, named, instead):
    (problem,) = reviewed(vip, engine=ENGINE, **settings)["problems"]

    assert re.search(f"{named}.*as cloudvip_engine is {ENGINE}: .*{instead}", problem)


def test_the_nodes_get_no_forwarding_no_health_service_and_no_move_at_shutdown():
    built = model({}, engine=ENGINE, failback_delay="0")
    ports = [{**port, "owned": False, "addressed": True, "table": None} for port in vnics(0)]

    assert model({})["router"]
    assert (built["router"], built["lingering"]) == (False, [])
    assert agent_config(built, "n0", ports)["foreign_engine"]
    assert agent_config(built, "n0", ports).keys().isdisjoint({"watches_health", "peer_traffic", "engine_objects"})
    assert features(built, {}, lambda _: None)["shutdown_units"] == []


@pytest.mark.parametrize(("engine", "ends"), [(ENGINE, False), ("pacemaker", True)])
def test_only_in_our_own_cluster_does_a_run_switch_fencing_off(engine, ends):
    assert features(model({}, engine=engine), {"site": {"fencing": "oci"}}, lambda _: None)["ends_fencing"] is ends


def test_the_firewall_leaves_the_ports_of_the_running_corosync_to_its_owner():
    plan = planned(ENGINE, {"corosync.service": "active"}, pcs=True)

    assert (plan["services"], plan["has_previous_engine"]) == ([], False)


def test_the_role_pacemaker_takes_no_cluster_for_its_own_because_the_owner_has_used_our_agent_and_id():
    theirs = state({**VIP, "id": "cloudvip-main"})

    found = judge({"n1": theirs, "n2": theirs})

    assert (found["own"], found["deciding"]) == ([], [])
    assert "set cloudvip_engine: existing_pacemaker" in found["problems"][0]
    assert judge({"n1": state({**VIP, "id": "cloudvip-main", "revision": "r1"})})["own"] == ["n1"]


def printed(plans, **settings):
    built = {**model({}, engine=ENGINE), **settings}
    task = SimpleNamespace(
        node="n0",
        in_play=list,
        variable_of=lambda node, _: {"runs": True, "node_name": "", "groups": [], "lacks_device": False} | plans[node],
    )
    return describe_lacking_resources(task, model=built)


def test_the_three_forms_describe_the_same_resources_with_pacemakers_names_of_the_nodes():
    lacks = {"groups": ["main"], "lacks_device": True}
    lines = printed({"n0": {**lacks, "node_name": "db-a"}, "n1": {**lacks, "node_name": "db-b"}}, **FENCED)["lines"]
    pcs, crm = ([shlex.split(line) for line in lines if line.startswith(f"  {name} ")] for name in ("pcs", "crm"))
    variables = yaml.safe_load("\n".join(lines[lines.index("  ha_cluster_resource_primitives:") :]))

    assert " ".join(pcs[0]) == "pcs resource create vips-main ocf:cloudvip:vips group=main meta failure-timeout=60s"
    assert pcs[1][:6] == ["pcs", "stonith", "create", "fence-cloud", "fence_cloudvip", crm[1][6]]
    assert crm[1][6] == "pcmk_host_map=db-a:ocid1.a;db-b:ocid1.b"
    for words, each in zip(crm, variables["ha_cluster_resource_primitives"], strict=True):
        pairs = [f"{pair['name']}={pair['value']}" for pair in each["instance_attrs"][0]["attrs"]]
        assert words[3 : words.index("meta")] == [each["id"], each["agent"], "params", *pairs]


def test_a_stopped_node_does_not_decide_what_is_lacking():
    assert printed({"n0": {"runs": False, "groups": ["main"]}, "n1": {}})["lines"] == []


def test_a_public_ip_waits_for_the_resource_of_its_vip():
    groups = [{"name": "main", "vips": [{"public_ip": True}]}]

    assert printed({"n0": {"groups": ["main"]}, "n1": {}}, groups=groups)["awaits_holder"]
    assert not printed({"n0": {}, "n1": {}}, groups=groups)["awaits_holder"]


def test_a_slow_cloud_gets_a_longer_start():
    lines = commands.instructions("web", [commands.vip_resource({"pace": {"claim_timeout": 100}}, "main")])

    assert sum("op start interval=0s timeout=100s" in line for line in lines) == 2


@pytest.mark.parametrize(
    ("site", "found", "refusal"),
    [
        ({"groups": {"old": []}}, {**VIP, "group": "old"}, "group 'old'.*run: pcs resource delete address[.]"),
        ({"fencing": "oci"}, DEVICE, "cloudvip_fencing = 'none'.*run: pcs stonith delete power[.]"),
    ],
)
def test_a_run_takes_nothing_away_that_a_resource_uses(site, found, refusal):
    built = model({}, engine=ENGINE)

    with pytest.raises(RefusalError, match=refusal):
        resources.check_change(built, site, state(found))
    resources.check_change(built, site, state(VIP, DATABASE))
    resources.check_change(built, {}, state(found))


@pytest.mark.parametrize("site", [{}, {"engine": ENGINE}])
def test_a_teardown_is_refused_while_a_resource_uses_our_agents(site):
    with pytest.raises(RefusalError, match=r"First run: pcs resource delete address; pcs stonith delete power[.]"):
        refusals.check_teardown_on_node(task_on(site, VIP, DEVICE, DATABASE), model={"engine": ENGINE})
    refusals.check_teardown_on_node(task_on(site, DATABASE), model={"engine": ENGINE})


@pytest.mark.parametrize("other", ["pacemaker", "keepalived", "external"])
def test_a_change_from_or_to_the_engine_is_refused_also_in_a_teardown(other):
    for installed, wanted in ((ENGINE, other), (other, ENGINE)):
        with pytest.raises(RefusalError, match=f"cloudvip_engine = '{wanted}': expected '{installed}'"):
            refusals.check_teardown_on_node(task_on({"engine": installed}), model={"engine": wanted})


def test_the_playbooks_that_control_an_engine_name_the_command_of_pcs():
    answers = {"a": says(holds=True, engine=ENGINE), "b": says(engine=ENGINE), "c": says(engine=ENGINE)}
    hostvars = {node: {"answer": answer, "cloudvip_cluster": "web"} for node, answer in answers.items()}

    with pytest.raises(RefusalError, match="pcs resource move"):
        move.plan(answers, "", "a")
    with pytest.raises(RefusalError, match="pcs node standby"):
        maintenance.check(ClusterStatuses.of(answers), "b", True)
    with pytest.raises(RefusalError, match="pcs cluster stop"):
        update.plan("web", "a", answers)
    assert "pcs resource move" in json.dumps(drill.drill_plan(list(answers), hostvars, "answer")["problems"])


@pytest.mark.parametrize(("kind", "is_refused"), [(None, True), ("standby", True), ("no member", False)])
def test_a_node_is_removed_only_after_it_has_left_the_owners_cluster(kind, is_refused):
    answers = {"a": says(holds=True, engine=ENGINE), "b": says(engine=ENGINE), "c": says(kind=kind, engine=ENGINE)}
    hostvars = {node: {"answer": answer} for node, answer in answers.items()}

    problems = removal.removal_plan(list(answers), "c", list(answers), hostvars, "answer")["problems"]

    assert ["pcs cluster node remove" in problem for problem in problems] == [True] * is_refused
