# SPDX-License-Identifier: GPL-3.0-or-later
"""A failing health check bars a node only from the groups that the check concerns."""

import pytest
from cloudvip.base.fitness import BARRED
from cloudvip.engines.keepalived.engine import KeepalivedEngine
from cloudvip.policy.fitness import Probe, fitness_of
from cloudvip.report.doctor import local_verdict
from cloudvip.report.verdict import CHECK

from tests.unit.agent.fakes import POD1
from tests.unit.agent.health_checks import script, write


@pytest.mark.parametrize(("scope", "barred"), [({}, ["api", "main"]), ({"group": "api"}, ["api"])])
def test_a_failing_check_bars_the_node_from_its_group_or_without_one_from_all(bench, scope, barred):
    bench.configure(POD1, api=[{**POD1, "address": "10.0.0.77"}])
    write(bench.checks_file, script("server", "/bin/false", **scope))
    config = bench.mover.config()

    (reason,) = (each for each in local_verdict(bench.mover, config).objections() if each.kind == CHECK)
    fitness = fitness_of(bench.mover, config, KeepalivedEngine(), Probe((), set()), [reason])

    assert sorted(name for name, each in fitness.items() if each.has(BARRED)) == barred
    assert ("check server of group api fails" in reason.text) is bool(scope)
