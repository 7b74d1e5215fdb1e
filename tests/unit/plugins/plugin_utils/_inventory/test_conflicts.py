# SPDX-License-Identifier: GPL-3.0-or-later
"""VIPs that conflict between the clusters of an inventory."""

from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.conflicts import ClusterResources, conflicts_with

from tests.unit.growth import is_linear


def with_pods(name, subnet, addresses):
    pods = [
        {"name": f"pod{number}", "address": f"{address}/24", "subnet_id": f"ocid1.subnet.{subnet}"}
        for number, address in enumerate(addresses)
    ]
    return ClusterResources.of(name, [name], {name: {"cloudvip_pods": pods}})


def test_two_clusters_may_have_the_same_address_only_in_different_subnets():
    own = with_pods("web", "a", ["10.0.0.4", "10.0.0.5"])

    assert conflicts_with(own, [with_pods("mail", "b", ["10.0.0.5"]), with_pods("db", "a", ["10.0.0.5"])]) == [
        "address of VIP 'pod1' of cluster 'web' = '10.0.0.5': expected an address of its own; 'pod0' of cluster 'db' "
        "has it too, and each would take it from the other"
    ]


def test_the_work_to_compare_two_clusters_grows_no_faster_than_their_vips():
    def comparing(addresses):
        own, other = with_pods("web", "a", addresses), with_pods("db", "b", addresses)
        return lambda: conflicts_with(own, [other])

    assert is_linear(comparing)
