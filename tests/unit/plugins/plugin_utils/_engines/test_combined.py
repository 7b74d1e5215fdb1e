# SPDX-License-Identifier: GPL-3.0-or-later
"""Which changes of a Pacemaker cluster's members and quorum device one run may make."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.plan import PacemakerCluster

from tests.unit.plugins.plugin_utils._engines.test_membership import ADDRESSES, MARK, fresh, look

WITNESS, OTHER = "192.0.2.8", "192.0.2.9"


def problems(before, after, dead="", devices=("", ""), leaving=""):
    """Return the problems of a change. In `after`, `name@node` is a node that has the address of another node."""
    member = look(*before.split())
    member["running"] += "".join(
        f"runtime.members.{node[1]}.status (str) = {'left' if node in dead else 'joined'}\n" for node in before.split()
    )
    member["running"] += devices[0] and f"quorum.device.net.host (str) = {devices[0]}\n"
    addresses = {node[:2]: ADDRESSES[node[-2:]] for node in after.split()}
    looks = {node: member if node in before and node not in dead else fresh() for node in addresses}
    model = {"engine": "pacemaker", "cluster": "web", "addresses": addresses, "groups": [{"name": "main"}]}
    model |= {"quorum_device": "witness"} if devices[1] else {}
    return PacemakerCluster(model, looks, MARK, leaving, devices[1]).problems


@pytest.mark.parametrize(
    ("change", "first", "second"),
    [
        ({"before": "n1 n2 n3", "after": "n1 n2 n4", "leaving": "n3"}, "add n4", "remove n3"),
        ({"before": "n1 n2 n3", "after": "n1 n2 n4", "dead": "n3"}, "remove n3", "add n4"),
        ({"before": "n1 n2 n3", "after": "n1 n2", "leaving": "n3", "devices": ("", WITNESS)}, "remove n3", "set cloud"),
        ({"before": "n1 n2 n3", "after": "n1 n2 n3 n4", "devices": ("", WITNESS)}, "add n4", "set cloud"),
        ({"before": "n1 n2", "after": "n1 n2 n3", "devices": (WITNESS, "")}, "delete cloud", "add n3"),
        (
            {"before": "n1 n2 n3 n4", "after": "n1 n2 n3", "leaving": "n4", "devices": (WITNESS, "")},
            "delete cloud",
            "remove n4",
        ),
        ({"before": "n1 n2 n3 n4", "after": "n1 n2 n3 n4 n5 n6", "devices": (WITNESS, OTHER)}, "add n5", "set cloud"),
    ],
)
def test_node_and_quorum_device_changes_that_are_unsafe_together_are_refused_with_two_runs_to_make(
    change, first, second
):
    (problem,) = problems(**change)

    assert f"1. {first}" in problem
    assert f"2. {second}" in problem


@pytest.mark.parametrize(
    "change",
    [
        pytest.param({"before": "n1 n2 n3", "after": "n1 n2 n3 n4"}, id="a node joins"),
        pytest.param({"before": "n1 n2 n3", "after": "n1 n2", "leaving": "n3"}, id="a node leaves"),
        pytest.param({"before": "n1 n2", "after": "n1 n2", "devices": (WITNESS, OTHER)}, id="another device"),
        pytest.param(
            {"before": "n1 n2 n3 n4", "after": "n1 n2 n3 n4 n5 n6", "devices": (WITNESS, WITNESS)}, id="the same device"
        ),
        pytest.param({"before": "n1 n2 n3", "after": "n1 n2 n3@n4", "dead": "n3"}, id="a new machine or address"),
        pytest.param({"before": "n1 n2 n3", "after": "n1 n2 n4@n3", "dead": "n3"}, id="a new name"),
        pytest.param({"before": "n1 n2", "after": "n1 n3", "dead": "n2"}, id="a pair cannot shrink or grow first"),
        pytest.param(
            {"before": "n1 n2 n3 n4", "after": "n1 n2", "dead": "n3 n4", "devices": (WITNESS, "")},
            id="without the device, half of the nodes would lose the quorum",
        ),
    ],
)
def test_a_single_node_or_quorum_device_change_or_a_node_replacement_is_accepted_in_one_run(change):
    assert problems(**change) == []
