# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of an existing Corosync cluster's membership before a run changes anything."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.membership import pacemaker_membership
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.plan import PacemakerCluster

MARK = "given up after token"
ADDRESSES = {f"n{number}": f"192.0.2.1{number}" for number in range(1, 7)}
OURS = {"id": "cloudvip-main", "agent": "ocf:cloudvip:vips"}
THEIRS = {"id": "database", "agent": "systemd:postgresql"}
MODEL = {"engine": "pacemaker", "cluster": "web", "addresses": ADDRESSES, "groups": [{"name": "main"}]}
DEVICE = {"id": "cloudvip-fence", "agent": "stonith:fence_cloudvip"}
Look = dict[str, Any]


def look(*nodes: str, running: bool = True, key: str = "k", cluster: str = "web", **more: Any) -> Look:
    """Return the pacemaker_info result of a member of a cluster with these nodes.

    Each node is `name` or `name@address`. Its ID is the last digit of its address.
    """
    known = [(node.partition("@")[0], node.partition("@")[2] or ADDRESSES[node]) for node in nodes]
    conf = "".join(f"node {{\n name: {n}\n nodeid: {a[-1]}\n ring0_addr: {a}\n}}\n" for n, a in known)
    lines = [
        f"nodelist.node.{i}.{key} (str) = {value}\n"
        for i, (name, address) in enumerate(known)
        for key, value in (("name", name), ("nodeid", address[-1]), ("ring0_addr", address))
    ]
    state = {"state": "active" if running else "inactive", "enabled": running}
    return {
        "key": key,
        "conf": f"# {MARK}\ncluster_name: {cluster}\n{conf}",
        "running": "".join(lines) if running else "",
        "services": {"pacemaker": state, "corosync": state},
        "resources": [OURS],
        "references": [],
        **more,
    }


def fresh() -> Look:
    """Return the pacemaker_info result of a machine that has never been in a cluster."""
    return {**look(running=False, key=""), "conf": "", "resources": []}


def judge(
    looks: dict[str, Look], engine: str = "pacemaker", mark: str = MARK, leaving: str = "", **model: Any
) -> dict[str, Any]:
    addresses = {node: ADDRESSES[node] for node in looks}
    return pacemaker_membership(looks, {**MODEL, "engine": engine, "addresses": addresses, **model}, mark, leaving)


@pytest.mark.parametrize(
    ("looks", "outdated"),
    [
        pytest.param({"n1": look("n1", "n2"), "n2": look("n1", "n2")}, [], id="all is well"),
        pytest.param({"n1": look("n1", "n2"), "n2": look("n1", "n2"), "n3": fresh()}, [], id="a new machine"),
        pytest.param(
            {"n1": look("n1", "n3"), "n2": look("n1", "n2"), "n3": look("n1", "n3")}, ["n2"], id="a repaired machine"
        ),
        pytest.param({"n1": look("n1", "n3"), "n2": look("n1", "n2")}, ["n2"], id="it takes its place again"),
        pytest.param(
            {
                **dict.fromkeys(("n1", "n4", "n5"), look("n1", "n4", "n5")),
                **dict.fromkeys(("n2", "n3"), look("n1", "n2", "n3")),
            },
            ["n2", "n3"],
            id="two that still see each other",
        ),
        pytest.param(
            {"n1": look("n1", "n2"), "n2": look("n1", "n2"), "n3": look("n1", "n2", "n3", running=False)},
            ["n3"],
            id="a run broke off before the others heard of the new one",
        ),
        pytest.param(
            {"n1": look("n1", "n2", "n3"), "n2": look("n1", "n2"), "n3": look("n1", "n2", "n3")},
            [],
            id="one has not read its file yet",
        ),
        pytest.param(
            {"n1": look("n1", "n2"), "n2": look("n1", "n2"), "n4": look("n1", "n9@192.0.2.99")},
            ["n4"],
            id="it has got a new name and address",
        ),
    ],
)
def test_a_node_that_the_other_members_no_longer_list_counts_as_having_a_stale_corosync_conf(
    looks: dict[str, Look], outdated: list[str]
) -> None:
    found = judge(looks)

    assert (found["outdated"], found["problems"]) == (outdated, [])


def test_node_ids_are_taken_only_from_the_configurations_of_current_members() -> None:
    """Removed and new machines are ignored, and a machine that has only received the key has no corosync.conf."""
    member = look("n1", "n3")
    looks = {"n1": member, "n2": look("n1", "n2"), "n3": member, "n4": fresh(), "n5": {**fresh(), "key": "k"}}

    found = judge(looks)

    assert found["members"] == ["n1", "n3", "n5"]
    assert found["corosync"] == {
        "files": {"n1": member["conf"], "n3": member["conf"]},
        "running": {"n1": member["running"], "n3": member["running"]},
    }


def test_renaming_running_corosync_members_is_refused() -> None:
    member = look("a@192.0.2.11", "b@192.0.2.12")
    member["running"] += "".join(f"runtime.members.{number}.status (str) = joined\n" for number in (1, 2))

    found = judge({"n1": member, "n2": member})["problems"]

    assert len(found) == 2
    assert found[0].startswith("node 'n1' at 192.0.2.11: expected 'a', its present name in the cluster")


@pytest.mark.parametrize("peer_runs", [True, False])
def test_a_renamed_stopped_member_may_rejoin_only_if_another_member_is_running(peer_runs: bool) -> None:
    members = "n1", "old@192.0.2.12"

    found = judge({"n1": look(*members, running=peer_runs), "n2": look(*members, running=False)})

    assert (found["outdated"], bool(found["problems"])) == ((["n2"], False) if peer_runs else ([], True))


def test_a_new_name_of_the_cluster_is_refused() -> None:
    member = look("n1", "n2", cluster="shop")

    (problem,) = judge({"n1": member, "n2": member})["problems"]

    assert problem.startswith("cloudvip_cluster = 'web': expected 'shop'")
    assert "write `cloudvip_cluster: shop` into the group_vars" in problem


@pytest.mark.parametrize(
    ("old", "new", "problem"),
    [
        pytest.param("left", fresh(), "", id="it is dead"),
        pytest.param("joined", fresh(), "but the one at 192.0.2.99 still runs", id="it runs"),
        pytest.param("left", look("n1", "n2@192.0.2.99", "n3"), "", id="it has a new address"),
        pytest.param("left", {**fresh(), "key": "k"}, "", id="it has got the key in an interrupted run"),
    ],
)
def test_a_new_machine_may_have_the_name_of_a_dead_one(old: str, new: Look, problem: str) -> None:
    member = look("n1", "n2@192.0.2.99", "n3")
    member["running"] += f"runtime.members.9.status (str) = {old}\n"

    found = judge({"n1": member, "n2": new, "n3": member})["problems"]

    assert len(found) == bool(problem)
    assert all(problem in said and said.startswith("node 'n2' at 192.0.2.12: expected ") for said in found)


def test_a_member_with_a_new_address_joins_under_a_new_id_and_the_others_keep_theirs() -> None:
    member = look("n1", "n2@192.0.2.19", "n3")
    model = {"engine": "pacemaker", "cluster": "web", "nodes": ["n1", "n2", "n3"], "groups": [{"name": "main"}]}

    cluster = PacemakerCluster({**model, "addresses": ADDRESSES}, dict.fromkeys(model["nodes"], member), MARK)

    assert (cluster.problems, cluster.membership_of("n2")["outdated"]) == ([], ["n2"])
    assert cluster.node_ids() == {"n1": 1, "n2": 10, "n3": 3}


def test_a_member_that_has_missed_the_new_address_of_a_peer_is_not_refused() -> None:
    informed = look("n1", "n2", "n3")

    found = judge({"n1": informed, "n2": informed, "n3": look("n1", "n2@192.0.2.99", "n3")})

    assert (found["outdated"], found["problems"]) == ([], [])


@pytest.mark.parametrize("running", [True, False])
def test_if_all_addresses_are_new_corosync_has_to_stop_first(running: bool) -> None:
    member = look("n1@192.0.2.98", "n2@192.0.2.99", running=running)

    found = judge({"n1": member, "n2": member})["problems"]

    assert ["systemctl stop pacemaker corosync" in problem for problem in found] == [True, True] * running


@pytest.mark.parametrize(
    ("state", "leaving", "refused"), [("joined", "", True), ("left", "", False), ("joined", "n3", False)]
)
@pytest.mark.parametrize("engine", ["pacemaker", "keepalived", "none"])
def test_a_running_member_that_is_missing_from_the_inventory_is_refused_unless_it_is_being_removed(
    engine: str, state: str, leaving: str, refused: bool
) -> None:
    member = look("n1", "n2", "n3")
    member["running"] += f"runtime.members.3.status (str) = {state}\n"

    found = judge({"n1": member, "n2": member}, engine, leaving=leaving)

    assert ["cloudvip_removed_node=n3" in problem for problem in found["problems"]] == [True] * refused


@pytest.mark.parametrize(
    ("n3", "refused"),
    [({}, True), ({"n3": "192.0.2.99"}, True), ({"n4": ADDRESSES["n3"]}, True), ({"n3": ADDRESSES["n3"]}, False)],
    ids=["removed", "replaced", "renamed", "absent"],
)
def test_a_node_that_may_still_run_a_disk_stays_until_it_is_known_to_be_off(n3: dict[str, str], refused: bool) -> None:
    member = look("n1", "n2", "n3", unfenced={"n3": ["cloudvip.service.data"]})
    addresses = {"n1": ADDRESSES["n1"], "n2": ADDRESSES["n2"], **n3}

    found = judge({"n1": member, "n2": member}, addresses=addresses)["problems"]

    assert ["on n1: stonith_admin --confirm n3\n" in problem for problem in found] == [True] * refused


def test_members_of_different_clusters_are_refused_by_name() -> None:
    (problem,) = judge({"n1": look("n1", "n2"), "n2": look("n1", "n2"), "n3": look("n3", "n4", key="z")})["problems"]

    assert "the keys of n1, n2 and of n3 differ" in problem


@pytest.mark.parametrize("engine", ["pacemaker", "keepalived"])
def test_a_change_to_keepalived_is_refused_if_pacemaker_has_user_resources(engine: str) -> None:
    member = look("n1", "n2", resources=[OURS, THEIRS])

    found = judge({"n1": member, "n2": member}, engine)

    assert found["deciding"] == ["n1", "n2"]
    assert [problem.partition(":")[0] for problem in found["problems"]] == (
        ["cloudvip_engine = 'keepalived'"] if engine == "keepalived" else []
    )


def test_managed_services_do_not_block_the_removal_of_their_vip_group_or_cluster() -> None:
    disk = {"id": "cloudvip.service.disk", "agent": "ocf:heartbeat:Filesystem"}
    references = [{"id": "cloudvip.services.main.with", "resources": ["cloudvip.services.main", "cloudvip-main"]}]
    looks = dict.fromkeys(("n1", "n2"), look("n1", "n2", resources=[OURS, disk], references=references))

    assert judge(looks, groups=[])["problems"] == []
    assert judge(looks, "none", groups=[])["problems"] == []


def test_a_cluster_with_user_resources_is_not_removed() -> None:
    looks = dict.fromkeys(("n1", "n2"), look("n1", "n2", resources=[OURS, THEIRS]))

    (problem,) = judge(looks, "none", groups=[])["problems"]

    assert "resources of yours" in problem


def test_removing_a_vip_group_is_refused_if_a_users_pacemaker_constraints_refer_to_it() -> None:
    references = [
        {"id": "colocation-web", "resources": ["database", "cloudvip-old"]},
        {"id": "cli-prefer-cloudvip-old", "resources": ["cloudvip-old"]},
        {"id": "cloudvip-old-prefers", "resources": ["cloudvip-old"]},
        {"id": "order-main", "resources": ["cloudvip-main", "database"]},
    ]
    resources = [OURS, THEIRS, {**OURS, "id": "cloudvip-old"}]
    member = look("n1", "n2", resources=resources, references=references)

    (problem,) = judge({"n1": member, "n2": member})["problems"]

    assert problem.startswith("cloudvip_vips has no VIP group 'old'")
    assert "constraints of yours that name it: colocation-web. Keep" in problem
    assert judge({"n1": member, "n2": member}, groups=[{"name": "main"}, {"name": "old"}])["problems"] == []


def test_adding_so_many_nodes_that_the_members_would_lose_quorum_is_refused() -> None:
    member = look("n1", "n2")

    (problem,) = judge({"n1": member, "n2": member, "n3": fresh(), "n4": fresh()})["problems"]

    assert "expected that to be more than half of the nodes" in problem


def test_our_own_fence_device_does_not_block_a_change_to_keepalived() -> None:
    looks = {node: look("n1", "n2", resources=[OURS, DEVICE]) for node in ("n1", "n2")}

    assert judge(looks, engine="keepalived")["problems"] == []


def theirs(*, running: bool = True, enabled: bool = True, **more: Any) -> Look:
    """Return the pacemaker_info result of a node in a foreign Corosync cluster without Pacemaker, as on Proxmox."""
    found = look("n1", "n2", running=running, cluster="hypervisors", key="p", resources=[])
    found["conf"] = found["conf"].replace(MARK, "")
    found["services"] = {
        "corosync": {"state": "active" if running else "inactive", "enabled": enabled},
        "pacemaker": {"state": "inactive", "enabled": False},
    }
    return {**found, **more}


@pytest.mark.parametrize(
    ("node", "said"),
    [
        pytest.param(theirs(), "(it runs; members: 192.0.2.11, 192.0.2.12)", id="it runs"),
        pytest.param(theirs(enabled=False, key=""), "(it runs;", id="it was started by hand and has no key"),
        pytest.param(theirs(running=False), "(it starts at boot;", id="it is enabled"),
        pytest.param(theirs(resources=[THEIRS]), "resources: database)", id="it has resources"),
        pytest.param(theirs(resources=[OURS]), "(it runs;", id="an old CIB of ours lies beside it"),
    ],
)
def test_a_foreign_corosync_cluster_that_runs_or_starts_at_boot_is_refused(node: Look, said: str) -> None:
    (problem,) = judge({"n1": node, "n2": node, "n3": look("n3", "n4")})["problems"]

    assert "n1, n2 are in the corosync cluster 'hypervisors'" in problem
    assert said in problem
    assert "set cloudvip_engine: keepalived" in problem


@pytest.mark.parametrize("engine", ["keepalived", "external", "none"])
def test_other_engines_and_teardown_leave_a_foreign_corosync_cluster_alone(engine: str) -> None:
    found = judge({"n1": theirs(), "n2": theirs(resources=[OURS])}, engine)

    assert (found["deciding"], found["problems"], found["own"]) == ([], [], [])


def test_a_foreign_corosync_conf_is_overwritten_if_it_is_disabled_or_is_debians_default() -> None:
    shipped = {**look("node1@127.0.0.1", key="", resources=[]), "conf": "cluster_name: debian\nring0_addr: 127.0.0.1\n"}

    assert judge({"n1": theirs(running=False, enabled=False, key=""), "n2": shipped})["problems"] == []


@pytest.mark.parametrize(
    ("comment", "resources"),
    [
        pytest.param("A node that dies silently is given up after token + consensus", [], id="an older version"),
        pytest.param("", [OURS], id="pcs has dropped the comments"),
    ],
)
def test_a_corosync_conf_without_our_current_marker_comment_is_recognised_by_an_old_one_or_our_resources(
    comment: str, resources: list[Look]
) -> None:
    member = look("n1", "n2", resources=resources)
    member["conf"] = member["conf"].replace("# " + MARK, comment and f"# {comment}")

    found = judge({"n1": member, "n2": member}, mark="new mark")

    assert (found["own"], found["problems"]) == (["n1", "n2"], [])


@pytest.mark.parametrize(
    ("before", "after", "more", "at_once"),
    [
        pytest.param("n1 n2 n3", "n1 n2", "", True, id="nothing else changes"),
        pytest.param("n1 n2 n3", "n1 n2", " consensus: 300\n", True, id="a pair has other timers"),
        pytest.param("n1 n2", "n1 n2", "", False, id="it is forgotten already"),
        pytest.param("n1 n2 n3", "n1 n2 n4", "", False, id="a new node"),
        pytest.param("n1 n2 n3", "n1 n2", " host: 192.0.2.9\n", False, id="a new quorum device"),
    ],
)
def test_a_reload_alone_removes_a_leaving_node_only_if_corosync_conf_gains_no_new_peer(before, after, more, at_once):
    member = look(*before.split())
    member["services"] |= {"corosync-qdevice": {"enabled": False}, "cloudvip-vrrp": {"installed": False}}

    work = PacemakerCluster(MODEL, {"n1": member, "n2": member}, MARK, "n3").work_on(
        "n1", look(*after.split())["conf"] + more
    )

    assert work["only_removes_node"] is at_once


def test_a_leaving_node_is_removed_from_the_cluster_only_after_its_corosync_has_stopped():
    def cluster(status):
        member = look("n1", "n2", "n3")
        member["running"] += f"runtime.members.3.status (str) = {status}\n"
        return PacemakerCluster(MODEL, {"n1": member, "n2": member}, MARK, "n3")

    cluster("left").check_left()
    with pytest.raises(RefusalError, match="'n3': expected a node whose corosync has stopped"):
        cluster("joined").check_left()
