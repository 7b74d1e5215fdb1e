# SPDX-License-Identifier: GPL-3.0-or-later
"""A failure or a ban that keeps one VIP group off a node does not keep the other groups off it."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations import move
from cloudvip.base import process
from cloudvip.engines.pacemaker.steering import PacemakerSteering
from cloudvip.engines.registry import engine_status
from cloudvip.engines.steering import MoveError
from cloudvip.report.doctor import local_verdict

from tests.unit.agent.engines.test_engine import CIB, SERVICES, systemd
from tests.unit.agent.fakes import POD1, TRANSIT
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

__all__ = ["systemd"]

OTHER = (
    """<resource id="cloudvip-other" resource_agent="ocf:cloudvip:vips" role="Started"><node name="n1"/></resource>"""
)
FAILED = '<resource_history id="{}" migration-threshold="1" fail-count="1"/><resource_history'
BAN = 'resource="{}"'
# Changes of crm_mon's output that keep the group `main` off n2.
OBSTACLES = {
    "failed service": ("<resource_history", FAILED.format("cloudvip.service.web")),
    "failed claim": ('fail-count="0"', 'fail-count="1"'),
    "banned service": ('resource="web"', BAN.format("cloudvip.service.web")),
    "banned services": ('resource="web"', BAN.format("cloudvip.services.main")),
    "banned VIPs": ('resource="web"', BAN.format("cloudvip-main")),
}


@pytest.fixture
def shown(bench, systemd, monkeypatch):
    """The output of Pacemaker's tools on n2. The scheduler would start only the group `other` there."""
    del systemd
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", engine_status)
    bench.configure(TRANSIT, other=[POD1])
    found, run = {}, process.run
    found["crm_mon"] = SERVICES.replace("</resources>", OTHER + "</resources>")
    found["cibadmin"] = CIB.replace("</cib>", CIB.replace("main", "other").removeprefix("<cib>"))
    found["crm_simulate"] = "Revised Cluster Status:\n  * cloudvip-other\t(ocf:cloudvip:vips):\t Started n2"
    monkeypatch.setattr(
        process, "run", lambda argv, *a, **k: found[argv[0]].encode() if argv[0] in found else run(argv, *a, **k)
    )
    return found


def objections(bench, group):
    found = local_verdict(bench.mover, bench.mover.config()).objections()
    return [each.text for each in found if each.concerns(group)]


@pytest.mark.parametrize("change", OBSTACLES.values(), ids=OBSTACLES)
def test_a_failure_or_ban_of_one_vip_group_on_the_target_does_not_block_moves_of_other_groups(bench, shown, change):
    shown["crm_mon"] = shown["crm_mon"].replace(*change)

    assert (len(objections(bench, "main")), objections(bench, "other")) == (1, [])
    assert PacemakerSteering("other", "n2").target == "n2"
    with pytest.raises(MoveError, match="n2 would not take over"):
        PacemakerSteering("main", "n2")


@pytest.mark.usefixtures("shown")
def test_a_failed_failover_simulation_concerns_only_the_vip_group_that_would_not_start(bench):
    assert (len(objections(bench, "main")), objections(bench, "other")) == (1, [])


def test_the_failover_of_a_vip_group_is_still_simulated_when_a_service_of_another_group_has_failed(bench, shown):
    shown["crm_mon"], shown["crm_simulate"] = shown["crm_mon"].replace(*OBSTACLES["failed service"]), ""

    assert "would not start" in objections(bench, "other")[0]


def test_a_systemd_unit_that_cannot_run_on_a_node_blocks_the_takeover_of_its_own_vip_group_only(bench, shown):
    bench.amend(services={"main": [{"unit": "web", "essential": True}]})
    shown["crm_simulate"] += "".join(
        f"\n * {name} (a): Started n2" for name in ("cloudvip-main", "cloudvip.service.disk")
    )

    assert ("cannot run here" in objections(bench, "main")[0], objections(bench, "other")) == (True, [])


def test_a_move_prefers_a_target_on_which_only_a_service_of_another_vip_group_has_failed():
    def answer(holds=False, failed="", of_group=()):
        said = node(holds, failed_services=[failed] if failed else [])
        said["groups"]["a"].update(lingering=None, failed_services=of_group)
        return {"rc": 0, "stdout": json.dumps({**said, "maintenance": None})}

    answers = {"n1": answer(holds=True), "n2": answer(failed="web", of_group=["web"]), "n3": answer(failed="db")}

    assert move.plan(answers, "", "")["moves"][0]["target"] == "n3"
