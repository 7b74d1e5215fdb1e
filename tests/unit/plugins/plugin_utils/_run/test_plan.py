# SPDX-License-Identifier: GPL-3.0-or-later
"""Which roles a run plays."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.plan import roles_with_work

from tests.unit.plugins.action.acting import said
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

VIP = {"address": "192.0.2.50", "bindings": {name: {"vnic_id": name} for name in ("n1", "n2")}}
MODEL = {"cluster": "web", "engine": "pacemaker", "nodes": ["n1", "n2"], "groups": [{"name": "a", "vips": [VIP]}]}
SWITCHING = ["vip_agent", "pacemaker"]
ALL = ["node", "firewall", *SWITCHING]


def surveyed(work=(), outdated=(), claimed_revision="r1", **more):
    status = node(**more)
    status["groups"]["a"]["claimed_revision"] = claimed_revision
    status["groups"]["a"]["vips"][0] |= {"wanted": True, "interface": "ens3", "cloud_vnic_id": "n1"}
    return {"work": {role: ["why"] for role in work}, "outdated": outdated, "answer": {} if work else said(status)}


@pytest.mark.parametrize(
    ("holder", "standby", "roles"),
    [
        ({}, {}, []),
        ({"outdated": ["node"]}, {}, []),
        ({}, {"work": ["pacemaker"]}, SWITCHING),
        ({"work": ["firewall"]}, {}, ["firewall", *SWITCHING]),
        ({"outdated": ["node"]}, {"work": ["vip_agent"]}, ["node", *SWITCHING]),
        ({}, {"defects": [{"text": "why", "remedy": "run site.yml"}]}, ALL),
        ({}, {"warnings": ["why"]}, ALL),
        ({"claimed_revision": "r0"}, {}, ALL),
    ],
)
def test_a_run_ends_early_only_if_nothing_differs_and_all_is_well(holder, standby, roles):
    assert roles_with_work(MODEL, {"n1": surveyed(holds=True, **holder), "n2": surveyed(**standby)}) == roles
