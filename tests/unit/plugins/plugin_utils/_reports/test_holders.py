# SPDX-License-Identifier: GPL-3.0-or-later
"""The table at the end of a run."""

from __future__ import annotations

import json
from typing import Any

from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.nodes import vip_holders


def said(**places: str) -> dict[str, Any]:
    vips = [{"address": address.replace("_", "."), "cloud": cloud} for address, cloud in places.items()]
    return {"__vip_agent_status": {"stdout": json.dumps({"groups": {"main": {"vips": vips}}})}}


def test_the_table_names_the_node_that_has_each_vip() -> None:
    vips = [{"name": "shop", "address": "192.0.2.50"}, {"name": "mail", "address": "192.0.2.9"}]
    model = {"cluster": "web", "nodes": ["web1", "web2"], "groups": [{"name": "main", "vips": vips}]}
    hostvars = {
        "web1": {"node_built_model": model, **said(**{"192_0_2_50": "elsewhere", "192_0_2_9": "elsewhere"})},
        "web2": said(**{"192_0_2_50": "here", "192_0_2_9": "unknown"}),
    }

    assert vip_holders(["web1", "web2"], hostvars) == [
        "CLUSTER  VIP   ADDRESS     NODE",
        "web      shop  192.0.2.50  web2",
        "web      mail  192.0.2.9   unknown",
    ]
