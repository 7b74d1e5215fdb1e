# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that has missed a configuration change: how it finds out from its peers, and which VIPs it then serves."""

import json
from unittest.mock import Mock

import pytest
from cloudvip.base.fitness import UNFIT, Fitness
from cloudvip.base.generation import Generation, generation_of
from cloudvip.base.model import Outcome
from cloudvip.engines.exchange import HealthExchange, HealthMessage, decode
from cloudvip.policy import health
from cloudvip.policy.health_loop import HealthLoop
from cloudvip.report.doctor import doctor
from cloudvip.report.metrics import metrics

from tests.unit.agent.fakes import POD1, TRANSIT

STAYING, LEAVING = TRANSIT["address"], POD1["address"]
SPLIT = {"main": [STAYING], "apart": [LEAVING]}


def peer(number=2, digest="new", groups=SPLIT, held=(), flaws=(), router=1):
    generation = Generation(number, digest, "vips")
    sent = HealthMessage("", {"main": Fitness(flaws)}, (), generation, groups, {"main": router}, held)
    return decode(sent.encode())


class Node(HealthExchange):
    """A node of generation 1, whose group `main` has both VIPs."""

    def __init__(self, bench):
        self.bench, self.mover, self.others, self.router = bench, bench.mover, {}, 1
        self.update(1, "old", TRANSIT, POD1)

    def update(self, number, digest, *vips, former=None, **groups):
        self.bench.configure(*vips, **groups)
        self.bench.amend(generation={"number": number, "digest": digest}, former_groups=former)
        self.restart()

    def restart(self):
        self._watcher = HealthLoop(self.mover, self.mover.config(), Mock(), self)

    def query(self):
        return self.others

    def routers(self):
        return {"main": self.router}

    def publish(self, own, last_choice, seconds):
        self.told, self.last_choice = own, set(last_choice)
        self.bench.clock.frozen += seconds

    def hear(self, seconds=2, **others):
        self.others = others
        for _ in range(seconds // 2):
            self._watcher.step(has_changed=False)

    def claim(self, group="main"):
        return self.mover.claim(group, 30).outcome

    @property
    def served(self):
        return {address for address in (STAYING, LEAVING) if self.bench.has(address)}

    @property
    def failures(self):
        return [(f.level.value, f.remedy) for f in doctor(self.mover) if f.kind == "out of date"]


@pytest.fixture
def stale(bench):
    return Node(bench)


def test_a_node_that_missed_a_configuration_change_is_reported_as_unfit_until_it_is_updated(stale):
    stale.hear(vr2=peer())
    stale.restart()
    stale.hear(60)

    assert stale.failures == [("failure", "run site.yml")]
    assert 'cloudvip_out_of_date{vip_cluster=""} 1' in metrics(stale.mover)
    assert stale.last_choice == {"main"}

    stale.update(2, "new", TRANSIT, apart=[POD1])
    assert stale.failures == []
    stale.hear()
    assert stale.last_choice == set()


def test_a_node_detects_that_it_missed_a_configuration_change_even_with_a_full_disk(stale, monkeypatch):
    monkeypatch.setattr(stale.mover.durable, "write", Mock(side_effect=OSError("No space left on device")))

    stale.hear(vr2=peer())

    assert stale.failures


def test_a_node_that_missed_a_configuration_change_is_fit_again_once_the_change_is_reverted(stale):
    stale.hear(vr2=peer())
    stale.hear(vr2=peer(3, "old"))

    assert stale.failures == []


def test_a_node_whose_configuration_has_diverged_from_its_peer_s_is_unfit_but_keeps_its_vips(stale):
    stale.hear(vr2=peer(1, held=["apart"]))
    stale.claim()

    assert stale.failures
    assert stale.served == {STAYING, LEAVING}


def test_a_peer_without_a_configuration_serial_number_counts_as_outdated_only_if_its_vips_differ(stale):
    own = generation_of(stale.mover.config())

    def released(revision):
        message = {"revision": revision, "unserved": {}, "why": "", "connections": "", "ineligible": []}
        return decode(json.dumps(message).encode())

    stale.hear(vr2=released("other"))

    assert stale.failures == []
    assert released("other").generation.has_missed(own)
    assert not released(own.vips).generation.has_missed(own)


@pytest.mark.parametrize("groups", [SPLIT, {"main": [STAYING]}], ids=["in another group", "removed"])
def test_a_node_with_an_old_configuration_claims_a_since_removed_vip_only_after_the_updated_peer_dies(stale, groups):
    stale.hear(60, vr2=peer(groups=groups))

    assert stale.claim() is Outcome.SUCCESS
    stale.hear(60, vr2=peer(groups=groups))
    assert stale.served == {STAYING}
    stale.hear(12)
    assert stale.served == {STAYING, LEAVING}


def test_a_node_with_an_old_configuration_releases_a_regrouped_vip_only_when_an_updated_peer_serves_it(stale):
    stale.claim()

    stale.hear(60, vr2=peer())
    assert stale.served == {STAYING, LEAVING}
    stale.hear(vr2=peer(held=["apart"]))
    assert stale.served == {STAYING}


def test_a_node_with_an_old_configuration_releases_a_vip_group_that_a_peer_serves_under_a_new_name(stale):
    stale.claim()
    stale.hear(vr2=peer(groups={"renamed": [STAYING, LEAVING]}, held=["renamed"]))

    assert stale.claim() is Outcome.FAILED
    assert stale.served == set()


def test_a_node_that_catches_up_on_a_vip_group_s_rename_claims_the_vips_only_under_the_new_name(stale):
    current = peer(groups={"renamed": [STAYING, LEAVING]}, held=["renamed"])
    stale.hear(vr2=current)
    stale.update(2, "new", renamed=[TRANSIT, POD1], former={"main": [STAYING, LEAVING]})
    stale.hear(60, vr2=current)

    assert stale.claim() is Outcome.FAILED
    assert stale.claim("renamed") is Outcome.SUCCESS


@pytest.mark.parametrize("holds", [True, False], ids=["holder", "standby"])
def test_a_playbook_run_that_has_reconfigured_only_the_peer_takes_no_vip_from_this_node(stale, holds):
    if holds:
        stale.claim()

    stale.hear(60, vr2=peer(groups={"main": [STAYING, LEAVING], "other": [LEAVING]}, held=["other"]))
    if not holds:
        stale.claim()

    assert stale.served == {STAYING, LEAVING}


def test_the_health_service_does_not_apply_a_new_vip_configuration_before_the_cluster_manager_does(stale):
    stale.claim()
    stale.update(2, "new", TRANSIT, apart=[POD1], former={"main": [LEAVING]})
    stale.hear(60, vr2=peer())

    assert stale.served == {STAYING, LEAVING}


def test_a_node_asks_its_peers_for_missed_configuration_changes_before_the_cluster_manager_starts(stale, monkeypatch):
    monkeypatch.setattr(health, "active_engine", lambda _: Mock(exchange=lambda *_: stale))
    stale.others = {"vr2": peer(groups={})}

    health.compare_once(stale.mover)

    assert stale.last_choice == {"main"}
    assert stale.claim() is Outcome.FAILED


def test_a_node_forgets_a_newer_configuration_version_that_its_peer_no_longer_reports(stale):
    stale.hear(vr2=peer(2**53))
    stale.hear(vr2=peer(1, "old"))

    assert stale.failures == []


def test_a_node_with_an_old_configuration_keeps_all_vips_if_the_updated_peer_is_unfit(stale):
    stale.hear(vr2=peer(flaws=(UNFIT,)))
    stale.claim()

    assert stale.served == {STAYING, LEAVING}


def test_a_node_with_an_old_vrrp_router_id_leaves_the_vips_to_its_peer_until_keepalived_has_the_new_id(stale):
    holder = peer(groups={"main": [STAYING, LEAVING]}, held=["main"], router=2)
    stale.claim()
    stale.hear(vr2=holder)
    assert (stale.claim(), stale.served) == (Outcome.FAILED, set())

    stale.update(2, "new", TRANSIT, POD1)
    stale.hear(60, vr2=holder)
    assert stale.claim() is Outcome.FAILED

    stale.router = 2
    stale.hear(12, vr2=holder)
    assert stale.claim() is Outcome.SUCCESS


@pytest.mark.parametrize(("holder", "outcome"), [("10.0.1.3", Outcome.SUCCESS), ("10.0.1.4", Outcome.FAILED)])
def test_a_node_with_an_old_configuration_leaves_the_vips_to_a_newly_added_node_that_it_does_not_know(
    stale, holder, outcome
):
    stale.bench.amend(site={"addresses": {"vr2": "10.0.1.2", "vr3": "10.0.1.3"}})
    stale.restart()
    stale.hear(vr2=peer()._replace(holders={"main": holder}))

    assert stale.claim() is outcome
