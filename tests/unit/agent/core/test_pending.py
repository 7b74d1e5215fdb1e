# SPDX-License-Identifier: GPL-3.0-or-later
"""Each VIP is served or pending by itself, on one node. faults/ has the cases of whole clusters."""

import pytest
from cloudvip.base.model import Cause, Outcome
from cloudvip.base.state import MTU_SET
from cloudvip.core.adopt import adopt
from cloudvip.core.events import QUEUE
from cloudvip.report.metrics import metrics

from tests.unit.agent.fakes import ADDED, POD1, POD1_V6, REGROUPED, TRANSIT, VNICS
from tests.unit.agent.report.test_metrics import values
from tests.unit.agent.tapped import Fault


def put_fails(status):
    return lambda bench: bench.cloud.faults.append(Fault("PUT", POD1["private_ip_id"], status, count=1000))


# How POD1 breaks, and the cause and reason that people get.
FAULTS = {
    "no interface": (lambda bench: bench.ip.missing.add("ens5"), Cause.LINK, "no interface has the MAC address"),
    "no carrier": (lambda bench: bench.ip.no_carrier.add("ens5"), Cause.LINK, "ens5 has no carrier"),
    "not added": (lambda bench: bench.ip.stuck.add(POD1["address"]), Cause.ADDRESS, "cannot be added to ens5"),
    "a full VNIC": (put_fails(400), Cause.REFUSED, "UpdatePrivateIp: 400"),
    "no answer": (put_fails(503), Cause.NO_ANSWER, "UpdatePrivateIp: 503"),
}
faults = pytest.mark.parametrize(("damage", "cause", "reason"), FAULTS.values(), ids=FAULTS)


def repair(bench):
    for broken in (bench.ip.missing, bench.ip.no_carrier, bench.ip.stuck, bench.cloud.faults):
        broken.clear()


def serves(bench, vip):
    is_added = vip["address"] in bench.ip.addresses[vip["interface"]]
    return is_added and bench.cloud.vnic_of(vip) == VNICS[vip["interface"]]


def events(bench):
    queue = bench.state.subdirectory(QUEUE)
    return {each["event"]: each for each in map(queue.read, queue.names()) if "event" in each}


@faults
@pytest.mark.usefixtures("root")
def test_the_claim_command_serves_the_rest_and_everybody_learns_which_vip_is_pending_and_why(
    bench, monkeypatch, damage, cause, reason
):
    monkeypatch.setattr("cloudvip.report.doctor.cloud._cached", lambda *_: [])
    damage(bench)

    code, _, errors = bench.cloudvip("claim", "main")

    assert (code, serves(bench, TRANSIT), bench.pending()) == (1, True, {POD1["address"]: cause})
    assert events(bench)["missing"]["addresses"] == POD1["address"]
    for text in (errors, events(bench)["missing"]["reason"], bench.cloudvip("status")[1]):
        assert reason in text
    exported = metrics(bench.mover)
    assert values(exported, "cloudvip_vip_pending", address=POD1["address"], cause=cause.value) == [1]
    assert values(exported, "cloudvip_vip_held") == [1, 0]


@faults
def test_a_pending_vip_can_be_bound_and_is_served_soon_after_its_repair(bench, damage, cause, reason):
    del cause, reason
    damage(bench)
    bench.mover.claim("main", 50)
    assert bench.has(POD1["address"])

    repair(bench)
    bench.audits(1)

    assert (serves(bench, POD1), bench.pending(), events(bench)["restored"]["addresses"]) == (True, {}, "10.0.0.4")
    assert not bench.ip.addresses.get("lo")


@faults
def test_a_node_leaves_the_group_to_a_peer_that_may_do_better_but_only_once(bench, damage, cause, reason):
    damage(bench)
    bench.meet_a_better_peer()

    first, second = bench.mover.claim("main", 50), bench.mover.claim("main", 50)

    assert (first.outcome, reason in first.reason) == (Outcome.FAILED, True)
    assert (second.outcome, bench.pending()) == (Outcome.SUCCESS, {POD1["address"]: cause})


def test_an_ipv6_vip_that_the_kernel_refuses_costs_no_other_on_its_interface(bench):
    bench.configure(TRANSIT, POD1, POD1_V6)
    bench.ip.stuck.add(POD1_V6["address"])

    bench.mover.claim("main", 50)

    assert (serves(bench, POD1), bench.pending()) == (True, {POD1_V6["address"]: Cause.ADDRESS})


def test_a_missing_address_is_put_back_while_another_link_is_down(holder):
    holder.ip.no_carrier.add("ens5")
    del holder.ip.addresses["ens3"][TRANSIT["address"]]

    assert holder.mover.monitor("main", True).outcome is Outcome.SUCCESS
    assert serves(holder, TRANSIT)


def test_a_link_that_the_driver_resets_for_a_new_mtu_fails_no_monitor_for_ten_seconds(holder):
    holder.meet_a_better_peer()
    holder.state.write(MTU_SET, {"at": holder.clock.monotonic()})
    holder.ip.no_carrier.add("ens5")

    assert holder.mover.monitor("main", True).outcome is Outcome.SUCCESS
    assert (serves(holder, TRANSIT), holder.pending()) == (True, {POD1["address"]: Cause.LINK})

    holder.clock.sleep(10)
    assert holder.mover.monitor("main", True).outcome is Outcome.FAILED


@pytest.mark.parametrize("lost", [[POD1], [TRANSIT, POD1]], ids=["one on another machine", "a stale read"])
def test_a_renamed_group_keeps_its_addresses_whatever_the_cloud_shows(holder, lost):
    holder.lose(*lost)
    holder.regroup(REGROUPED["renamed"])

    assert adopt(holder.mover, "edge", 20)
    holder.mover.release("main")

    assert (holder.has(TRANSIT["address"]), holder.has(POD1["address"]), holder.ip.batches) == (True, True, [])


def test_the_loser_of_a_split_releases_although_the_place_of_its_pending_vip_is_unknown(bench):
    bench.cloud.faults += [Fault(method, POD1["private_ip_id"], 403, count=1000) for method in ("GET", "PUT")]
    bench.mover.claim("main", 50)

    bench.lose(TRANSIT)

    assert (bench.audits(1), bench.has(TRANSIT["address"])) == ([Outcome.NOT_RUNNING], False)


def test_a_pending_vip_in_a_claim_of_version_0_7_moves_nothing_and_is_claimed_when_it_can_be(holder):
    holder.cloud.create(ADDED)
    holder.configure(TRANSIT, POD1, ADDED)
    holder.meet_a_better_peer()
    old = holder.state.read("claimed-main") | {"revision": "r3", "pending": {ADDED["address"]: "400 LimitExceeded"}}
    del old["format"], old["causes"], old["gone"]
    holder.state.write("claimed-main", old)
    assert (holder.mover.monitor("main", True).outcome, holder.pending()) == (Outcome.SUCCESS, {"10.0.0.9": Cause.NEW})

    holder.audits(1)

    assert (serves(holder, ADDED), holder.pending()) == (True, {})
