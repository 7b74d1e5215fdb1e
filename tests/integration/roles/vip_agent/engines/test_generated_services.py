# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated services run or fail over as the manual describes, with Pacemaker's real scheduler."""

import pytest

from tests.integration.roles.vip_agent.engines.simulated_pacemaker import IS_AVAILABLE, SimulatedPacemaker
from tests.unit.roles.vip_agent.supervision.cases import draw
from tests.unit.roles.vip_agent.supervision.examples import drawn, named
from tests.unit.roles.vip_agent.supervision.properties import check

pytestmark = pytest.mark.skipif(not IS_AVAILABLE, reason="needs crm_simulate, which make test-tools unpacks")


@named
def test_a_typical_service_is_served_or_fails_over(case, monkeypatch, tmp_path):
    check(case, SimulatedPacemaker, monkeypatch, tmp_path)


@drawn(in_ci=50)
def test_drawn_services_are_served_or_fail_over(seeds, monkeypatch, tmp_path):
    for seed in seeds:
        check(draw(seed), SimulatedPacemaker, monkeypatch, tmp_path)
