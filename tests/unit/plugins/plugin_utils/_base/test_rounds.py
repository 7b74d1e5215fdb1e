# SPDX-License-Identifier: GPL-3.0-or-later
"""The polling rounds of a wait for several nodes."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.rounds import pause, rounds


@pytest.mark.parametrize("limit", [0, 1, 120, 10_800])
@pytest.mark.parametrize("asking", [0, 0.5, 30])
def test_there_are_enough_polling_rounds_to_reach_the_timeout_however_fast_the_nodes_answer(limit, asking):
    waited = 0
    for _ in rounds(limit, 2):
        waited += pause(waited, 2) + asking

    assert waited >= limit
    assert len(rounds(limit, 2)) < 100
