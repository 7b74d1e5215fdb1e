# SPDX-License-Identifier: GPL-3.0-or-later
"""For how long a node distrusts its engine after its own address was missing."""

from types import SimpleNamespace

import pytest
from cloudvip.core.address import isolation_reason

from tests.unit.agent.fakes import FakeClock


@pytest.mark.parametrize("step", [0, 86400, -86400])
def test_a_node_counts_as_isolated_for_30_seconds_after_its_address_is_back_whatever_its_clock_does(state, step):
    config, clock = SimpleNamespace(node="n1", elector=None, site={"addresses": {"n1": "10.0.0.1"}}), FakeClock()
    interfaces, now = [SimpleNamespace(addresses={"10.0.0.1": [24]})], clock.now
    assert "has lost its address" in isolation_reason(config, [], state, clock)
    clock.now = lambda: now() + step

    clock.sleep(29)
    assert "only just" in isolation_reason(config, interfaces, state, clock)
    clock.sleep(2)
    assert isolation_reason(config, interfaces, state, clock) == ""
