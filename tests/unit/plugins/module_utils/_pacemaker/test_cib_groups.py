# SPDX-License-Identifier: GPL-3.0-or-later
"""Service groups and alerts in the CIB, and the preservation of an operator's own entries."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker import cib, cib_groups
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker.cib_groups import interrupted

CONVERGED = (Path(__file__).parents[2] / "cluster" / "converged.xml").read_text()
SERVICES = "cloudvip.services.main"


def service(name: str) -> dict[str, Any]:
    return {
        "id": f"cloudvip.service.{name}",
        "state": "present",
        "agent": "ocf:cloudvip:unit",
        "params": {"unit": name},
        "meta": {},
        "operations": [],
    }


def tied(to: str) -> dict[str, Any]:
    return {
        "colocations": [{"id": f"{to}.with", "resource": to, "with_resource": "cloudvip-main"}],
        "orders": [{"id": f"{to}.after", "first": "cloudvip-main", "then": to}],
    }


def request(*members: str, alone: tuple[str, ...] = (), **more: Any) -> cib.CibRequest:
    ids = [f"cloudvip.service.{name}" for name in members]
    return cib.CibRequest.from_params(
        {
            "properties": {},
            "resource_defaults": {},
            "resources": [service(name) for name in (*members, *alone)],
            "locations": [],
            "purge_agent": None,
            "groups": [{"id": SERVICES, "members": ids}] if ids else [],
            "purge_prefix": "cloudvip.",
            **(tied(SERVICES) if ids else {}),
            **more,
        }
    )


def after(xml: str | ET.Element, wanted: cib.CibRequest) -> ET.Element:
    root = cib.apply(cib.parse(xml) if isinstance(xml, str) else xml, wanted)
    assert cib.serialise(cib.apply(root, wanted)) == cib.serialise(root)
    return root


def members(root: ET.Element) -> dict[str, list[str]]:
    """Return the members of each resource group, except the operator's own group."""
    return {
        str(group.get("id")): [str(found.get("id")).rpartition(".")[2] for found in group.findall("primitive")]
        for group in root.iterfind("configuration/resources/group")
        if group.get("id") != "operators"
    }


def test_services_form_one_group_that_is_ordered_after_and_colocated_with_the_vips() -> None:
    root = after(CONVERGED, request("data", "db"))

    assert members(root) == {SERVICES: ["data", "db"]}
    order = root.find(f"configuration/constraints/rsc_order[@id='{SERVICES}.after']")
    assert order is not None
    assert (order.get("first"), order.get("then"), order.get("kind")) == ("cloudvip-main", SERVICES, "Mandatory")
    assert (
        root.find(f"configuration/constraints/rsc_colocation[@with-rsc='cloudvip-main'][@rsc='{SERVICES}']") is not None
    )


def test_resources_and_constraints_that_an_operator_has_added_are_kept() -> None:
    root = after(CONVERGED, request("db"))
    group = root.find(f"configuration/resources/group[@id='{SERVICES}']")
    section = root.find("configuration/constraints")
    assert group is not None
    assert section is not None
    ET.SubElement(group, "primitive", {"id": "mine", "class": "ocf", "provider": "heartbeat", "type": "Dummy"})
    both = ET.SubElement(ET.SubElement(section, "rsc_order", {"id": "o"}), "resource_set", {"id": "s"})
    ET.SubElement(both, "resource_ref", {"id": "mine"})
    ET.SubElement(both, "resource_ref", {"id": "cloudvip.service.db"})

    assert members(after(root, request("data", "db"))) == {SERVICES: ["mine", "data", "db"]}
    last = after(root, request())
    assert last.find(".//primitive[@id='mine']") is not None
    assert [found.get("id") for found in last.iter("resource_ref")] == ["mine"]


def test_our_pacemaker_alert_is_added_and_removed_without_touching_other_alerts() -> None:
    root = after(CONVERGED, request(alerts=[{"id": "mine", "path": "/bin/mine", "events": ["fencing"]}]))

    root = after(
        root, request(alerts=[{"id": "cloudvip.lost", "path": "/usr/lib/cloudvip/alert", "events": ["nodes"]}])
    )

    assert ET.tostring(root.findall("configuration/alerts/alert")[1]).decode() == (
        '<alert id="cloudvip.lost" path="/usr/lib/cloudvip/alert"><select><select_nodes /></select></alert>'
    )
    assert [alert.get("id") for alert in after(root, request()).iterfind("configuration/alerts/alert")] == ["mine"]


def test_a_removed_service_is_waited_for_until_it_has_stopped() -> None:
    status = (Path(__file__).parents[2] / "cluster" / "status.xml").read_text()
    status = status.replace('id="cloudvip-main" resource_agent="ocf:cloudvip:vips"', 'id="cloudvip.service.db"')

    assert cib.resource_problems(status, request()) == [
        "resource 'cloudvip.service.db' has been removed, but is still active"
    ]


SIMULATION = """Current cluster status:
  * Node List:
    * Online: [ vr1 vr2 ]

Transition Summary:
  * Start      cloudvip.service.data     ( vr1 )
  * Restart    cloudvip.service.db       ( vr1 )  due to required cloudvip.service.data start
  * Stop       cloudvip.service.old      ( vr1 )  due to node availability

Executing Cluster Transition:
  * Resource action: cloudvip.service.db stop on vr1
"""


@pytest.mark.parametrize(("text", "count"), [(SIMULATION, 1), ("Current cluster status:\n", 0)])
def test_resources_that_a_cib_change_removes_are_not_listed_as_interrupted_by_it(text: str, count: int) -> None:
    found = interrupted(text, {"cloudvip.service.old"})

    assert len(found) == count
    assert all(line.startswith("Restart cloudvip.service.db ( vr1 )") for line in found)


@pytest.mark.parametrize("kept", [(), ("db",)])
def test_services_to_remove_are_first_stopped_in_order_in_a_resource_group_banned_from_all_nodes(kept):
    everything, wanted = request("data", "db", "web"), request(*kept)
    before = after(CONVERGED, everything)
    removed = [name for name in ("data", "db", "web") if name not in kept]

    stopping = cib_groups.with_stopped(before, cib.ids(before) - cib.ids(after(before, wanted)), "cloudvip.")

    assert members(stopping) == {"cloudvip.leaving": removed, **({SERVICES: list(kept)} if kept else {})}
    assert stopping.find(".//rsc_location[@rsc='cloudvip.leaving']/rule").get("score") == "-INFINITY"
    assert (stopping.find(f".//rsc_order[@then='{SERVICES}']") is not None) == bool(kept)
    # After an interruption, the next run finishes the removal or undoes it.
    repeated = cib_groups.with_stopped(stopping, {f"cloudvip.service.{name}" for name in removed}, "cloudvip.")
    assert cib.serialise(repeated) == cib.serialise(stopping)
    for then in (wanted, everything):
        assert members(after(stopping, then)) == members(after(before, then))
        assert "leaving" not in cib.serialise(after(stopping, then))
