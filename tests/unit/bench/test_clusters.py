# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark of many clusters replays, for each cluster, the answers that its own nodes would give."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config

from bench import answers, clusters


def configuration(number, job):
    model = clusters.model(number, job)
    node = model["nodes"][0]
    (interface,) = model["members"][node]["vnics"]
    return json.dumps(agent_config(model, node, [{**interface, "table": None}]), indent=2)


@pytest.mark.parametrize("job", clusters.Job)
def test_recorded_output_replayed_for_another_cluster_contains_that_clusters_config_json(tmp_path, job):
    clusters.write_revisions(tmp_path, 12)

    replayed = answers.as_of(12, configuration(1, job).encode(), str(tmp_path))

    assert replayed.decode() == configuration(12, job)
