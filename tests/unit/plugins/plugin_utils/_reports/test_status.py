# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of the playbook status."""

from __future__ import annotations

import json
from typing import Any

from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import all_is_well, judge, tables


def vip(**values: Any) -> dict[str, Any]:
    """How a standby sees the VIP of a healthy cluster."""
    return {
        "name": "shop",
        "address": "192.0.2.50",
        "claimed": False,
        "claimed_seconds_ago": None,
        "pending": None,
        "local": "elsewhere",
        "cloud": "elsewhere",
        "cloud_node": "web1",
        "detail": "",
        "rival": None,
        **values,
    }


def node(*vips: dict[str, Any], **values: Any) -> dict[str, Any]:
    status = {
        "reasons": [],
        "groups": {"main": {"vips": list(vips)}},
        **values,
    }
    return {"rc": 0, "stdout": json.dumps(status)}


def lines_of(**answers):
    cluster = ClusterStatuses("web", list(answers))
    for name, answer in answers.items():
        cluster.add_result(name, answer)
    return [*tables([cluster]), *(judge(cluster).lines() or all_is_well([cluster]))]


HOLDER = node(vip(claimed=True, claimed_seconds_ago=10800, local="here", cloud="here"))


def test_a_healthy_cluster_shows_its_table_and_one_all_is_well_line() -> None:
    assert lines_of(web1=HOLDER, web2=node(vip())) == [
        "CLUSTER  VIP   ADDRESS     NODE  SINCE",
        "web      shop  192.0.2.50  web1  3 h",
        "All is well: each node would take over.",
    ]


def test_a_node_that_has_missed_a_change_is_reported_as_out_of_date() -> None:
    def having(revision: str, **values: Any) -> dict[str, Any]:
        return node(groups={"main": {"claimed": bool(values), "revision": revision, "vips": [vip(**values)]}})

    nodes = {
        "web1": having("new", claimed=True, local="here", cloud="here"),
        "web2": having("old"),
        "web3": having("new"),
    }

    assert lines_of(**nodes)[2:] == [
        "web2: would not take over: out of date: it has missed a change that is in force on web1",
        "  -> run site.yml",
    ]
    assert lines_of(web1=nodes["web1"], web3=nodes["web3"])[2:] == ["All is well: each node would take over."]


def test_a_vip_that_nobody_serves_is_shown() -> None:
    lines = lines_of(web1=node(vip(cloud_node=None)))

    assert lines[1].split() == ["web", "shop", "192.0.2.50", "nobody"]
    assert lines[2:] == [
        "nobody serves 192.0.2.50",
        "  -> if it lasts, run site.yml, which puts back the settings of the engine",
    ]
