# SPDX-License-Identifier: GPL-3.0-or-later
"""A person or another program keeps moving VIPs or routes out of the cluster. The holder backs off and reports it."""

import pytest
from cloudvip.base.findings import DEFECT
from cloudvip.base.model import Outcome
from cloudvip.engines.keepalived.worker import VrrpWorker
from cloudvip.report.doctor import doctor

from tests.integration.agent.clouds.test_aws_audit import DESTINATION, pair
from tests.unit.agent.engines.test_vrrp import work
from tests.unit.agent.fakes import OTHER_VNIC, POD1, TRANSIT, VNICS
from tests.unit.agent.tapped import Fault
from tests.unit.aws import CLIENT, N2, OWN_TABLE

__all__ = ["pair"]


@pytest.fixture
def holder(bench):
    """A holder for which OTHER_VNIC belongs to a machine outside of the cluster."""
    nodes = dict.fromkeys(VNICS.values(), "vr1")
    bench.amend(nodes=nodes)
    bench.mover.claim("main", 50)
    return bench


def pacemaker(bench):
    def minute():
        if bench.audits(1) != [Outcome.SUCCESS]:
            bench.mover.claim("main", 50)

    return minute


def keepalived(bench):
    worker = VrrpWorker(bench.mover, "main")
    worker.promote(resumed=True)
    work(bench, worker, 20)
    return lambda: work(bench, worker, 60)


@pytest.mark.parametrize("engine", [pacemaker, keepalived])
def test_a_repeatedly_stolen_vip_group_is_reclaimed_every_ten_minutes_and_doctor_reports_it(holder, engine):
    minute, taken_back = engine(holder), 0
    for _ in range(35):
        holder.lose(TRANSIT, POD1)
        minute()
        taken_back += holder.cloud.vnic_of(POD1) != OTHER_VNIC

    assert taken_back == 4
    reason = "another machine keeps taking 10.0.0.4, 172.20.136.140; taken back once in 10 min"
    assert len([line for line in holder.log.lines if reason in line]) == taken_back
    assert [(f.kind, f.text) for f in doctor(holder.mover) if f.subject == "group main"] == [(DEFECT, reason)]

    holder.mover.claim("main", 50)
    assert [f for f in doctor(holder.mover) if f.subject == "group main"] == []


def test_the_audit_reports_not_running_if_the_holder_cannot_reclaim_any_vip(holder):
    holder.lose(TRANSIT, POD1)
    holder.cloud.faults.append(Fault("PUT", "", 400, None, count=2))

    assert holder.audits(1) == [Outcome.NOT_RUNNING]


def test_a_repeatedly_redirected_route_is_reclaimed_every_ten_minutes(pair, account):
    pair.n2.claim("main", 30)
    # Wait until no read can be older than the claim.
    pair.clock.sleep(360)
    taken_back = 0

    for _ in range(8):
        pair.change("ReplaceRoute", RouteTableId=OWN_TABLE, DestinationCidrBlock=DESTINATION, NetworkInterfaceId=CLIENT)
        pair.clock.sleep(300)
        pair.audits(1)
        taken_back += account.target(OWN_TABLE, DESTINATION) == N2

    assert taken_back == 4


def in_hold_down(bench):
    """Let a peer take the group until this master yields. Return the function that runs the master for a minute."""
    bench.amend(nodes={**dict.fromkeys(VNICS.values(), "vr1"), OTHER_VNIC: "vr2"})
    bench.mover.claim("main", 50)
    minute = keepalived(bench)
    for _ in range(3):
        bench.lose(TRANSIT, POD1)
        minute()
    assert bench.cloud.vnic_of(POD1) == OTHER_VNIC
    return minute


@pytest.mark.parametrize("owner", [None, "ocid1.vnic.oc1..stranger"])
def test_a_vrrp_master_that_has_yielded_its_vips_to_a_peer_reclaims_them_as_soon_as_no_peer_has_them(bench, owner):
    minute = in_hold_down(bench)

    for vip in (TRANSIT, POD1):
        bench.cloud.move(vip, owner)
    minute()

    assert bench.cloud.vnic_of(POD1) == VNICS["ens5"]


def test_a_vrrp_master_with_an_outdated_configuration_claims_the_vips_as_soon_as_its_peer_has_failed(
    bench, monkeypatch
):
    minute = in_hold_down(bench)

    monkeypatch.setattr(bench.clock, "uptime", bench.clock.monotonic)
    bench.mover.withheld.renew({"main": [TRANSIT["address"], POD1["address"]]})
    minute()

    assert bench.cloud.vnic_of(POD1) == VNICS["ens5"]
