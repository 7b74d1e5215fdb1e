# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers in the emulated OCI on whose VNICs the source/destination check has been switched back on."""

import json
from types import SimpleNamespace

import pytest
from cloudvip.base.findings import Level
from cloudvip.base.fitness import DEGRADED, NO_FORWARDING
from cloudvip.policy.fitness import fitness_of, probe
from cloudvip.report.doctor import doctor, local_verdict
from cloudvip.report.verdict import NodeVerdict

from tests.unit.agent.fakes import POD1

pytestmark = pytest.mark.usefixtures("root")


def fitness(node):
    config = node.mover.config()
    return fitness_of(node.mover, config, SimpleNamespace(preempts=bool), probe(node.mover, config))["main"]


def would_take_over(node):
    return json.loads(node.run("status", "--json")[1])["would_take_over"]


def test_doctor_fails_and_names_the_vnic_whose_source_dest_check_is_on(router):
    router.check_source("ens5", True)

    status, output, _ = router.run("doctor")

    assert status == 1
    assert "source/destination check of ens5" in output
    assert router.vnic("ens5") in output
    assert "ens3" not in output


def test_status_and_metrics_show_a_change_of_the_source_dest_check_as_soon_as_doctor_has_seen_it(router):
    assert would_take_over(router)

    router.check_source("ens5", True)
    doctor(router.mover)

    assert (fitness(router).flaws, fitness(router).losses) == ((DEGRADED,), {(POD1["address"], NO_FORWARDING)})
    assert would_take_over(router) is False
    metrics = router.run("metrics")[1]
    assert 'cloudvip_takeover_ready{vip_cluster=""} 0' in metrics
    assert 'cloudvip_defects{vip_cluster=""} 1' in metrics

    router.check_source("ens5", False)
    doctor(router.mover)

    assert (fitness(router).flaws, would_take_over(router)) == ((), True)


def test_status_notices_after_20_seconds_that_the_source_dest_check_is_off_again(router):
    router.check_source("ens5", True)
    assert would_take_over(router) is False
    router.check_source("ens5", False)

    router.clock.sleep(21)

    assert would_take_over(router)


def test_the_probes_of_the_health_service_do_not_call_the_cloud(router):
    router.check_source("ens5", True)
    doctor(router.mover)
    router.lab.events.clear()

    assert fitness(router).has(DEGRADED)
    assert local_verdict(router.mover, router.mover.config()).would_take_over is False
    assert router.calls("GET", "/") == 0


@pytest.mark.parametrize("is_on", [False, True])
def test_a_source_dest_check_that_cannot_be_read_keeps_its_last_known_state(router, is_on):
    router.check_source("ens5", is_on)
    doctor(router.mover)
    router.check_source("ens5", not is_on)
    router.lab.fault(effect="status", status=503, service="api", path="/vnics/")

    findings = doctor(router.mover)

    assert ["503" in each.text for each in findings if each.level is Level.WARNING] == [True, True]
    assert (NodeVerdict(findings).would_take_over, fitness(router).has(DEGRADED)) == (not is_on, is_on)


def test_a_slow_read_of_the_source_dest_check_does_not_overwrite_a_later_result(router, monkeypatch):
    def repair_meanwhile(*arguments):
        monkeypatch.setattr(router.mover, "cloud", connect)
        yield from list(driver.examine_source_checks(*arguments))
        router.clock.sleep(1)
        router.check_source("ens5", False)
        doctor(router.mover)

    router.check_source("ens5", True)
    connect, driver = router.mover.cloud, router.mover.cloud(router.mover.config())
    slow = SimpleNamespace(examine=driver.examine, holders=driver.holders, examine_source_checks=repair_meanwhile)
    monkeypatch.setattr(router.mover, "cloud", lambda _: slow)

    doctor(router.mover)

    assert fitness(router).flaws == ()


@pytest.mark.parametrize("routed", [[], ["main"]], ids=["a server", "a router"])
def test_an_interface_that_routes_nothing_may_have_the_source_dest_check_on(router, routed):
    router.check_source("ens5", True)
    doctor(router.mover)
    router.routing = {"router": bool(routed), "routed_groups": routed}
    groups = {"main": router.vips[:1], "web": router.vips[1:]}
    router.configure({name: {"revision": "r1", "vips": vips} for name, vips in groups.items()})
    router.lab.events.clear()

    assert {finding.level for finding in doctor(router.mover)} == {Level.OK}
    assert router.calls("GET", "/vnics/ocid") == len(routed)
