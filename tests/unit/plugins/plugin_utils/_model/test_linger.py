# SPDX-License-Identifier: GPL-3.0-or-later
"""Which groups linger (the old holder keeps answering during a planned move), and which interfaces get strict ARP."""

import pytest

from tests.unit.plugins.models import vip_model
from tests.unit.plugins.plugin_utils._model.test_ordinary_hosts import DMZ, WEB, inputs

VIPS = [WEB, {**DMZ, "group": "dmz"}]


@pytest.mark.parametrize(
    ("settings", "groups", "interfaces"),
    [
        ({}, ["main", "dmz"], ["eth0", "eth0.3"]),
        ({"engine": "keepalived"}, ["main", "dmz"], ["eth0", "eth0.3"]),
        ({"services": [{"name": "web", "unit": "nginx", "essential": False}]}, ["dmz"], ["eth0.3"]),
        ({"linger": "no"}, [], []),
        ({"engine": "external"}, [], []),
    ],
)
def test_the_old_holder_keeps_answering_during_a_move_only_for_vip_groups_without_services(
    settings, groups, interfaces
):
    model = vip_model(VIPS, **inputs(), **settings)

    assert (model["lingering"], model["strict_arp"]) == (groups, {"n1": interfaces, "n2": interfaces})


def test_an_interface_that_answers_arp_for_other_interfaces_does_not_get_strict_arp():
    given = inputs()
    given["vnics"]["n1"]["vnics"][0]["answers_for_others"] = True

    assert vip_model(VIPS, **given)["strict_arp"] == {"n1": ["eth0.3"], "n2": ["eth0", "eth0.3"]}
