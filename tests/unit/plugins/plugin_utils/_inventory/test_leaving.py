# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that is being removed still has its cluster's variables, but is no longer in `cloudvip_nodes`."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.conflicts import between_clusters


@pytest.mark.parametrize("leaving", ["n1", "n3"])
def test_a_leaving_node_is_not_mistaken_for_a_second_cluster_with_the_same_vips(leaving):
    hosts = ["n1", "n2", "n3"]
    variables = {
        "cloudvip_cluster": "web",
        "cloudvip_nodes": [host for host in hosts if host != leaving],
        "cloudvip_vips": [{"name": "shop", "address": "192.0.2.50/24", "public_ip": True}],
    }

    assert between_clusters(hosts, dict.fromkeys(hosts, variables), {}, hosts) == []
