# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks' evaluation of the status and doctor output of the nodes."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.nodes import (
    doctor_awaited,
    doctor_report,
    least_serving_first,
    vip_unsettled,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import split_groups

from tests.unit.plugins.plugin_utils._agent.test_config import MODEL, NODES, VIPS, vnic


def status(node: str, holder: str | None) -> dict[str, Any]:
    """What `cloudvip status --json` prints on `node` while `holder` has the group."""
    held = node == holder
    return {
        "groups": {
            "main": {
                "claimed": held,
                "revision": "r1",
                "claimed_revision": "r1" if held else None,
                "vips": [
                    {
                        "address": address,
                        "interface": interface,
                        "wanted": True,
                        "claimed": held,
                        "pending": None,
                        "local": "here" if held else "elsewhere",
                        "cloud": "here" if held else "elsewhere",
                        "cloud_vnic_id": vnic(holder, interface) if holder else None,
                        "detail": "",
                    }
                    for address, interface in VIPS.values()
                ],
            }
        }
    }


@pytest.mark.parametrize("holder", NODES)
def test_nodes_that_agree_on_the_holder_report_no_problems(holder: str) -> None:
    assert not any(vip_unsettled(status(node, holder), MODEL, node) for node in NODES)


def changed(node: str, holder: str | None, **values: Any) -> list[str]:
    """Return the problems of `node` when these values replace those in its status for 10.0.0.4."""
    data = status(node, holder)
    data["groups"]["main"]["vips"][1].update(values)
    return vip_unsettled(data, MODEL, node)


@pytest.mark.parametrize(
    ("problems", "expected"),
    [
        (
            changed("vr1", "vr1", cloud="unknown", detail="timed out"),
            "vr1: where the cloud delivers 10.0.0.4 is unknown: timed out",
        ),
        (changed("vr1", "vr1", pending="404"), "vr1: 10.0.0.4 is not claimed yet: 404"),
        (changed("vr1", "vr1", cloud_vnic_id=None), "vr1: no node of the cluster has 10.0.0.4"),
        (changed("vr1", "vr1", local="elsewhere"), "must serve 10.0.0.4, but ens5 does not have it"),
        (changed("vr1", "vr1", claimed=False), "has 10.0.0.4, but has not claimed it"),
        (changed("vr1", "vr2", local="here"), "vr1: ens5 has 10.0.0.4, which vr2 serves"),
        (changed("vr1", "vr2", wanted=False), "vr1: 10.0.0.4 is not configured"),
    ],
)
def test_a_vip_is_reported_if_the_node_state_the_linux_interface_and_the_cloud_disagree_on_its_place(
    problems: list[str], expected: str
) -> None:
    assert len(problems) == 1
    assert expected in problems[0]


def test_with_external_leader_election_a_vip_group_that_no_node_holds_is_not_an_error() -> None:
    external = {**MODEL, "engine": "external"}

    assert not any(vip_unsettled(status(node, None), external, node) for node in NODES)


@pytest.mark.parametrize(("group", "named"), [("main", "10.0.0.9"), ("old", "10.0.0.9 of group old")])
def test_a_vip_that_is_no_longer_configured_is_reported_while_it_is_still_on_an_interface(
    group: str, named: str
) -> None:
    data = status("vr1", "vr1")
    entry = {**data["groups"]["main"]["vips"][0], "address": "10.0.0.9", "wanted": False}
    data["groups"].setdefault(group, {"vips": []})["vips"].append(entry)

    assert vip_unsettled(data, MODEL, "vr1") == [f"vr1: ens3 has {named}, which is no longer configured"]
    entry["local"] = "elsewhere"
    assert vip_unsettled(data, MODEL, "vr1") == []


def test_a_vip_group_that_is_missing_from_a_nodes_status_is_reported() -> None:
    assert vip_unsettled({"groups": {}}, MODEL, "vr1") == ["vr1: group main is not configured"]


def test_a_vip_group_split_over_two_nodes_is_a_problem_even_if_each_nodes_status_is_consistent() -> None:
    first, second = status("vr1", "vr1"), status("vr2", "vr1")
    first["groups"]["main"]["vips"][1].update(
        cloud="elsewhere", local="elsewhere", cloud_vnic_id=vnic("vr2", "ens5"), claimed=False
    )
    second["groups"]["main"]["vips"][1].update(
        cloud="here", local="here", cloud_vnic_id=vnic("vr2", "ens5"), claimed=True
    )
    second["groups"]["main"]["claimed_revision"] = "r1"

    assert list(split_groups({"vr1": first, "vr2": second})) == [
        "group main is on more than one node: vr1 has 172.20.136.140; vr2 has 10.0.0.4"
    ]


REFUSED = {
    "subject": "UpdatePrivateIp",
    "text": "10.0.0.4: 404",
    "remedy": "allow it:\nallow dynamic-group <group> to {…}",
    "permissions": ["PRIVATE_IP_UPDATE", "VNIC_ASSIGN", "VNIC_UNASSIGN"],
}
LINK = {"subject": "ens5", "text": "no carrier", "remedy": "ip link set ens5 up", "permissions": []}


def test_the_doctor_report_shows_each_failure_with_its_remedy() -> None:
    assert doctor_report([LINK, REFUSED]).splitlines() == [
        "ens5: no carrier",
        "  -> ip link set ens5 up",
        "UpdatePrivateIp: 10.0.0.4: 404",
        "  -> allow it:",
        "  -> allow dynamic-group <group> to {…}",
    ]


def test_a_report_names_exactly_the_permission_that_no_policy_grants() -> None:
    last = doctor_report([LINK, REFUSED], missing=["VNIC_UNASSIGN", "IPV6_READ"]).splitlines()[-1]

    assert last == "No policy grants the nodes' dynamic group VNIC_UNASSIGN; nothing else is lacking."


def test_cloudvip_oci_whole_verbs_is_suggested_if_oci_denies_a_call_that_the_iam_policies_grant() -> None:
    granted = doctor_report([REFUSED], missing=[])
    assert "The policies grant all of it." in granted
    assert "set cloudvip_oci_whole_verbs: true" in granted
    assert "polic" not in doctor_report([LINK], missing=[])


def failure(operation: str = "", text: str = "no carrier", temporary: bool = True) -> dict[str, Any]:
    return {"subject": operation or "ens5", "text": text, "operation": operation, "temporary": temporary}


def test_the_progress_message_names_each_node_and_the_operations_that_it_is_still_denied() -> None:
    refused = [failure("GetPrivateIp"), failure("UpdatePrivateIp"), failure("UpdatePrivateIp")]

    assert doctor_awaited({"n1": [], "n2": refused}) == "n2 may not yet GetPrivateIp, UpdatePrivateIp"
    assert doctor_awaited({"n1": refused, "n2": refused}) == "n1, n2 may not yet GetPrivateIp, UpdatePrivateIp"
    assert (
        doctor_awaited({"n1": [failure()], "n2": refused[1:]}) == "n1: ens5: no carrier; n2 may not yet UpdatePrivateIp"
    )


def test_temporary_doctor_failures_are_not_waited_out_while_another_node_has_a_permanent_one() -> None:
    assert doctor_awaited({"n1": [failure("GetPrivateIp")], "n2": [failure(temporary=False)]}) == ""
    assert doctor_awaited({"n1": [], "n2": []}) == ""


def test_the_update_order_puts_the_node_that_holds_the_vips_last() -> None:
    assert least_serving_first({node: status(node, NODES[0]) for node in NODES}) == [*NODES[1:], NODES[0]]


def test_an_owners_address_that_the_cloud_does_not_deliver_gets_a_remedy() -> None:
    data = status("vr1", None)
    data["groups"]["main"]["vips"][1]["local"] = "here"

    (problem,) = vip_unsettled(data, {**MODEL, "engine": "existing_pacemaker"}, "vr1")

    assert "on vr1, run there: cloudvip claim main" in problem


@pytest.mark.parametrize("taken", [0, 1], ids=["another VIP of the group", "the same VIP"])
@pytest.mark.parametrize("is_peer", [True, False])
def test_no_claim_is_advised_that_would_take_a_vip_from_another_machine(taken: int, is_peer: bool) -> None:
    data, delivered = status("vr1", None), status("vr1", "vr2")["groups"]["main"]["vips"][taken]
    vips = data["groups"]["main"]["vips"]
    vips[taken] = delivered if is_peer else {**delivered, "cloud_vnic_id": "ocid1.vnic.stranger"}
    vips[1]["local"] = "here"

    (problem,) = vip_unsettled(data, {**MODEL, "engine": "existing_pacemaker"}, "vr1")

    assert "cloudvip claim" not in problem
    assert f"{delivered['address']} to {'vr2' if is_peer else 'ocid1.vnic.stranger'}" in problem
