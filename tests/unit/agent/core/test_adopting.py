# SPDX-License-Identifier: GPL-3.0-or-later
"""Adopting the VIPs that a node already serves, before the cluster exists or after the groups change."""

from __future__ import annotations

import io
import json
from collections.abc import Sequence
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import with_former_groups
from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError
from cloudvip.base.model import Outcome, Presence, Vip
from cloudvip.clouds.driver import Location
from cloudvip.core.adopt import adopt, adopt_services, drop_outdated_adoption
from cloudvip.core.pins import Pin, load_pins, pin_group
from cloudvip.engines.keepalived.worker import VrrpWorker
from cloudvip.engines.pacemaker import ocf

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import POD1, REGROUPED, TRANSIT, VNICS, FakeDriver
from tests.unit.agent.tapped import Fault


def served_without_a_claim(bench: Bench) -> None:
    """Put the VIPs on the node as a previous cluster would, with a prefix length that the mover does not use."""
    for address in (TRANSIT, POD1):
        bench.ip.addresses[address["interface"]][address["address"]] = 28
        bench.cloud.move(address, VNICS[address["interface"]])


def test_adopt_records_served_vips_as_claimed_without_changing_interfaces_or_cloud(bench: Bench) -> None:
    served_without_a_claim(bench)

    assert adopt(bench.mover, "main", 20)

    assert bench.mover.monitor("main", False).outcome is Outcome.SUCCESS
    assert bench.ip.batches == []
    assert {call.method for call in bench.cloud.calls} <= {"GET", "POST"}
    assert not adopt(bench.mover, "main", 20)
    assert bench.mover.release("main").outcome is Outcome.SUCCESS
    assert not bench.has(POD1["address"])


@pytest.mark.parametrize("first", ["main", "edge"])
def test_a_vip_that_changes_groups_never_leaves_its_interface(holder: Bench, first: str) -> None:
    """The engine applies the change to both groups at once, so they can act in either order."""
    holder.configure(TRANSIT, edge=[POD1])
    assert adopt(holder.mover, "edge", 20)
    assert holder.mover.apply("main", 20).outcome is Outcome.SUCCESS
    assert holder.mover.monitor("edge", False).outcome is Outcome.SUCCESS

    holder.configure(TRANSIT, POD1)
    if first == "main":
        holder.mover.apply("main", 20)
    holder.mover.release("edge")
    holder.mover.apply("main", 20)
    assert holder.mover.monitor("main", False).outcome is Outcome.SUCCESS
    assert not holder.state.has_claim("edge")
    assert holder.ip.batches == []


@pytest.mark.parametrize("order", [("main", "edge"), ("edge", "main")])
def test_releasing_all_vip_groups_also_removes_a_vip_that_is_being_moved_between_groups(
    holder: Bench, order: tuple[str, str]
) -> None:
    holder.configure(TRANSIT, edge=[POD1])
    adopt(holder.mover, "edge", 20)

    for group in order:
        holder.mover.release(group)

    assert not holder.has(POD1["address"])


@pytest.mark.parametrize("vnic", [None, VNICS["ens5"]], ids=["reserved", "assigned to this node"])
def test_a_served_group_is_adopted_and_gets_its_new_vip_without_a_restart(bench, vnic):
    served_without_a_claim(bench)
    del bench.ip.addresses["ens5"][POD1["address"]]
    bench.cloud.move(POD1, vnic)

    assert adopt(bench.mover, "main", 20)

    assert bench.mover.monitor("main", False).outcome is Outcome.SUCCESS
    assert bench.ip.batches == [[f"address replace {POD1['address']}/32 dev ens5 noprefixroute"]]
    assert bench.state.claim("main").pending == {}


def test_a_new_vip_that_the_cloud_refuses_does_not_prevent_adopting_the_vips_already_served(bench):
    served_without_a_claim(bench)
    del bench.ip.addresses["ens5"][POD1["address"]]
    bench.cloud.move(POD1, None)
    bench.cloud.faults.append(Fault("PUT", "/privateIps", 500, None, count=1000))

    assert adopt(bench.mover, "main", 20)

    assert bench.mover.monitor("main", False).outcome is Outcome.SUCCESS
    assert list(bench.state.claim("main").pending) == [POD1["address"]]


@pytest.mark.parametrize("is_on_interface", [False, True])
def test_a_group_of_which_another_machine_has_a_vip_is_not_adopted(bench: Bench, is_on_interface: bool) -> None:
    served_without_a_claim(bench)
    bench.lose(POD1)
    if not is_on_interface:
        del bench.ip.addresses["ens5"][POD1["address"]]

    assert not adopt(bench.mover, "main", 20)
    assert bench.mover.state.claim("main") is None
    assert bench.ip.batches == []


def test_adopt_raises_if_the_cloud_cannot_confirm_a_served_vip_group(bench: Bench) -> None:
    served_without_a_claim(bench)
    bench.cloud.faults.append(Fault("GET", "/privateIps", 500, None, count=100))

    with pytest.raises(CloudError, match=r"group main is served here, but .*500"):
        adopt(bench.mover, "main", 20)
    assert bench.mover.state.claim("main") is None


@pytest.mark.parametrize("by", ["a release", "whatever served it"])
def test_a_vip_removed_during_the_cloud_query_is_not_adopted(bench: Bench, by: str) -> None:
    served_without_a_claim(bench)

    class Slow(FakeDriver):
        def locate(self, vips: Sequence[Vip], deadline: Deadline) -> dict[str, Location]:
            if by == "a release":
                bench.mover.release("main")
            else:
                del bench.ip.addresses["ens5"][POD1["address"]]
            return super().locate(vips, deadline)

    bench.use(Slow())

    assert not adopt(bench.mover, "main", 20)
    assert bench.state.claim("main") is None


def test_adopt_makes_no_cloud_call_if_no_vip_is_served(bench: Bench) -> None:
    assert not adopt(bench.mover, "main", 20)
    assert bench.cloud.calls == []


def test_a_renamed_vip_group_can_still_be_claimed_under_its_old_name(bench):
    config = json.loads(bench.config_file.read_text())
    former = {"old": [TRANSIT["address"], POD1["address"], "192.0.2.99"]}
    bench.config_file.write_text(json.dumps(with_former_groups(config, former)))

    assert bench.mover.claim("old", 20).outcome is Outcome.SUCCESS

    assert adopt(bench.mover, "main", 20)
    bench.mover.release("old")
    assert bench.has(TRANSIT["address"])
    assert bench.mover.monitor("main", False).outcome is Outcome.SUCCESS


def start_with_pacemaker(bench, engine_knows):
    revision = bench.mover.config().group("main").revision if engine_knows else "before"
    environment = {"OCF_RESKEY_group": "main", "OCF_RESKEY_revision": revision}
    ocf.main(["vips", "start"], environment, io.StringIO(), io.StringIO(), lambda: bench.mover)


def start_with_keepalived(bench, engine_knows):
    if engine_knows:
        bench.state.write("vrrp-edge", {"word": "BACKUP"})
    worker = VrrpWorker(bench.mover, "main")
    worker.promote()
    worker.step()


@pytest.mark.parametrize("engine_knows", [False, True])
@pytest.mark.parametrize("start", [start_with_pacemaker, start_with_keepalived])
def test_a_regrouped_vip_fails_over_with_its_old_group_until_the_cluster_manager_knows_the_new_one(
    bench, start, engine_knows
):
    bench.configure(TRANSIT, edge=[POD1])
    config = json.loads(bench.config_file.read_text())
    bench.config_file.write_text(json.dumps(with_former_groups(config, {"main": [POD1["address"]]})))

    start(bench, engine_knows)

    assert bench.has(TRANSIT["address"])
    assert bench.has(POD1["address"]) is not engine_knows


@pytest.mark.parametrize("holds", [True, False])
def test_the_service_of_a_newly_managed_vip_group_keeps_running_on_the_holder_and_stops_on_a_standby(
    bench, holds, tmp_path, monkeypatch
):
    stopped, permit = [], tmp_path / "web.service"
    permit.write_text("until adoption")
    monkeypatch.setattr("cloudvip.base.systemd.PERMITS", str(tmp_path))
    monkeypatch.setattr("cloudvip.base.systemd.Unit.run_verb", lambda unit, verb: stopped.append((verb, unit.name)))
    bench.amend(services={"main": [{"unit": "web"}]})
    if holds:
        bench.mover.claim("main", 20)

    for _ in range(2):
        list(adopt_services(bench.mover, "main"))

    assert (stopped, permit.exists()) == ([] if holds else [("stop", "web.service")], holds)


@pytest.mark.parametrize("change", REGROUPED)
@pytest.mark.parametrize("is_pinned", [False, True])
def test_a_new_vip_group_stays_pinned_to_the_node_that_its_vips_were_pinned_to(
    holder: Bench, change: str, is_pinned: bool
) -> None:
    holder.regroup(REGROUPED[change], node="vr1")
    pin_group(holder.mover, "main", "vr1" if is_pinned else "")

    adopt(holder.mover, "edge", 20)

    assert load_pins(holder.mover).get("edge", Pin()).node == ("vr1" if is_pinned else "")


@pytest.mark.usefixtures("root")
def test_apply_releases_a_renamed_vip_group_s_old_name_without_an_event_once_the_new_name_is_claimed(
    holder: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    events = []
    monkeypatch.setattr("cloudvip.core.release.record_event", lambda *event, **_: events.append(event))
    holder.regroup(REGROUPED["renamed"])
    assert holder.cloudvip("apply") == (0, "", "")

    holder.cloudvip("adopt")

    assert holder.cloudvip("apply") == (0, "main: released\n", "")
    assert (holder.state.claimed_groups(), holder.ip.batches, events) == (["edge"], [], [])


@pytest.mark.usefixtures("root")
@pytest.mark.parametrize("has_failed_over", [False, True])
def test_adopt_drops_its_earlier_claim_of_a_vip_group_whose_vips_have_since_failed_over(
    holder: Bench, has_failed_over: bool
) -> None:
    holder.regroup(REGROUPED["renamed"])
    holder.cloudvip("adopt")
    holder.mover.release("main")
    if has_failed_over:
        holder.lose(TRANSIT, POD1)

    holder.cloudvip("adopt")

    assert holder.state.has_claim("edge") is holder.has(POD1["address"]) is not has_failed_over


@pytest.mark.parametrize("change", REGROUPED)
@pytest.mark.parametrize("engine_knows", [False, True])
def test_regrouped_vips_are_released_with_their_old_group_until_keepalived_knows_the_new_one(
    holder: Bench, change: str, engine_knows: bool
) -> None:
    holder.regroup(REGROUPED[change])
    adopt(holder.mover, "edge", 20)
    if engine_knows:
        holder.state.write("vrrp-edge", {"word": "MASTER"})

    VrrpWorker(holder.mover, "main").demote()

    assert holder.has(POD1["address"]) is engine_knows


@pytest.mark.usefixtures("root")
@pytest.mark.parametrize(("place", "is_dropped"), [({}, True), ({"maybe_stale": True}, False), ({"owner": ""}, False)])
def test_an_adoption_is_dropped_only_if_another_node_certainly_has_its_vips(holder, monkeypatch, place, is_dropped):
    holder.regroup(REGROUPED["renamed"])
    holder.cloudvip("adopt")
    holder.mover.release("main")
    elsewhere = Location(Presence.ELSEWHERE, owner="other")._replace(**place)
    driver = SimpleNamespace(locate=lambda vips, _: {vip.address: elsewhere for vip in vips})
    monkeypatch.setattr(holder.mover, "cloud", lambda _: driver)

    assert drop_outdated_adoption(holder.mover, "edge", 20) is is_dropped
