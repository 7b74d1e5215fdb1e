# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated services keep the manual's promises under keepalived. tests/integration has the same for Pacemaker."""

from tests.unit.agent.supervision.cases import draw
from tests.unit.agent.supervision.examples import drawn, named
from tests.unit.agent.supervision.pair import keepalived
from tests.unit.agent.supervision.properties import check


@named
def test_a_service_with_typical_start_and_crash_behaviour_keeps_running_or_fails_over(case, monkeypatch, tmp_path):
    check(case, keepalived, monkeypatch, tmp_path)


@drawn(in_ci=50)
def test_randomly_drawn_services_with_varied_start_and_crash_behaviour_keep_running_or_fail_over(
    seeds, monkeypatch, tmp_path
):
    for seed in seeds:
        check(draw(seed), keepalived, monkeypatch, tmp_path)
