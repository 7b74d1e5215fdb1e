# SPDX-License-Identifier: GPL-3.0-or-later
"""Pause a run after each step that changes something. A run that ended there must leave a cluster that is well."""

import sys
import time

import pytest

from tests.lab.changes import CHANGES, FAILING_TRIAL, restored
from tests.lab.conftest import ENGINES
from tests.lab.interruptions import interrupting
from tests.lab.inventories import extra
from tests.lab.routers import EVERYTHING
from tests.lab.turns import turn

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.parametrize("engine", ENGINES),
    pytest.mark.rotate("engine"),
    turn("paused runs"),
]


def test_a_run_with_nothing_to_do_ends_after_the_survey(lab, tmp_path, engine):
    idle = restored(lab, tmp_path, engine, spoil=False).run("site.yml", "-v")

    assert "cloudvip.ha.vip_agent :" not in idle.output, idle.output.partition("drift on the node")[2][:9000]


def test_a_failed_trial_is_not_waited_for_and_keeps_the_customers_isolated(lab, tmp_path, engine):
    cluster = restored(lab, tmp_path, engine, spoil=False)
    plain = [{key: each[key] for key in ("name", "address", "routes")} for each in cluster.vips]
    without = extra(cloudvip_vips=plain, cloudvip_sync_connections=False)

    with cluster.unnoticed():
        failed = cluster.play("site.yml", *without, *FAILING_TRIAL)

    assert "Nothing was switched" in failed.output
    assert "of at most" not in failed.output
    assert cluster.reached() == EVERYTHING


@pytest.mark.rotate("change")
@pytest.mark.parametrize("change", CHANGES)
def test_the_cluster_serves_isolates_and_would_fail_over_after_each_step(lab, tmp_path, engine, change):
    cluster, found = restored(lab, tmp_path, engine), []

    def examine(step, **_):
        if step:
            paused, problems = time.strftime("%X"), cluster.problems(step)
            sys.stdout.write(f"{paused} to {time.strftime('%X')} {step}: {problems or 'well'}\n")
            found.append((step, problems))

    change(cluster)
    with interrupting(examine):
        cluster.finish()

    assert found
    assert [f"after {step}: {problem}" for step, problems in found for problem in problems] == []
