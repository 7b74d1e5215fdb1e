# SPDX-License-Identifier: GPL-3.0-or-later
"""Computing the desired Pacemaker CIB from the current one, and reading the cluster's status."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker import cib

DATA = Path(__file__).parents[2] / "cluster"
FRESH = (DATA / "fresh.xml").read_text()
CONVERGED = (DATA / "converged.xml").read_text()
STATUS = (DATA / "status.xml").read_text()

MAIN = {
    "id": "cloudvip-main",
    "state": "present",
    "agent": "ocf:cloudvip:vips",
    "params": {"group": "main", "revision": "084410478403"},
    "meta": {"migration-threshold": 1},
    "operations": [
        {"name": "start", "interval": "0s", "attributes": {"timeout": "60s"}, "params": {}},
        {"name": "monitor", "interval": "60s", "attributes": {"timeout": "30s"}, "params": {"OCF_CHECK_LEVEL": 10}},
    ],
}
PREFERS = {
    "id": "cloudvip-main-prefers",
    "state": "present",
    "resource": "cloudvip-main",
    "node": "vr1",
    "score": "50",
}


def request(**params: Any) -> cib.CibRequest:
    return cib.CibRequest.from_params(
        {"properties": {}, "resource_defaults": {}, "resources": [], "locations": [], "purge_agent": None, **params}
    )


def applied(xml: str, **params: Any) -> ET.Element:
    return cib.apply(cib.parse(xml), request(**params))


def absent(resource_id: str) -> dict[str, Any]:
    return {**MAIN, "id": resource_id, "state": "absent", "agent": None}


@pytest.mark.parametrize("xml", [FRESH, CONVERGED, cib.EMPTY])
def test_applying_the_same_request_twice_changes_nothing(xml: str) -> None:
    wanted = request(
        properties={"stonith-enabled": False},
        resource_defaults={"resource-stickiness": 100},
        resources=[MAIN],
        locations=[PREFERS],
    )

    once = cib.apply(cib.parse(xml), wanted)

    assert cib.serialise(once) != cib.serialise(cib.parse(xml))
    assert cib.serialise(cib.apply(once, wanted)) == cib.serialise(once)


def test_a_converged_cluster_is_left_alone() -> None:
    wanted = {"properties": {"stonith-enabled": False}, "resources": [MAIN], "locations": [PREFERS]}

    assert cib.serialise(applied(CONVERGED, **wanted)) == cib.serialise(cib.parse(CONVERGED))


def test_a_new_resource_has_the_same_xml_that_pcs_creates() -> None:
    (primitive,) = applied(FRESH, resources=[MAIN], locations=[PREFERS]).iterfind(".//primitive")
    known = cib.parse(CONVERGED).find(".//primitive[@id='cloudvip-main']")
    assert known is not None
    meta = known.find("meta_attributes")
    assert meta is not None
    meta.remove(meta[1])
    for element in known.iter():
        element.text = element.tail = None

    assert ET.tostring(primitive) == ET.tostring(known)


def test_setting_cluster_properties_keeps_the_other_existing_properties() -> None:
    root = applied(FRESH, properties={"stonith-enabled": False, "cluster-name": "renamed"})

    pairs = {pair.get("name"): pair for pair in root.iterfind("configuration/crm_config/cluster_property_set/nvpair")}
    assert pairs["stonith-enabled"].attrib == {
        "id": "cib-bootstrap-options-stonith-enabled",
        "name": "stonith-enabled",
        "value": "false",
    }
    assert pairs["cluster-name"].get("value") == "renamed"
    assert pairs["dc-version"].get("value") == "2.1.5-a3f44794f94"


def test_properties_are_not_written_into_a_property_set_that_has_a_rule() -> None:
    ruled = FRESH.replace(
        "<crm_config>", '<crm_config><cluster_property_set id="at-night"><rule id="r"/></cluster_property_set>'
    )

    root = applied(ruled, properties={"x": "1"})

    assert root.find("configuration/crm_config/cluster_property_set[@id='at-night']/nvpair") is None
    assert (
        root.find("configuration/crm_config/cluster_property_set[@id='cib-bootstrap-options']/nvpair[@name='x']")
        is not None
    )


def test_a_resource_parameter_that_is_no_longer_requested_is_removed() -> None:
    root = applied(CONVERGED, resources=[{**MAIN, "params": {"group": "main"}}])

    names = [pair.get("name") for pair in root.iterfind(".//*[@id='cloudvip-main-instance_attributes']/nvpair")]
    assert names == ["group"]


def test_meta_attributes_that_an_operator_has_set_are_kept() -> None:
    root = applied(CONVERGED, resources=[{**MAIN, "meta": {"migration-threshold": 3}}])

    meta = root.iterfind(".//*[@id='cloudvip-main-meta_attributes']/nvpair")
    assert {pair.get("name"): pair.get("value") for pair in meta} == {
        "migration-threshold": "3",
        "target-role": "Stopped",
    }


def test_a_resource_ends_up_with_exactly_the_requested_operations() -> None:
    operations = [
        {"name": "monitor", "interval": "5s", "attributes": {"timeout": "20s"}, "params": {}},
        {"name": "monitor", "interval": "60s", "attributes": {"timeout": "31s"}, "params": {}},
    ]

    ops = list(applied(CONVERGED, resources=[{**MAIN, "operations": operations}]).iterfind(".//op"))

    assert [(op.get("id"), op.get("timeout")) for op in ops] == [
        ("cloudvip-main-monitor-interval-60s", "31s"),
        ("cloudvip-main-monitor-interval-5s", "20s"),
    ]
    assert ops[0].find("instance_attributes") is None


def test_an_operation_attribute_that_is_not_requested_is_removed() -> None:
    odd = CONVERGED.replace('name="start" interval="0s"', 'name="start" interval="0s" on-fail="block"')

    op = applied(odd, resources=[MAIN]).find(".//op[@name='start']")

    assert op is not None
    assert "on-fail" not in op.attrib


def test_a_resource_that_an_operator_put_into_a_group_is_found_there() -> None:
    moved = CONVERGED.replace(
        'id="theirs" class="ocf" provider="heartbeat" type="Dummy"',
        'id="x" class="ocf" provider="cloudvip" type="vips"',
    )

    root = applied(moved, resources=[{**MAIN, "id": "x"}])

    assert len(root.findall(".//primitive[@id='x']")) == 1
    assert root.find(".//group/primitive[@id='x']/operations/op") is not None


def test_removing_a_resource_also_removes_its_constraints() -> None:
    root = applied(CONVERGED, resources=[absent("cloudvip-main")])

    assert [primitive.get("id") for primitive in root.iterfind(".//primitive")] == ["theirs"]
    assert [constraint.get("id") for constraint in root.iterfind(".//constraints/*")] == ["other"]


VIPS = "ocf:cloudvip:vips"
RENAMED = {**MAIN, "id": "cloudvip-web", "params": {"group": "web"}}


def test_the_cib_summary_for_the_diff_includes_the_resources_that_will_be_purged() -> None:
    text = cib.describe(cib.parse(CONVERGED), request(resources=[RENAMED], purge_agent=VIPS))

    assert text.splitlines()[0] == "resource cloudvip-main ocf:cloudvip:vips"
    assert text.splitlines()[-1] == "rsc_colocation id=together rsc=theirs score=INFINITY with-rsc=cloudvip-main"


def test_removing_a_missing_resource_or_constraint_changes_nothing() -> None:
    gone = {**PREFERS, "state": "absent", "id": "never"}

    root = applied(CONVERGED, resources=[absent("never")], locations=[gone])

    assert cib.serialise(root) == cib.serialise(cib.parse(CONVERGED))


def test_a_resource_id_that_exists_with_another_agent_is_refused() -> None:
    with pytest.raises(cib.CibError, match=r"resource 'theirs' exists with .*Dummy.*: expected .*vips"):
        applied(CONVERGED, resources=[{**MAIN, "id": "theirs"}])


@pytest.mark.parametrize("agent", ["ocf:vips", "ocf::vips", "vips"])
def test_an_agent_name_without_class_provider_and_type_is_refused(agent: str) -> None:
    with pytest.raises(cib.CibError, match=f"agent of resource 'cloudvip-main' = '{agent}'"):
        request(resources=[{**MAIN, "agent": agent}])
    with pytest.raises(cib.CibError, match=f"purge_agent = '{agent}': expected class:provider:type"):
        request(purge_agent=agent)


@pytest.mark.parametrize(
    ("xml", "problem"),
    [
        ("no", "is not XML"),
        ("<a/>", "starts with <a>"),
        ("<cib/>", "expected"),
        pytest.param(FRESH.replace("vrouters", "\udcff"), "is not XML", id="not UTF-8"),
    ],
)
def test_text_that_is_not_a_cib_is_refused(xml: str, problem: str) -> None:
    with pytest.raises(cib.CibError, match=problem):
        cib.parse(xml)


def test_the_cib_summary_for_the_diff_has_only_the_requested_properties_resources_and_their_constraints() -> None:
    wanted = request(properties={"stonith-enabled": False}, resources=[MAIN], locations=[PREFERS])

    text = cib.describe(cib.parse(CONVERGED), wanted)

    assert text.splitlines() == [
        "property stonith-enabled=false",
        "resource cloudvip-main ocf:cloudvip:vips",
        "  param group=main",
        "  param revision=084410478403",
        "  meta migration-threshold=1",
        "  meta target-role=Stopped",
        "  op start interval=0s timeout=60s",
        "  op monitor OCF_CHECK_LEVEL=10 interval=60s timeout=30s",
        "rsc_location id=cloudvip-main-prefers node=vr1 rsc=cloudvip-main score=50",
        "rsc_colocation id=together rsc=theirs score=INFINITY with-rsc=cloudvip-main",
    ]


@pytest.mark.parametrize(
    ("old", "new", "problem"),
    [
        ('present="true"', 'present="false"', "the cluster has not elected a coordinator"),
        ('with_quorum="true"', 'with_quorum="false"', "the cluster has no quorum"),
        ('name="vr1" id="1" online="true"', 'name="vr1" id="1" online="false"', "node 'vr1' is not online"),
        ('pending="false" unclean="false" is_dc="true"', 'pending="true" unclean="false" is_dc="true"', "node 'vr2'"),
        ('unclean="false" is_dc="false"', 'unclean="true" is_dc="false"', "node 'vr1'"),
        ('<node name="vr2" id="2" online', '<node name="vr9" id="2" online', "node 'vr2'"),
    ],
)
def test_a_missing_coordinator_quorum_or_node_is_reported_as_a_membership_problem(
    old: str, new: str, problem: str
) -> None:
    assert old in STATUS

    (found,) = cib.membership_problems(STATUS.replace(old, new), ["vr1", "vr2"])

    assert problem in found


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ('role="Started"', 'role="Stopped"'),
        ('failed="false"', 'failed="true"'),
        ('blocked="false"', 'blocked="true"'),
        ('nodes_running_on="1"', 'nodes_running_on="2"'),
    ],
)
def test_a_resource_that_is_not_started_on_exactly_one_node_is_reported(old: str, new: str) -> None:
    (found,) = cib.resource_problems(STATUS.replace(old, new), request(resources=[MAIN]))

    assert found.startswith("resource 'cloudvip-main' is not started on exactly one node")
    assert new.replace('"', "") in found


def test_the_problems_of_a_stopped_resource_include_its_failed_operations() -> None:
    failure = '<failure op_key="cloudvip-main_start_0" node="vr1" exitstatus="error" exitreason="no token"/>'
    told = f"<failures>{failure}</failures><status code"
    status = STATUS.replace('role="Started"', 'role="Stopped"').replace("<status code", told)

    assert cib.resource_problems(status, request(resources=[MAIN]))[1] == (
        "failed operation cloudvip-main_start_0 on node 'vr1': no token"
    )


def test_a_missing_resource_and_a_removed_one_that_is_still_active_are_reported() -> None:
    assert cib.resource_problems(STATUS, request(resources=[{**MAIN, "id": "new"}])) == [
        "resource 'new' is not known to the cluster"
    ]
    assert cib.resource_problems(STATUS, request(resources=[absent("cloudvip-main")])) == [
        "resource 'cloudvip-main' has been removed, but is still active"
    ]
    assert cib.resource_problems(STATUS, request(resources=[absent("never")])) == []
    assert cib.resource_problems(STATUS, request(purge_agent=VIPS)) == [
        "resource 'cloudvip-main' has been removed, but is still active"
    ]
    assert cib.resource_problems(STATUS.replace('active="true"', 'active="false"'), request(purge_agent=VIPS)) == []


def test_maintenance_mode_gives_one_warning_and_none_for_each_unmanaged_resource() -> None:
    options = '<cluster_options stonith-enabled="false" maintenance-mode="{}"/></summary>'
    on, off = (STATUS.replace("</summary>", options.format(mode)) for mode in ("true", "false"))

    (told,) = cib.maintenance_warnings(on.replace('managed="true"', 'managed="false"'), request(resources=[MAIN]))

    assert told.startswith("the cluster is in maintenance mode")
    assert "crm_attribute --name maintenance-mode --delete" in told
    assert cib.maintenance_warnings(off, request(resources=[MAIN])) == []


def test_a_status_that_is_not_xml_is_refused() -> None:
    with pytest.raises(cib.CibError, match="status is not XML"):
        cib.membership_problems("Connection failed", [])


@pytest.mark.parametrize(("value", "found"), [("true", ["n1"]), ("on", ["n1"]), ("YES", ["n1"]), ("off", [])])
def test_the_maintenance_attribute_accepts_pacemakers_boolean_spellings(value: str, found: list[str]) -> None:
    attributes = f'<instance_attributes><nvpair name="maintenance" value="{value}"/></instance_attributes>'
    state = f'<node_state uname="n1"><transient_attributes>{attributes}</transient_attributes></node_state>'

    assert cib.in_maintenance(cib.parse(cib.EMPTY.replace("<status/>", f"<status>{state}</status>")), ["n1"]) == found


def properties_after(existing: dict[str, str], wanted: dict[str, object]) -> dict[str | None, str | None]:
    """Return the cluster's properties after the request, without dc-version."""
    before = cib.serialise(applied(cib.EMPTY, properties=existing))
    pairs = applied(before, properties=wanted).iterfind("configuration/crm_config/*/nvpair")
    return {pair.get("name"): pair.get("value") for pair in pairs if pair.get("name") != "dc-version"}


@pytest.mark.parametrize(
    ("existing", "names"),
    [
        ({"dc-version": "2.1.5-a3f44794f94"}, ["stonith-enabled"]),
        ({"dc-version": "3.0.1-1.el10-6a90427"}, ["stonith-enabled"]),
        ({"dc-version": "3.0.2-1.el10-c75e258"}, ["stonith-enabled", "fencing-enabled"]),
        ({"dc-version": "3.0.10"}, ["stonith-enabled", "fencing-enabled"]),
        ({"fencing-enabled": "false"}, ["stonith-enabled", "fencing-enabled"]),
    ],
)
def test_fencing_is_enabled_under_both_property_names_where_pacemaker_knows_the_new_one(
    existing: dict[str, str], names: list[str]
) -> None:
    assert properties_after(existing, {"stonith-enabled": True}) == dict.fromkeys(names, "true")


def test_a_property_that_is_requested_by_its_new_name_keeps_that_value() -> None:
    wanted: dict[str, object] = {"stonith-max-attempts": "100", "fencing-max-attempts": "5"}

    assert properties_after({"dc-version": "3.0.2"}, wanted) == wanted


@pytest.mark.parametrize(
    ("provider", "code", "found"), [("cloudvip", 5, [("n1", "vips")]), ("cloudvip", 7, []), ("heartbeat", 5, [])]
)
def test_a_node_whose_probe_found_our_resource_agent_not_installed_is_probed_again(provider, code, found):
    probe = f'<lrm_rsc_op operation="monitor" interval="0" rc-code="{code}"/>'
    history = f'<lrm_resource id="vips" provider="{provider}">{probe}</lrm_resource>'
    root = ET.fromstring(f'<cib><status><node_state uname="n1" crmd="online">{history}</node_state></status></cib>')

    assert cib.failed_probes(root) == found


@pytest.mark.parametrize(("code", "is_removed"), [("0", True), ("1", False)])
def test_a_probe_that_found_the_vip_resource_already_running_is_cleared_from_the_failure_history(
    code: str, is_removed: bool
) -> None:
    entries = "".join(
        f'<lrm_rsc_op id="cloudvip-main_{name}_0" operation="monitor" interval="0" rc-code="{code}"/>'
        for name in ("last", "last_failure")
    )
    resource = f'<lrm_resource provider="cloudvip" type="vips">{entries}</lrm_resource>'
    root = cib.parse(f"<cib><configuration/><status><node_state>{resource}</node_state></status></cib>")

    assert cib.remove_adoption_entries(root) is is_removed
    assert len(root.findall(".//lrm_rsc_op")) == 2 - is_removed
