# SPDX-License-Identifier: GPL-3.0-or-later
"""The dashboard can be imported, and shows metrics that exist."""

from __future__ import annotations

import json
import re
from itertools import combinations, product
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.integration.monitoring.promtool import needed, promtool

pytestmark = pytest.mark.slow
ROOT = Path(__file__).parents[3]
DASHBOARD: dict[str, Any] = json.loads((ROOT / "docs/monitoring/dashboard.json").read_text())
PANELS: list[dict[str, Any]] = DASHBOARD["panels"]
QUERIES = [target["expr"] for panel in PANELS for target in panel["targets"]]
PROGRAM = (ROOT / "agent/cloudvip/report/metrics.py").read_text()


def exported() -> set[str]:
    names = set(re.findall(r'"(cloudvip_[a-z_]+)"', PROGRAM))
    return names | {f"cloudvip_token_{what}_timestamp_seconds" for what in ("issued", "expiry")}


def metrics(text: str) -> set[str]:
    return {re.sub("_(bucket|sum|count)$", "", name) for name in re.findall(r"\bcloudvip_[a-z_]+", text)}


def test_the_agent_exports_every_metric_that_the_dashboard_and_the_alerts_use() -> None:
    rules = yaml.safe_load((ROOT / "docs/monitoring/alerts.yml").read_text())["groups"][0]["rules"]

    asked = metrics(" ".join([*QUERIES, *(rule["expr"] for rule in rules)]))

    assert len(asked) > 5
    assert asked <= exported()


def test_every_panel_uses_the_selected_data_source_and_cluster() -> None:
    variables = {variable["name"] for variable in DASHBOARD["templating"]["list"]}

    assert variables == {"source", "cluster"}
    assert all(panel["datasource"]["uid"] == "${source}" for panel in PANELS)
    assert all('vip_cluster=~"$cluster"' in query for query in QUERIES)


def test_panels_have_unique_ids_and_do_not_overlap() -> None:
    def cells(panel: dict[str, Any]) -> set[tuple[int, int]]:
        place = panel["gridPos"]
        assert place["x"] + place["w"] <= 24
        return set(product(range(place["x"], place["x"] + place["w"]), range(place["y"], place["y"] + place["h"])))

    assert len({panel["id"] for panel in PANELS}) == len(PANELS)
    assert all(cells(one).isdisjoint(cells(other)) for one, other in combinations(PANELS, 2))


@needed
def test_prometheus_understands_every_query(tmp_path: Path) -> None:
    plain = [query.replace("$__range", "1h").replace("$cluster", ".*") for query in QUERIES]
    rules = [{"record": f"panel:{number}", "expr": query} for number, query in enumerate(plain)]
    file = tmp_path / "rules.yml"
    file.write_text(yaml.safe_dump({"groups": [{"name": "dashboard", "rules": rules}]}))

    code, said = promtool("check", "rules", file)

    assert code == 0, said
