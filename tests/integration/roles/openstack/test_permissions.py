# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry point `permissions` of the role `openstack`, without a cloud."""

import pytest

from tests.integration.playing import play
from tests.unit.interpreter import OPENSTACK_SDK
from tests.unit.plugins.plugin_utils._provisioning.test_openstack import VNICS

SHOP = {"name": "shop", "address": "192.0.2.50", "prefix": 24}
pytestmark = pytest.mark.ansible


def test_module_defaults_apply_where_the_inventory_sets_no_option(tmp_path):
    (tmp_path / "clouds.yaml").write_text("clouds: {}")
    defaults = {"cloud": "{{ 'of-the-' + 'play' }}", "config_file": "/nonexistent"}
    tasks = [
        {"set_fact": {"cloudvip_vnic": "{{ test_vnic }}", "cacheable": True}},
        {"include_role": {"name": "cloudvip.ha.openstack", "tasks_from": "permissions"}},
        {"debug": {"var": "openstack_failures"}},
    ]
    keywords = {"hosts": "all", "gather_facts": False, "module_defaults": {"group/cloudvip.ha.openstack": defaults}}
    hosts = {node: {"test_vnic": fact} for node, fact in VNICS.items()}

    played = play(
        tmp_path,
        [{**keywords, "tasks": tasks}],
        {"all": {"hosts": hosts}},
        sdk=OPENSTACK_SDK,
        cloudvip_cluster="web",
        cloudvip_nodes=list(VNICS),
        cloudvip_vips=[SHOP],
        cloudvip_openstack_config_file=str(tmp_path / "clouds.yaml"),
    )

    assert played.good, played.output
    assert "of-the-play" in played.output
    assert "/nonexistent" not in played.output
