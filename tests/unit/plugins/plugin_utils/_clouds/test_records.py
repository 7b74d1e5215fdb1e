# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's table of clouds agrees with the agent's."""

from __future__ import annotations

from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds import CLOUDS
from cloudvip import clouds


def test_the_controller_and_the_agent_agree_on_which_clouds_deliver_a_vip_to_only_one_node() -> None:
    assert {name: cloud.exclusive for name, cloud in CLOUDS.items()} == {
        name: cloud.exclusive for name, cloud in clouds.CLOUDS.items()
    }
