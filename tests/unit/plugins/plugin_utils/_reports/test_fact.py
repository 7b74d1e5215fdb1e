# SPDX-License-Identifier: GPL-3.0-or-later
"""The fact cloudvip_status."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.fact import status_fact
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import judge

from tests.unit.plugins.plugin_utils._reports.test_verdict import HOLDER, TOLERATED, WELL, cluster, node


def test_a_vip_has_its_address_group_holder_and_public_ip() -> None:
    pair = cluster(node(), HOLDER)
    pair.add_examined({"public": {"192.0.2.50": "203.0.113.7"}})

    shop = {"address": "192.0.2.50", "group": "a", "holder": "n2", "public_ip": "203.0.113.7", "pending": None}
    assert status_fact(judge(pair)) == {"well": True, "problems": [], "vips": {"shop": shop}}


@pytest.mark.parametrize("name", [*WELL, *TOLERATED])
def test_a_cluster_is_well_exactly_without_problems_even_if_a_run_tolerates_them(name: str) -> None:
    fact = status_fact(judge({**WELL, **TOLERATED}[name]))

    assert (fact["well"], not fact["problems"]) == (name in WELL, name in WELL)


@pytest.mark.parametrize("holds", [False, True])
def test_a_vip_on_no_node_or_on_two_has_no_holder(holds: bool) -> None:
    fact = status_fact(judge(cluster(node(holds), node(holds))))

    assert (fact["well"], fact["vips"]["shop"]["holder"]) == (False, None)


def test_a_pending_vip_has_the_reason_of_its_holder() -> None:
    holder = node(holds=True)
    holder["groups"]["a"]["vips"][0]["pending"] = "the cloud has refused"

    assert status_fact(judge(cluster(holder, node())))["vips"]["shop"]["pending"] == "the cloud has refused"
