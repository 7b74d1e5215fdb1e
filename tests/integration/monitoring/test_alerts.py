# SPDX-License-Identifier: GPL-3.0-or-later
"""Each alert fires for its cause, and no other alert does."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.integration.monitoring.promtool import needed, promtool

ROOT = Path(__file__).parents[3]
ALERTS = ROOT / "docs/monitoring/alerts.yml"

HOURS = 3
"""How long the recorded series are, a value a minute; the alerts are looked at when they end."""
MINUTES = HOURS * 60

pytestmark = [pytest.mark.slow, needed]


def series(name: str, instance: str, **labels: str) -> str:
    pairs = {"instance": instance, "job": "node", **labels}
    if name.startswith("cloudvip_"):
        pairs["vip_cluster"] = "web"
    return name + "{" + ",".join(f'{key}="{value}"' for key, value in pairs.items()) + "}"


def always(value: int) -> str:
    return f"{value}x{MINUTES}"


def recent(age: int) -> str:
    """Return a series of timestamps that are always `age` seconds old. promtool's clock starts at 0."""
    return f"{-age}+60x{MINUTES}"


def recorded() -> dict[str, str]:
    """Return the series of a healthy cluster, in which n1 is the holder, and n2 and n3 are standbys."""
    found: dict[str, str] = {}
    for instance, held in (("n1", 1), ("n2", 0), ("n3", 0)):
        found |= {
            series("cloudvip_takeover_ready", instance): always(1),
            series("cloudvip_standby", instance): always(0),
            series("cloudvip_maintenance", instance): always(0),
            series("cloudvip_cluster_nodes", instance): always(3),
            series("cloudvip_quorum_device", instance): always(1),
            series("cloudvip_check_success", instance, check="web"): always(1),
            series("cloudvip_group_held", instance, group="main"): always(held),
            # Half of the token's life of 20 minutes is over: it is about to be renewed.
            series("cloudvip_token_issued_timestamp_seconds", instance): recent(600),
            series("cloudvip_token_expiry_timestamp_seconds", instance): recent(-600),
            series("node_textfile_mtime_seconds", instance, file="/collector/cloudvip.prom"): recent(60),
            # A file of another exporter, whose age must raise no alert.
            series("node_textfile_mtime_seconds", instance, file="/collector/apt.prom"): always(0),
        }
    return found | {
        series("cloudvip_group_claimed_timestamp_seconds", "n1", group="main"): always(0),
        series("cloudvip_audit_timestamp_seconds", "n1", group="main"): recent(60),
    }


def fired(changes: dict[str, str | None], directory: Path) -> set[tuple[str, str]]:
    """Return the alerts that fire at the end of the changed series, each with its instance."""
    values = {name: value for name, value in (recorded() | changes).items() if value is not None}
    names = [rule["alert"] for rule in yaml.safe_load(ALERTS.read_text())["groups"][0]["rules"]]
    expected = [{"eval_time": f"{MINUTES}m", "alertname": name, "exp_alerts": []} for name in names]
    test: dict[str, Any] = {
        "interval": "1m",
        "input_series": [{"series": name, "values": value} for name, value in values.items()],
        "alert_rule_test": expected,
    }
    file = directory / "test.yml"
    file.write_text(yaml.safe_dump({"rule_files": [str(ALERTS)], "evaluation_interval": "1m", "tests": [test]}))
    code, text = promtool("test", "rules", file)
    # The test file expects no alert, so promtool prints each one that fires.
    found = set(re.findall(r'Labels:\{alertname="(\w+)"(?:[^}]*instance="(\w+)")?', text))
    assert bool(found) == bool(code), text
    return found


AUDIT = series("cloudvip_audit_timestamp_seconds", "n1", group="main")
CLAIM = series("cloudvip_group_claimed_timestamp_seconds", "n1", group="main")
ISSUED = series("cloudvip_token_issued_timestamp_seconds", "n2")
EXPIRY = series("cloudvip_token_expiry_timestamp_seconds", "n2")


def unable(*instances: str) -> dict[str, str | None]:
    """Return the series of nodes that cannot take over."""
    return {series("cloudvip_takeover_ready", instance): always(0) for instance in instances}


def failing(instance: str) -> dict[str, str | None]:
    return {**unable(instance), series("cloudvip_check_success", instance, check="web"): always(0)}


def in_standby(instance: str, minutes: int) -> dict[str, str | None]:
    return {**unable(instance), series("cloudvip_standby", instance): f"0x{MINUTES - minutes} 1x{minutes}"}


def gone(*instances: str) -> dict[str, str | None]:
    """Return the series of nodes that went down half an hour ago."""
    return {
        name: value.replace(f"x{MINUTES}", f"x{MINUTES - 30}") + " stale"
        for name, value in recorded().items()
        if any(f'instance="{instance}"' in name for instance in instances)
    }


def in_maintenance(instance: str, hours: int = 2) -> dict[str, str | None]:
    return {
        **failing(instance),
        **in_standby(instance, 120),
        series("cloudvip_defects", instance): always(1),
        series("cloudvip_maintenance", instance): always(1),
        series("cloudvip_maintenance_since_timestamp_seconds", instance): recent(hours * 3600),
    }


CAUSES: dict[str, tuple[dict[str, str | None], set[tuple[str, str]]]] = {
    "all is well": ({}, set()),
    "no node could take over but the holder": (unable("n2", "n3"), {("CloudvipNoSecondNode", "")}),
    "all nodes but the holder are gone": (gone("n2", "n3"), {("CloudvipNoSecondNode", "")}),
    "one of three nodes is gone": (gone("n1"), set()),
    "a node in standby for over an hour": (in_standby("n2", 70), {("CloudvipStandby", "n2")}),
    "a node in standby for less": (in_standby("n2", 50), set()),
    "the other node of a pair in standby": (
        {**gone("n3"), **in_standby("n2", 70)},
        {("CloudvipStandby", "n2"), ("CloudvipNoSecondNode", "")},
    ),
    "all but the holder in maintenance": ({**in_maintenance("n2"), **in_maintenance("n3")}, set()),
    "a node in maintenance that is switched off": (
        {**in_maintenance("n2"), **gone("n3"), series("cloudvip_maintenance", "n3"): f"1x{MINUTES - 30} stale"},
        set(),
    ),
    "one node in maintenance and another gone": (
        {**in_maintenance("n2"), **gone("n3")},
        {("CloudvipNoSecondNode", "")},
    ),
    "a forgotten maintenance": (in_maintenance("n2", 5), {("CloudvipMaintenanceForgotten", "n2")}),
    "a quorum device that does not answer": (
        {series("cloudvip_quorum_device", "n1"): always(0)},
        {("CloudvipQuorumDeviceSilent", "n1")},
    ),
    "a defect": ({series("cloudvip_defects", "n2"): always(1)}, {("CloudvipNotAllIsWell", "n2")}),
    "a holder that does not give way": (
        {series("cloudvip_group_stuck", "n1", group="main"): always(1)},
        {("CloudvipGroupStuck", "n1")},
    ),
    "flapping": ({series("cloudvip_group_flapping", "n1", group="main"): always(1)}, {("CloudvipGroupFlapping", "n1")}),
    "a full table": (
        {series("cloudvip_connection_table_usage_ratio", "n1"): always(1)},
        {("CloudvipConnectionTableFull", "n1")},
    ),
    "a pending VIP": (
        {series("cloudvip_vip_pending", "n1", group="main", vip="pod2", cause="link"): always(1)},
        {("CloudvipVipPending", "n1")},
    ),
    "an audit that is too old": ({AUDIT: recent(700)}, {("CloudvipAuditTooOld", "n1")}),
    "no audit since the claim": ({AUDIT: None}, {("CloudvipAuditTooOld", "n1")}),
    "a claim that is yet to be audited": ({AUDIT: None, CLAIM: recent(60)}, set()),
    "a token that was not renewed": ({ISSUED: recent(1000), EXPIRY: recent(-200)}, {("CloudvipTokenTooOld", "n2")}),
    "no token": ({ISSUED: always(0), EXPIRY: always(0)}, {("CloudvipTokenTooOld", "n2")}),
    "a check that fails on a standby": (failing("n2"), {("CloudvipStandbyCheckFails", "n2")}),
    # The engine is about to move the group.
    "a check that fails on the holder": (failing("n1"), set()),
    "a check of one group that fails on the holder of another": (
        {
            series("cloudvip_check_success", "n1", check="api", group="api"): always(0),
            series("cloudvip_group_held", "n1", group="api"): always(0),
        },
        {("CloudvipStandbyCheckFails", "n1")},
    ),
    "metrics that are no longer written": (
        {series("node_textfile_mtime_seconds", "n2", file="/collector/cloudvip.prom"): recent(400)},
        {("CloudvipMetricsTooOld", "n2")},
    ),
}


@pytest.mark.parametrize("cause", CAUSES)
def test_an_alert_fires_for_its_cause_and_for_nothing_else(cause: str, tmp_path: Path) -> None:
    changes, expected = CAUSES[cause]

    assert fired(changes, tmp_path) == expected
