# SPDX-License-Identifier: GPL-3.0-or-later
"""Random faults of the nodes and of the cloud with keepalived. `make campaign` runs those with Pacemaker by itself."""

import json

import pytest

COUNT = 100


@pytest.mark.long
def test_after_each_random_fault_the_cluster_is_well_by_itself(lab, seed, tmp_path):
    lab.cluster("vrouters", "inventory/lab", "keepalived")

    run = lab.run(
        "campaign", "--seed", str(seed), "--count", str(COUNT), "--save", str(tmp_path / "evidence"), "--json"
    )

    assert [json.loads(line)["ok"] for line in run.stdout.splitlines()] == [True] * COUNT
