# SPDX-License-Identifier: GPL-3.0-or-later
"""While a node is removed, it has the variables of its cluster and is not among its nodes."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.conflicts import between_clusters


@pytest.mark.parametrize("leaving", ["n1", "n3"])
def test_the_cluster_is_not_its_own_rival(leaving):
    hosts = ["n1", "n2", "n3"]
    variables = {
        "cloudvip_cluster": "web",
        "cloudvip_nodes": [host for host in hosts if host != leaving],
        "cloudvip_vips": [{"name": "shop", "address": "192.0.2.50/24", "public_ip": True}],
    }

    assert between_clusters(hosts, dict.fromkeys(hosts, variables), {}, hosts) == []
