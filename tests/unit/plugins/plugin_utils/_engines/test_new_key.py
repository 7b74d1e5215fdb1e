# SPDX-License-Identifier: GPL-3.0-or-later
"""A rotation of the Corosync key starts only with all nodes present, and can be resumed from any state."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.plan import PacemakerCluster

from tests.unit.plugins.plugin_utils._engines.test_membership import ADDRESSES, MARK, MODEL, look

NODES = ("n1", "n2", "n3")
NEW = {"hash": "new", "size": 256}
FORCED = "Nodes: 1\nQuorate: Yes\nExpected votes: 1\nQuorum: 1\n"


def member(key="old", sees="123", **more):
    state = look(*NODES, key=key, running=bool(sees), **more)
    state["running"] += "".join(f"runtime.members.{number}.status (str) = joined\n" for number in sees)
    missing = {"state": "inactive", "enabled": False, "installed": False}
    state["services"] |= {"corosync-qdevice": missing, "cloudvip-vrrp": missing}
    return state


def cluster(*members, leaving=""):
    nodes = [node for node in NODES if node != leaving]
    model = {**MODEL, "nodes": nodes, "addresses": {node: ADDRESSES[node] for node in nodes}}
    return PacemakerCluster(model, dict(zip(NODES, members, strict=False)), MARK, leaving)


def steps(*members):
    planned = cluster(*members)
    assert planned.problems == []
    return planned.membership_of("n1")["new_key"]


@pytest.mark.parametrize("new_key", [{}, NEW])
def test_a_new_key_file_on_one_member_starts_the_rotation_on_all_members(new_key):
    members = member(), member(new_key=new_key), member(sees="")

    assert steps(*members) == (new_key and {"source": "n2", "reloading": ["n2"], "is_final": True})
    assert ("change the key of corosync" in cluster(*members).work_on("n1", "")["reasons"]) is bool(new_key)


def test_an_interrupted_corosync_key_rotation_is_resumed_by_reloading_one_node_in_each_partition():
    rest = member(sees="23", new_key=NEW)

    assert steps(member("new", "1", new_key=NEW), rest, rest)["reloading"] == ["n1", "n3"]


def test_a_started_corosync_key_rotation_continues_while_a_node_is_down_but_is_not_finalised():
    begun = member("new", "12", new_key=NEW), member(sees="12", new_key=NEW)

    assert steps(*begun) == {"source": "n1", "reloading": ["n2"], "is_final": False}
    assert steps(member("new", "1", new_key=NEW, quorum=FORCED))["reloading"] == []


def test_a_leaving_node_is_not_removed_by_a_corosync_reload_during_a_key_rotation():
    planned = cluster(member("new", new_key=NEW), member(new_key=NEW), leaving="n3")

    assert (planned.problems, planned.work_on("n1", look("n1", "n2")["conf"])["only_removes_node"]) == ([], False)


@pytest.mark.parametrize(
    ("members", "leaving", "refusal"),
    [
        ([member(new_key={**NEW, "size": 127}), member(), member()], "", "on n1: expected a key of at least 128 bytes"),
        ([member(new_key=NEW), member(new_key={**NEW, "hash": "other"}), member()], "", "the files differ"),
        ([member(new_key=NEW), member()], "", "while a node is missing or leaves"),
        ([member(new_key=NEW), member()], "n3", "while a node is missing or leaves"),
        ([member(sees="1", new_key=NEW, quorum=FORCED), member(sees=""), member(sees="")], "", "a node is missing"),
        ([member("new", new_key=NEW), member(), member("foreign")], "", "of n2 and of n3 differ"),
        # n1 is from a snapshot of an earlier change.
        ([member("new", new_key=NEW), member(), member()], "", "the keys of n1 and of n2, n3 differ"),
        ([member("older", new_key=NEW), member(), member()], "", "/etc/corosync/authkey* "),
    ],
)
def test_a_key_rotation_is_refused_with_a_short_key_differing_keys_or_a_missing_node(members, leaving, refusal):
    (problem,) = cluster(*members, leaving=leaving).problems

    assert refusal in problem
