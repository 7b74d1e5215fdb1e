# SPDX-License-Identifier: GPL-3.0-or-later
"""A stale inventory takes nothing from a running cluster."""

from tests.lab.pair.story import KEEPALIVED, VIP
from tests.lab.support.recipe import on


@on(KEEPALIVED)
def test_an_inventory_without_the_served_vip_and_the_engine_is_refused_also_in_check_mode(cluster, traffic):
    cluster.settings["cloudvip_vips"] = [{"name": "other", "address": "10.10.1.51/24"}]
    del cluster.settings["cloudvip_engine"]

    for call in (("site.yml", "--check"), ("playbooks/vips.yml",)):
        play = cluster.play(*call)
        assert (play.returncode, set(play.changed.values())) == (2, {0}), play.failure
        assert f"{{name: app, address: '{VIP}/24', state: absent}}" in play.output
        assert "Restore cloudvip_engine: keepalived" in play.output

    assert (traffic.lost(), cluster.moves()) == ({}, [])
