# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking up a changed configuration of a group that is held."""

from __future__ import annotations

import pytest
from cloudvip.base.model import Outcome
from cloudvip.core.audit import audit

from tests.unit.roles.vip_agent.conftest import Bench
from tests.unit.roles.vip_agent.fakes import POD1, TRANSIT, VNICS, vip
from tests.unit.roles.vip_agent.tapped import Fault

ADDED = vip("pod9", "10.0.0.9", "ens5")


def test_apply_claims_what_is_added_and_leaves_the_rest_alone(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    bench.cloud.calls.clear()
    bench.ip.batches.clear()
    bench.cloud.create(ADDED)
    bench.configure(TRANSIT, POD1, ADDED)

    assert bench.mover.apply("main", 50).outcome is Outcome.SUCCESS
    assert bench.cloud.vnic_of(ADDED) == VNICS["ens5"]
    assert [c.path for c in bench.cloud.calls] == [f"/20160918/privateIps/{ADDED['private_ip_id']}"]
    assert bench.ip.batches == [["address replace 10.0.0.9/32 dev ens5 noprefixroute"]]
    claim = bench.state.claim("main")
    assert claim is not None
    assert claim.revision == "r3"
    assert [v.name for v in claim.vips] == ["transit", "pod1", "pod9"]


def test_apply_releases_what_is_gone_without_asking_the_cloud(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    bench.cloud.calls.clear()
    bench.configure(TRANSIT)

    assert bench.mover.apply("main", 50).outcome is Outcome.SUCCESS
    assert not bench.has(POD1["address"])
    assert bench.has(TRANSIT["address"])
    assert bench.cloud.calls == []
    assert bench.mover.monitor("main", False).outcome is Outcome.SUCCESS


def test_apply_leaves_an_address_pending_that_cannot_be_claimed(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    bench.configure(TRANSIT, POD1, ADDED)
    bench.cloud.faults.append(Fault("PUT", ADDED["private_ip_id"], 400, {"code": "LimitExceeded", "message": "x"}))

    result = bench.mover.apply("main", 20)

    assert result.outcome is Outcome.SUCCESS
    assert not bench.has(ADDED["address"])
    claim = bench.state.claim("main")
    assert claim is not None
    assert list(claim.pending) == [ADDED["address"]]
    assert bench.mover.monitor("main", False).outcome is Outcome.SUCCESS


@pytest.mark.parametrize("cause", ["no configuration", "no ip"])
def test_apply_that_cannot_look_fails_nothing_and_the_audit_makes_up_for_it(bench: Bench, cause: str) -> None:
    bench.mover.claim("main", 50)
    content = bench.config_file.read_text()
    if cause == "no ip":
        bench.ip.broken = "ip did not finish within 10 s"
    else:
        bench.config_file.write_text("{")

    result = bench.mover.apply("main", 50)

    assert result.outcome is Outcome.SUCCESS
    assert "nothing is changed: " in result.reason
    assert "nothing is changed: " in bench.log.lines[-1]
    bench.ip.broken = ""
    bench.config_file.write_text(content)
    bench.configure(TRANSIT)
    assert audit(bench.mover, "main", 25, True).outcome is Outcome.SUCCESS
    assert not bench.has(POD1["address"])
    assert bench.has(TRANSIT["address"])


def test_apply_that_cannot_take_an_address_off_fails_and_still_knows_it(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    bench.configure(TRANSIT)
    bench.ip.stuck.add(POD1["address"])

    assert bench.mover.apply("main", 20).outcome is Outcome.FAILED
    bench.ip.stuck.clear()
    assert bench.mover.release("main").outcome is Outcome.SUCCESS
    assert not bench.has(POD1["address"])


def test_a_changed_object_is_claimed_anew_and_a_changed_name_is_not(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    bench.cloud.calls.clear()
    bench.cloud.create({**POD1, "private_ip_id": "ocid1.privateip.oc99.lab.new"})
    bench.configure({**TRANSIT, "name": "renamed"}, {**POD1, "private_ip_id": "ocid1.privateip.oc99.lab.new"})

    assert bench.mover.apply("main", 20).outcome is Outcome.SUCCESS
    assert [c.path for c in bench.cloud.calls] == ["/20160918/privateIps/ocid1.privateip.oc99.lab.new"]
    assert bench.has(POD1["address"])
