# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated services run or fail over as the manual describes, with Pacemaker's real scheduler."""

import pytest

from tests.integration.agent.engines.simulated_pacemaker import IS_AVAILABLE, SimulatedPacemaker
from tests.unit.agent.supervision.cases import draw
from tests.unit.agent.supervision.examples import drawn, named
from tests.unit.agent.supervision.properties import check

pytestmark = pytest.mark.skipif(not IS_AVAILABLE, reason="needs crm_simulate, which make test-tools unpacks")


@named
def test_each_typical_kind_of_service_keeps_running_or_fails_over_with_pacemakers_scheduler(
    case, monkeypatch, tmp_path
):
    check(case, SimulatedPacemaker, monkeypatch, tmp_path)


@drawn(in_ci=25)
def test_randomly_drawn_services_keep_running_or_fail_over_with_pacemakers_scheduler(seeds, monkeypatch, tmp_path):
    for seed in seeds:
        check(draw(seed), SimulatedPacemaker, monkeypatch, tmp_path)
