# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of the clouds on the controller and that of the program on the nodes say the same."""

from __future__ import annotations

from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds import CLOUDS
from cloudvip import clouds


def test_a_cloud_is_exclusive_on_the_controller_if_it_is_on_the_nodes() -> None:
    assert {name: cloud.exclusive for name, cloud in CLOUDS.items()} == {
        name: cloud.exclusive for name, cloud in clouds.CLOUDS.items()
    }
