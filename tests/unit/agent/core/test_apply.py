# SPDX-License-Identifier: GPL-3.0-or-later
"""Applying a changed configuration to a group that the node holds."""

from __future__ import annotations

import pytest
from cloudvip.base.model import Cause, Outcome
from cloudvip.core.audit import audit

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import ADDED, POD1, TRANSIT, VNICS
from tests.unit.agent.tapped import Fault


def test_apply_claims_added_vips_and_leaves_the_others_alone(holder: Bench) -> None:
    holder.cloud.create(ADDED)
    holder.configure(TRANSIT, POD1, ADDED)

    assert holder.mover.apply("main", 50).outcome is Outcome.SUCCESS
    assert holder.cloud.vnic_of(ADDED) == VNICS["ens5"]
    assert [c.path for c in holder.cloud.calls] == [f"/20160918/privateIps/{ADDED['private_ip_id']}"]
    assert holder.ip.batches == [["address replace 10.0.0.9/32 dev ens5 noprefixroute"]]
    claim = holder.state.claim("main")
    assert claim.revision == "r3"
    assert [v.name for v in claim.vips] == ["transit", "pod1", "pod9"]


def test_apply_releases_removed_vips_without_calling_the_cloud(holder: Bench) -> None:
    holder.configure(TRANSIT)

    assert holder.mover.apply("main", 50).outcome is Outcome.SUCCESS
    assert not holder.has(POD1["address"])
    assert holder.has(TRANSIT["address"])
    assert holder.cloud.calls == []
    assert holder.mover.monitor("main", False).outcome is Outcome.SUCCESS


def test_apply_leaves_an_address_pending_that_cannot_be_claimed(holder: Bench) -> None:
    holder.meet_a_better_peer()
    holder.configure(TRANSIT, POD1, ADDED)
    holder.cloud.faults.append(Fault("PUT", ADDED["private_ip_id"], 400, {"code": "LimitExceeded", "message": "x"}))

    result = holder.mover.apply("main", 20)

    assert result.outcome is Outcome.SUCCESS
    assert holder.pending() == {ADDED["address"]: Cause.NEW}
    assert holder.mover.monitor("main", True).outcome is Outcome.SUCCESS
    assert holder.mover.monitor("main", False).outcome is Outcome.SUCCESS


@pytest.mark.parametrize("cause", ["no configuration", "no ip"])
def test_apply_that_cannot_read_its_inputs_succeeds_and_the_next_audit_catches_up(holder: Bench, cause: str) -> None:
    content = holder.config_file.read_text()
    if cause == "no ip":
        holder.ip.broken = "ip did not finish within 10 s"
    else:
        holder.config_file.write_text("{")

    result = holder.mover.apply("main", 50)

    assert result.outcome is Outcome.SUCCESS
    assert "nothing is changed: " in result.reason
    assert "nothing is changed: " in holder.log.lines[-1]
    holder.ip.broken = ""
    holder.config_file.write_text(content)
    holder.configure(TRANSIT)
    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS
    assert not holder.has(POD1["address"])
    assert holder.has(TRANSIT["address"])


def test_apply_fails_if_it_cannot_remove_an_address_and_a_later_release_removes_it(holder: Bench) -> None:
    holder.configure(TRANSIT)
    holder.ip.stuck.add(POD1["address"])

    assert holder.mover.apply("main", 20).outcome is Outcome.FAILED
    holder.ip.stuck.clear()
    assert holder.mover.release("main").outcome is Outcome.SUCCESS
    assert not holder.has(POD1["address"])


def test_a_vip_is_claimed_again_if_its_ocid_changes_but_not_if_its_name_does(holder: Bench) -> None:
    holder.cloud.create({**POD1, "private_ip_id": "ocid1.privateip.oc99.lab.new"})
    holder.configure({**TRANSIT, "name": "renamed"}, {**POD1, "private_ip_id": "ocid1.privateip.oc99.lab.new"})

    assert holder.mover.apply("main", 20).outcome is Outcome.SUCCESS
    assert [c.path for c in holder.cloud.calls] == ["/20160918/privateIps/ocid1.privateip.oc99.lab.new"]
    assert holder.has(POD1["address"])
