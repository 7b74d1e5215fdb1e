# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence device of each node, as people write it."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.fencing import device
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.devices import fence_devices

from tests.unit.plugins.plugin_utils._model.test_elector import reviewed

FIRST = {"agent": "fence_ipmilan", "options": {"ip": "192.0.2.1", "password": "canary", "lanplus": True}}
SECOND = {"agent": "stonith:fence_pve", "options": {"plug": 102, "password": "canary"}}
DISK = {"name": "data", "agent": "ocf:heartbeat:Filesystem"}


def review(second=SECOND, **shared):
    return reviewed({"fence_device": FIRST}, {"fence_device": second}, **{"fencing": "devices", **shared})


def test_a_disk_can_follow_a_vip_and_neither_the_model_nor_the_cluster_gets_a_password():
    model = review(services=[DISK])["model"]

    assert model["fence_agents"] == {"n1": "fence_ipmilan", "n2": "fence_pve"}
    assert device(model)["params"]["pcmk_host_map"] == "n1:n1;n2:n2"
    assert "canary" not in json.dumps(model)


def test_the_nodes_get_the_options_as_an_agent_reads_them():
    hostvars = {"n1": {"cloudvip_fence_device": json.dumps(FIRST)}, "n2": {"cloudvip_fence_device": SECOND}}

    found = fence_devices(["n1", "n2"], hostvars)

    assert (found["n1"]["options"]["lanplus"], found["n2"]["options"]["plug"]) == ("1", "102")
    assert found["n1"]["secrets"] == ["canary"]


@pytest.mark.parametrize(
    ("second", "shared", "expected"),
    [
        (None, {}, "cloudvip_fence_device of n2 is not set"),
        (FIRST, {}, "the same for n1 and n2"),
        ({**SECOND, "agent": "fence_sbd"}, {}, "reads and switches the power"),
        ({**SECOND, "agent": "../../bin/sh -c canary"}, {}, "a fence agent, such as"),
        ({**SECOND, "password": "canary"}, {}, "there is no such key"),
        ({**SECOND, "options": "kg canary"}, {}, "a mapping"),
        ({**SECOND, "options": {"kg:canary": None}}, {}, "is a space missing"),
        ({**SECOND, "options": {"plug": "canary\naction=off"}}, {}, "one line of text"),
        ({**SECOND, "options": {"action": "on"}}, {}, "no such option"),
        ("{agent: fence_pve, options: {kg: canary}", {}, "what switches the node off"),
        (SECOND, {"engine": "keepalived"}, "only Pacemaker fences"),
        (SECOND, {"fencing": "none"}, "cloudvip_fencing: devices beside it"),
    ],
)
def test_what_cannot_work_is_refused_without_its_secrets(second, shared, expected):
    (problem,) = review(second, **shared)["problems"]

    assert expected in problem
    assert "canary" not in problem
