# SPDX-License-Identifier: GPL-3.0-or-later
"""What Pacemaker's real tools make of our CIB when nodes are lost."""

import hashlib
from xml.etree.ElementTree import SubElement, fromstring, tostring

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker import cib as _cib
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker.cib_simulation import holders
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker.unfenced import unfenced
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.resources import (
    no_quorum_policy,
    pacemaker_resources,
)

from tests.integration.agent.engines.simulated_pacemaker import IS_AVAILABLE, run_tool

pytestmark = pytest.mark.skipif(not IS_AVAILABLE, reason="needs crm_simulate, which make test-tools unpacks")
NODES, VIPS, DATA = ("n1", "n2", "n3"), "cloudvip-main", "cloudvip.service.data"
DISK = {"name": "data", "unit": None, "agent": "ocf:heartbeat:Dummy", "options": {}, "group": "main", "essential": True}
STATES = {
    "member": {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"},
    "lost": {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "member"},
    "fenced": {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "down"},
}
STARTED = {"operation": "start", "call-id": "1", "rc-code": "0", "op-status": "0", "interval": "0"}
# The digest of the resource's parameters. With another one, the scheduler would restart the resource.
STARTED["op-digest"] = hashlib.md5(b' <parameters group="main" revision="r1"/>\n', usedforsecurity=False).hexdigest()


def cib_of(states, running, services=(), preferred=None, last_choice=""):
    """Return the CIB of three nodes in these states. All resources are started on the nodes in `running`."""
    model = {"groups": [{"name": "main", "preferred_node": preferred}], "nodes": NODES, "exclusive": True}
    model |= {"services": services, "fencing": "oci"} if services else {}
    options = pacemaker_resources(model, {"main": "r1"}) | {"resource_defaults": {}}
    options["locations"] = [each for each in options["locations"] if each["state"] == "present"]
    options["properties"] |= {"stonith-enabled": bool(services), "no-quorum-policy": no_quorum_policy(model, False)}
    nodes = "".join(f'<node id="{node}" uname="{node}"/>' for node in NODES)
    empty = f"""<cib validate-with="pacemaker-3.0" crm_feature_set="3.1.0" epoch="1" num_updates="0" admin_epoch="0"
      have-quorum="{int(states.count("member") > 1)}"><configuration><crm_config/><nodes>{nodes}</nodes><resources/>
      <constraints/></configuration><status/></cib>"""
    cib = _cib.apply(fromstring(empty), _cib.CibRequest.from_params(options))
    resources = [each for each in cib.iterfind(".//primitive") if each.get("class") != "stonith"]
    for node, name in zip(NODES, states, strict=True):
        state = SubElement(cib.find("status"), "node_state", id=node, uname=node, **STATES[name])
        pairs = SubElement(SubElement(state, "transient_attributes", id=node), "instance_attributes", id=f"at-{node}")
        if node == last_choice:
            SubElement(pairs, "nvpair", id="last", name="cloudvip-unhealthy-main", value="1")
        history = SubElement(SubElement(state, "lrm", id=node), "lrm_resources")
        for each in resources if node in running else ():
            SubElement(SubElement(history, "lrm_resource", each.attrib), "lrm_rsc_op", STARTED, id=each.get("id"))
    return tostring(cib)


@pytest.mark.parametrize(
    ("states", "running", "found"),
    [
        pytest.param(("member", "member", "lost"), ["n3"], {"n3": [DATA]}, id="the holder hangs"),
        pytest.param(("member", "lost", "lost"), [], {"n2": [DATA], "n3": [DATA]}, id="nobody knows the holder"),
        pytest.param(("member", "member", "lost"), ["n1"], {}, id="a standby hangs"),
        pytest.param(("member", "member", "fenced"), [], {}, id="the holder is off"),
    ],
)
def test_a_lost_node_may_run_the_disk_unless_it_is_off_or_another_node_runs_it(states, running, found):
    status = run_tool(["crm_mon", "--one-shot", "--output-as=xml"], cib_of(states, running, [DISK]))

    assert unfenced(status.decode()) == found


@pytest.mark.parametrize("may_run_twice", [False, True])
def test_a_unit_starts_only_after_the_lost_holder_is_fenced_unless_it_may_run_twice(tmp_path, may_run_twice):
    unit = {**DISK, "unit": "db", "agent": None, "may_run_twice": may_run_twice}
    cib = cib_of(("member", "member", "lost"), ["n3"], [unit])

    run_tool(["crm_simulate", "--live-check", f"--save-graph={tmp_path}/graph"], cib)

    assert ("stonith" in awaited(tmp_path / "graph", f"{DATA}_start_0")) != may_run_twice


def awaited(graph, key):
    """Return the operations of a transition graph that an action waits for, directly or not."""
    steps = {each.find("action_set/*").get("id"): each for each in fromstring(graph.read_text())}
    (first,) = (name for name, step in steps.items() if step.find("action_set/*").get("operation_key") == key)
    found = [first]
    for name in found:
        found += {each.get("id") for each in steps[name].iterfind("inputs/trigger/*")} - {*found}
    return {steps[name].find("action_set/*").get("operation") for name in found}


def holder(cib):
    return holders(run_tool(["crm_simulate", "--live-check", "--simulate"], cib).decode(), [VIPS]).get(VIPS)


@pytest.mark.parametrize(("running", "expected"), [(["n1"], "n1"), ([], None)])
def test_a_node_without_quorum_keeps_its_vips_and_starts_none(running, expected):
    assert holder(cib_of(("member", "lost", "lost"), running, last_choice="n1")) == expected


def test_a_holder_that_had_no_quorum_keeps_its_vips_when_the_preferred_node_returns():
    assert holder(cib_of(["member"] * 3, ["n1"], preferred="n2", last_choice="n1")) == "n1"


@pytest.mark.parametrize("is_preferred", [False, True])
@pytest.mark.parametrize("cut_off", NODES)
def test_after_a_split_the_vips_start_where_the_majority_has_had_them(cut_off, is_preferred):
    preferred = cut_off if is_preferred else None
    majority = holder(cib_of(["lost" if node == cut_off else "member" for node in NODES], [], preferred=preferred))

    assert holder(cib_of(["member"] * 3, [cut_off, majority], preferred=preferred, last_choice=cut_off)) == majority
