# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules `oci_public_ip` and `oci_public_ip_info`: their results and their changes in the emulated cloud."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import oci_public_ip_info
from ansible_collections.cloudvip.ha.plugins.modules.oci_public_ip import main

from lab.cloud.names import COMPARTMENT_ID
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World


@pytest.fixture
def vip(world: World) -> str:
    """The OCID of a private IP."""
    return world.add("10.0.0.8", world.vnic("vr1", "ens5"), "RESERVED")


@pytest.fixture
def other(world: World) -> str:
    """The OCID of a second private IP."""
    return world.add("10.0.0.9", world.vnic("vr1", "ens5"), "RESERVED")


def options(*entries: dict[str, Any]) -> dict[str, Any]:
    return {"compartment_id": COMPARTMENT_ID, "public_ips": list(entries)}


def web(vip: str | None, **more: Any) -> dict[str, Any]:
    return {"display_name": "web", "private_ip_id": vip, **more}


def test_a_public_ip_is_created_once(world: World, run: Run, vip: str) -> None:
    wanted = options(web(vip, tags={"team": "x"}))

    first = run(main, world.connect, **wanted)
    world.calls()
    second = run(main, world.connect, **wanted)

    (made,) = world.cloud.network.public_ips(COMPARTMENT_ID)
    assert first["changed"] is True
    assert first["public_ips"] == {
        "web": {
            "id": made.id,
            "address": made.address,
            "private_ip_id": vip,
            "display_name": "web",
            "tags": {"team": "x"},
        }
    }
    assert (made.lifetime, made.lifecycle_state, made.private_ip_id) == ("RESERVED", "ASSIGNED", vip)
    assert (first["diff"]["before"], set(first["diff"]["after"])) == ({}, {"web"})
    assert second["changed"] is False
    assert second["public_ips"] == first["public_ips"]
    assert world.calls()[:1] == [("GET", "publicIps")]


def test_check_mode_predicts_and_creates_nothing(world: World, run: Run, vip: str) -> None:
    predicted = run(main, world.connect, **options(web(vip)), check=True)
    unborn = run(main, world.connect, **options(web(None)), check=True)

    for answer, private_ip_id in ((predicted, vip), (unborn, None)):
        assert answer["changed"] is True
        assert answer["public_ips"]["web"]["id"] is None
        assert answer["public_ips"]["web"]["private_ip_id"] == private_ip_id
    assert world.cloud.network.public_ips(COMPARTMENT_ID) == []


def test_a_private_ip_is_needed_outside_check_mode(world: World, run: Run) -> None:
    answer = run(main, world.connect, **options(web(None)))

    assert answer["problems"] == [
        "public_ips[0].display_name = 'web': expected the OCID of a private IP as private_ip_id"
    ]


def test_an_unassigned_public_ip_with_the_same_name_is_reused(world: World, run: Run, vip: str) -> None:
    key = world.publish("web")

    unborn = run(main, world.connect, **options(web(None)), check=True)
    answer = run(main, world.connect, **options(web(vip)))

    assert unborn["changed"] is answer["changed"] is True
    assert unborn["public_ips"]["web"]["id"] == answer["public_ips"]["web"]["id"] == key
    assert answer["public_ips"]["web"]["private_ip_id"] == vip
    assert len(world.cloud.network.public_ips(COMPARTMENT_ID)) == 1


def test_a_public_ip_that_is_assigned_to_another_private_ip_is_neither_moved_nor_deleted(
    world: World, run: Run, vip: str, other: str
) -> None:
    world.publish("web", other)

    present = run(
        main, world.connect, **options(web(vip), {"display_name": "db", "private_ip_id": None, "state": "absent"})
    )
    absent = run(main, world.connect, **options(web(vip, state="absent")))

    assert f"is assigned to {other}" in present["msg"]
    assert absent["changed"] is False
    assert [p.private_ip_id for p in world.cloud.network.public_ips(COMPARTMENT_ID)] == [other]


def test_a_private_ip_that_has_an_ephemeral_public_ip_is_refused(world: World, run: Run, vip: str) -> None:
    key = world.publish("front", vip, "EPHEMERAL")

    answer = run(main, world.connect, **options(web(vip)))

    assert "expected a private IP without an ephemeral public IP" in answer["msg"]
    assert set(world.lab.cloud.public_ips) == {key}


@pytest.mark.parametrize("check", [True, False])
def test_a_subnet_that_prohibits_public_ips_is_refused(world: World, run: Run, vip: str, check: bool) -> None:
    subnet_id = world.topology.subnet("pod1").id
    world.publish("web")
    world.change_subnet("pod1", prohibits_public_ips=True)

    answer = run(
        main,
        world.connect,
        check=check,
        **options(web(vip, subnet_id=subnet_id), {"display_name": "db", "private_ip_id": None, "state": "absent"}),
    )

    assert answer["problems"] == [
        f"public_ips[0].display_name = 'web': expected a subnet that allows public IPs; {subnet_id} prohibits them. "
        "Use a public subnet, or do without the public IP"
    ]


def test_the_subnet_is_not_read_if_the_public_ip_is_already_assigned(world: World, run: Run, vip: str) -> None:
    wanted = options(web(vip, subnet_id=world.topology.subnet("pod1").id))
    assert run(main, world.connect, **wanted)["changed"] is True
    world.calls()

    assert run(main, world.connect, **wanted)["changed"] is False
    assert world.calls() == [("GET", "publicIps")]


def test_state_absent_deletes_a_public_ip_and_is_idempotent(world: World, run: Run, vip: str, other: str) -> None:
    run(main, world.connect, **options(web(vip), {"display_name": "db", "private_ip_id": other}))
    gone = options(web(vip, state="absent"))

    predicted = run(main, world.connect, **gone, check=True)
    assert len(world.cloud.network.public_ips(COMPARTMENT_ID)) == 2
    answer = run(main, world.connect, **gone)

    assert predicted["changed"] is answer["changed"] is True
    assert (set(answer["diff"]["before"]), answer["diff"]["after"], answer["public_ips"]) == ({"web"}, {}, {})
    assert [p.display_name for p in world.cloud.network.public_ips(COMPARTMENT_ID)] == ["db"]
    assert run(main, world.connect, **gone)["changed"] is False


def test_without_private_ip_id_only_an_unassigned_public_ip_is_deleted(world: World, run: Run, vip: str) -> None:
    used = world.publish("web", vip)
    gone = options(web(None, state="absent"))
    assert run(main, world.connect, **gone)["changed"] is False

    world.publish("web")

    assert run(main, world.connect, **gone)["changed"] is True
    assert [p.id for p in world.cloud.network.public_ips(COMPARTMENT_ID)] == [used]


def test_a_public_ip_with_another_name_is_not_deleted(world: World, run: Run, vip: str) -> None:
    key = world.publish("theirs", vip)

    assert (
        "expected no public IP of another name" in run(main, world.connect, **options(web(vip, state="absent")))["msg"]
    )
    assert [p.id for p in world.cloud.network.public_ips(COMPARTMENT_ID)] == [key]


def test_the_info_module_returns_public_ips_in_the_same_form_as_oci_public_ip(
    world: World, run: Run, vip: str, other: str
) -> None:
    made = run(main, world.connect, **options(web(vip)))["public_ips"]["web"]
    free = world.publish("web")

    every = run(oci_public_ip_info.main, world.connect, compartment_id=COMPARTMENT_ID)
    one = run(oci_public_ip_info.main, world.connect, private_ip_ids=[other, vip])

    assert every["changed"] is one["changed"] is False
    assert made in every["public_ips"]
    assert [(p["id"], p["private_ip_id"]) for p in every["public_ips"] if p != made] == [(free, None)]
    assert one["public_ips"] == [made]


def test_the_next_run_completes_a_run_that_failed(world: World, run: Run) -> None:
    vips = [world.add(a, world.vnic("vr1", "ens5"), "RESERVED") for a in ("10.0.0.8", "10.0.0.9")]
    wanted = options(web(vips[0]), {"display_name": "db", "private_ip_id": vips[1]})
    world.lab.fault(effect="status", status=404, method="PUT", path="/publicIps/", count=1)
    key = world.publish("web")

    broken = run(main, world.connect, **wanted)
    answer = run(main, world.connect, **wanted)

    assert broken["msg"].startswith("the public IP 198.18.113.1: UpdatePublicIp failed: 404")
    assert "PUBLIC_IP_ASSIGN_PRIVATE_IP" in broken["msg"]
    assert answer["public_ips"]["web"]["id"] == key
    assert {p["private_ip_id"] for p in answer["public_ips"].values()} == set(vips)
