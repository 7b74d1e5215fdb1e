# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict at the end of a playbook, derived from the statuses of a cluster's nodes."""

from __future__ import annotations

import copy
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils import _migrations
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.fact import status_fact
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import (
    ALL_IS_WELL,
    ClusterStatuses,
    judge,
    left_out,
    report,
)

from tests.unit.growth import is_linear


def node(holds: bool = False, kind: str | None = None, temporary: bool = True, **values: Any) -> dict[str, Any]:
    """Return a node's status. If `kind` is given, the node has a reason of that kind not to take over."""
    place = "here" if holds else "elsewhere"
    vip = {
        "name": "shop", "address": "192.0.2.50", "claimed": holds, "claimed_seconds_ago": 5 if holds else None,
        "pending": None, "local": place, "cloud": place, "cloud_node": values.pop("cloud_node", None), "detail": "",
    }  # fmt: skip
    reasons = [] if kind is None else [{"text": "why", "remedy": "how", "temporary": temporary, "kind": kind}]
    group = {"claimed": holds, "revision": "r1", "services": values.pop("services", {}), "vips": [vip]}
    status = {"engine": "pacemaker", "would_take_over": not reasons, "reasons": reasons, "maintenance": None}
    return {**status, "groups": {"a": group}, **values}


def closing(*ranges):
    """Return the key of a status that lists the TCP ports which the firewall closes."""
    return {"closed_at_vips": {"192.0.2.50": {"tcp": ranges}}}


def readiness(obstacle=""):
    """Return the keys of a status that say whether the node would take over."""
    reasons = [{"text": obstacle, "remedy": "", "temporary": True, "kind": ""}] if obstacle else []
    return {"would_take_over": not reasons, "reasons": reasons, "maintenance": None}


def cluster(*statuses: dict[str, Any] | None, absent: tuple[str, ...] = (), name: str = "web") -> ClusterStatuses:
    """The nodes n1, n2 and so on. Those without a status are dead."""
    named = {f"n{number}": status for number, status in enumerate(statuses, 1)}
    silent = {host: "No route to host" for host, status in named.items() if not status and host not in absent}
    return ClusterStatuses(
        name,
        list(named),
        absent,
        {host: _migrations.status(status) for host, status in named.items() if status},
        silent,
    )


def without_resource(status: dict[str, Any], group: str = "new") -> dict[str, Any]:
    """Return the status of a node in an existing cluster that has no resource for this group."""
    reason = {"text": "why", "remedy": "how", "temporary": False, "kind": "no resource", "groups": [group]}
    unserved = {"claimed": False, "vips": [{**node()["groups"]["a"]["vips"][0], "address": "192.0.2.51"}]}
    more = {"groups": {**status["groups"], group: unserved}, "reasons": [*status["reasons"], reason]}
    return {**status, **more, "engine": "existing_pacemaker", "would_take_over": False}


HOLDER = node(holds=True)
NO_SPARE = {"quorum_problem": "if one more node is lost, the VIPs may stop", "quorum_survives_loss": False}
WELL = {"a pair": cluster(HOLDER, node()), "one node": cluster(node(holds=True, **NO_SPARE))}
TOLERATED = {
    "standby": cluster(HOLDER, node(kind="standby")),
    "maintenance": cluster(node(holds=True, kind="maintenance"), node(kind="maintenance")),
    "absent": cluster(node(holds=True, **NO_SPARE), None, absent=("n2",)),
    "one of two others is broken": cluster(HOLDER, node(kind=""), node()),
    "a service is down": cluster(node(holds=True, services={"nginx": "failed"}), node()),
    "a unit is disabled": cluster(HOLDER, node(defects=[{"text": "why", "remedy": "how"}])),
    "no resource yet": cluster(without_resource(node(), "a"), without_resource(node(), "a")),
    "no resource for a new group": cluster(without_resource(HOLDER), without_resource(node())),
    "no leader": cluster(node(engine="external"), node(engine="external")),
    "no elector": cluster(node(engine="external", kind="silent"), node(engine="external", kind="silent")),
}
HARMED = {
    "nobody serves": cluster(node(), node()),
    "conntrackd does not answer": cluster(
        HOLDER, node(connections={"running": False}, defects=[{"text": "why", "remedy": "how"}])
    ),
    "the cloud lacks a route": replace(cluster(HOLDER, node()), cloud_problems=["a run would add the route"]),
    "one group has no resource, and the other no holder": cluster(without_resource(node()), without_resource(node())),
    "one group has no resource, and the other no standby": cluster(
        without_resource(HOLDER), without_resource(node(kind=""))
    ),
    "only one node's CIB has the resource": cluster(node(), without_resource(node(), "a")),
    "two serve": cluster(HOLDER, HOLDER),
    "the other one is broken": cluster(HOLDER, node(kind="")),
    "the other one is dead": cluster(HOLDER, None),
    "all are dead": cluster(None, None),
    "the other one has no engine": cluster(HOLDER, node(engine="", would_take_over=None)),
    "one is absent and one broken": cluster(HOLDER, None, node(kind=""), absent=("n2",)),
    "the holder forwards nothing": cluster(node(holds=True, kind="not forwarding"), node()),
    "they do not hear each other": cluster(node(holds=True, unheard=["n2"]), node(unheard=["n1"])),
    "the quorum would go": cluster(node(holds=True, **NO_SPARE), node(**NO_SPARE)),
    "the leader has no VIP": cluster(node(engine="external", master_of=["a"]), node(engine="external")),
    "only the leader has an elector": cluster(HOLDER, node(engine="external", kind="silent")),
}


@pytest.mark.parametrize("case", [*WELL, *TOLERATED, *HARMED])
def test_a_run_fails_only_for_critical_problems_and_the_status_playbook_for_any_problem(case: str) -> None:
    verdict = judge({**WELL, **TOLERATED, **HARMED}[case])

    assert verdict.fails(strict=False) is (case in HARMED)
    assert verdict.fails(strict=True) is (case not in WELL)
    for strict in (False, True):
        assert report([verdict], strict)[-1].startswith("All is well") is (case in WELL)


def test_a_broken_standby_is_reported_with_cause_remedy_and_that_the_cluster_cannot_fail_over() -> None:
    verdict = judge(HARMED["the other one is broken"])

    assert verdict.lines() == ["n2: would not take over: why", "  -> how"]
    assert verdict.result == "Cluster 'web' cannot fail over: no other node would take over from n1."


def test_the_result_names_the_service_or_vip_that_is_not_served() -> None:
    failed_before = cluster(node(holds=True, services={"nginx": "failed"}), node(has_failed_before=True))

    assert judge(failed_before).result == "Cluster 'web' serves its VIPs, but runs nginx on no node."
    assert judge(HARMED["nobody serves"]).result == "Cluster 'web' has no node that is known to serve 192.0.2.50."


def test_a_vip_holder_with_a_stale_config_and_a_dead_peer_is_advised_to_run_site_yml_without_the_peer() -> None:
    lines = judge(cluster(None, node(holds=True, kind="out of date"))).lines()

    assert lines[0].startswith("n2 serves with an outdated configuration")
    assert lines[1] == "  -> run site.yml with -e cloudvip_absent_nodes=n1"


def test_ports_that_a_node_cannot_examine_are_reported_as_untested() -> None:
    lines = report([judge(cluster(HOLDER, node(ports_problem="ss: not found")))], strict=True)

    assert lines[-2] == "untested: the services' ports cannot be examined on n2: ss: not found"


def test_a_router_that_holds_the_vips_but_does_not_forward_is_reported_as_not_routing() -> None:
    verdict = judge(HARMED["the holder forwards nothing"])

    assert verdict.result == "Cluster 'web' does not route everything: n1 has the VIPs and does not forward."
    assert not judge(cluster(HOLDER, node(kind="not forwarding"), node())).is_critical


def test_a_run_reports_that_a_pair_with_a_node_in_standby_mode_cannot_fail_over() -> None:
    lines = report([judge(TOLERATED["standby"])], strict=False)

    assert lines[-1] == "Cluster 'web' serves its VIPs, but cannot fail over without n2."


def test_a_new_cluster_is_reported_as_not_serving_its_vips_until_a_leader_is_elected() -> None:
    verdict = judge(TOLERATED["no elector"])

    assert report([verdict], strict=False)[-1].endswith("A new cluster gets them when a leader is elected.")
    assert not verdict.should_poll_again(0, 120)


def test_two_vrrp_masters_are_reported_as_not_receiving_each_others_adverts() -> None:
    master = {"engine": "keepalived", "master_of": ["a"], "hearing_remedy": "open it"}

    verdict = judge(cluster(node(holds=True, **master), node(**master)))

    assert verdict.fails(strict=False)
    assert verdict.lines()[2:] == ["n2 does not hear n1, although the engine runs there", "  -> open it"]


def test_a_node_whose_engine_is_stopped_is_not_reported_as_a_connectivity_problem() -> None:
    verdict = judge(cluster(node(holds=True, unheard=["n2"]), node(kind="no member")))

    assert not any("hear" in line for line in verdict.lines())


def test_a_failing_cluster_does_not_hide_the_others() -> None:
    verdicts = [judge(cluster(None, None, name="db")), judge(WELL["a pair"])]

    lines = report(verdicts, strict=True)

    assert lines[1].split() == ["web", "shop", "192.0.2.50", "n1", "5", "s"]
    assert lines[-1] == "These clusters are well: web."


def test_the_all_is_well_line_is_omitted_if_the_run_has_failed_for_another_cluster() -> None:
    lines = report([judge(WELL["a pair"])], False, ["db"])

    assert ALL_IS_WELL not in lines
    assert lines[-1] == "The run has failed for cluster 'db'."


def test_the_cluster_status_is_polled_until_the_timeout_only_for_temporary_problems() -> None:
    starting, lasting = (judge(cluster(HOLDER, node(kind="", temporary=flag))) for flag in (True, False))

    assert [starting.should_poll_again(waited, 120) for waited in (0, 119, 120)] == [True, True, False]
    assert [lasting.should_poll_again(waited, 120) for waited in (0, 5)] == [True, False]
    assert not judge(TOLERATED["standby"]).should_poll_again(0, 120)
    assert not judge(TOLERATED["a service is down"]).should_poll_again(20, 120)


def test_the_sudo_timeout_of_a_dead_node_is_reported_as_an_ssh_timeout() -> None:
    pair = ClusterStatuses("web", ["n1", "n2"], statuses={"n1": node(cloud_node="n2")})

    pair.add_result("n2", {"msg": "Timeout (12s) waiting for privilege escalation prompt: "})

    assert judge(pair).lines() == [
        "the cloud delivers 192.0.2.50 to n2, which has not reported its status",
        "  -> if no other node takes over, cloudvip doctor on each node that is up says why (docs/diagnosis.md, "
        "'Nobody serves a VIP')",
        "n2: its SSH connection has timed out. Is it down?",
    ]


def test_the_status_table_shows_the_node_on_which_each_systemd_or_ocf_service_runs() -> None:
    agents = {"disk": {"agent": "ocf:heartbeat:Filesystem", "node": "n2", "state": "Started"}}
    pair = cluster(node(services={"nginx": "inactive"}), node(holds=True, services={"nginx": "active"}, agents=agents))

    assert report([judge(pair)], strict=True)[3:] == [
        "CLUSTER  SERVICE  NODE  STATE",
        "web      nginx    n2    active",
        "web      disk     n2    Started",
        "The nodes run cloudvip 0.1.0.",
        ALL_IS_WELL,
    ]


def test_a_run_ends_with_a_reminder_to_rerun_site_yml_for_nodes_skipped_as_down() -> None:
    (line,) = left_out([WELL["a pair"], TOLERATED["absent"]], ["n1", "n2"])

    assert line.startswith("n2 of cluster 'web' was left out. When up again, run site.yml")


def test_the_status_says_which_version_the_nodes_run() -> None:
    new = {"program_version": "0.2.0"}
    same, mixed = (report([judge(cluster(node(holds=True, **new), other))], True) for other in (node(**new), node()))

    assert same[-2] == "The nodes run cloudvip 0.2.0."
    assert mixed[-3:-1] == ["cloudvip 0.1.0 runs on n2.", "cloudvip 0.2.0 runs on n1."]


def test_a_vip_deleted_in_the_cloud_is_reported_once_and_not_also_as_a_failover_problem() -> None:
    lacks = [{"text": "it does not exist", "remedy": "run the playbook"}]
    statuses = [node(holds=True, missing=lacks), node(missing=lacks)]
    for status in statuses:
        status["groups"]["a"]["vips"][0].update(missing="it does not exist", gone=True, cloud="elsewhere")

    verdict = judge(cluster(*statuses))

    assert verdict.fails(strict=False)
    assert verdict.lines() == ["it does not exist", "  -> run the playbook"]
    assert verdict.result == "Cluster 'web' cannot serve all clients of 192.0.2.50."


def test_a_service_that_runs_on_no_node_is_reported_with_the_advice_to_run_site_yml():
    (problem,) = judge(cluster(HOLDER, node(agents={"disk": {"node": "", "state": "Stopped"}}))).problems

    assert (problem.text, "run site.yml" in problem.remedy) == ("service disk does not run", True)


def test_a_vip_missing_from_the_config_of_the_active_node_is_reported_as_critical_without_waiting() -> None:
    standby = node()
    known = standby["groups"]["a"]
    known.update(revision="r2", vips=[*known["vips"], {**known["vips"][0], "address": "192.0.2.51"}])

    verdict = judge(cluster(HOLDER, standby))

    assert verdict.is_critical
    assert verdict.lines()[0].startswith("nobody serves 192.0.2.51: n1 holds its group")
    assert not verdict.should_poll_again(waited=5, timeout=120)
    assert judge(HARMED["nobody serves"]).should_poll_again(waited=5, timeout=120)


def test_a_pending_failback_is_shown_and_is_no_problem() -> None:
    holder = node(holds=True)
    holder["groups"]["a"]["failback"] = {"text": "a fails back to n2 in 40 s"}

    assert report([judge(cluster(holder, node()))], True)[-2:] == ["n1: a fails back to n2 in 40 s", ALL_IS_WELL]


def test_a_service_never_started_on_a_standby_is_reported_as_untested_without_failing_the_status():
    standby = node(untested=[{"subject": "service web", "text": "web has never started", "remedy": "run a drill"}])
    verdict = judge(cluster(HOLDER, standby, standby))

    assert report([verdict], True)[-2:] == [
        "untested: web has never started on n2 and n3: run a drill",
        "All is well, but not everything is tested.",
    ]
    assert not verdict.fails(strict=True)


def test_all_is_well_only_if_the_nodes_have_tried_all_declared_traffic():
    def untried(*subjects):
        return {"untested": [{"subject": each, "text": "no copy", "remedy": "try it"} for each in subjects]}

    verdict = judge(cluster(HOLDER, node(**untried("ports")), node(**untried("ports", "routed networks"))))

    what = "the VIPs' ports on n2 and n3; the routed traffic on n3"
    last = f"Nothing has failed, but the firewall is not fully tested for {what}."
    assert report([verdict], True)[-1] == last
    assert "are well" not in "".join(report([verdict], True, unfinished=["other"]))
    assert not verdict.fails(strict=True)
    assert (status_fact(verdict)["well"], status_fact(verdict)["problems"]) == (False, [last])


WEB = {"address": "192.0.2.50", "port": 443, "program": "haproxy", "unit": "web"}
DATABASE = {"address": "0.0.0.0", "port": 5432, "program": "postgres", "unit": "patroni"}


def files(digest, changed_at, started_at):
    return {"units": {"web": {"files": {"/etc/web.pem": [digest, changed_at]}, "started_at": started_at}}}


@pytest.mark.parametrize(
    ("standby", "expected"),
    [
        (files("same", 9, 0), ALL_IS_WELL),
        (files("other", 1, 6), ALL_IS_WELL),
        (files("other", 9, 6), "files that differ from n1's (/etc/web.pem) on n2"),
        (files("not renewed", 1, 2), "files that differ from n1's (/etc/web.pem) on n2"),
        ({"listeners": [DATABASE, {**WEB, "address": "127.0.0.1", "program": "nc"}]}, ALL_IS_WELL),
        ({"listeners": [{**WEB, "address": "::", "unit": ""}, {**WEB, "address": "*"}]}, ALL_IS_WELL),
        ({"listeners": [{**WEB, "address": "*", "unit": ""}]}, "n2: would not take over: web needs port 443"),
        ({"listeners": [{**DATABASE, "address": "192.0.2.12"}]}, "postgres does not listen for the VIPs"),
        (closing([23, 443]), "n2: would not take over: the firewall closes port 443 of haproxy"),
        ({**closing([444, 65535]), "listeners": [DATABASE]}, "closes port 5432"),
    ],
)
def test_a_standbys_files_listeners_and_open_ports_are_compared_with_the_holders(standby, expected):
    holder = node(True, services={"web": "active"}, listeners=[WEB, DATABASE], **files("same", 5, 0), **closing())

    verdict = judge(cluster(holder, node(**standby)))

    assert expected in " ".join(verdict.lines() or report([verdict], True))
    assert verdict.fails(strict=False) is ("would not" in expected)


def test_a_replica_whose_database_port_is_closed_would_not_take_over():
    leader = node(True, listeners=[DATABASE], elector_unit="patroni", **closing())

    assert judge(cluster(leader, node(listeners=[DATABASE], **closing([5432, 5432])))).fails(strict=False)


def test_a_vip_that_the_cloud_delivers_elsewhere_is_reported_as_not_served():
    holder = node(holds=True)
    holder["groups"]["a"]["vips"][0]["cloud"] = "elsewhere"

    assert judge(cluster(holder, node())).result == "Cluster 'web' cannot serve all clients of 192.0.2.50."


@pytest.mark.parametrize(
    ("key", "program", "unit", "is_holder", "is_warned"),
    [
        ("listeners", "systemd", "dns", False, True),
        ("udp_listeners", "systemd", "dns", False, True),
        ("listeners", "systemd", "dns", True, False),
        ("listeners", "systemd", "ssh", False, False),
        ("listeners", "named", "dns", False, False),
    ],
)
def test_a_services_systemd_socket_listening_on_a_standby_gives_only_a_warning(
    key, program, unit, is_holder, is_warned
):
    holder, standby = copy.deepcopy(HOLDER), copy.deepcopy(node())
    holder["groups"]["a"]["services"], standby["groups"]["a"]["services"] = {"dns": "active"}, {"dns": "inactive"}
    sockets = [{"address": address, "port": 53, "program": program, "unit": unit} for address in ("0.0.0.0", "::")]
    (holder if is_holder else standby)[key] = sockets
    verdict = judge(cluster(holder, standby))

    warnings = [line for line in report([verdict], strict=True) if "warning" in line]

    assert not verdict.fails(strict=True)
    assert [line.partition(",")[0] for line in warnings] == [
        "n2: warning: a socket unit of dns listens at port 53"
    ] * is_warned


@pytest.mark.parametrize(("is_on_standby", "expected"), [(True, []), (False, ["n1: warning: a rule"])])
def test_a_firewall_rule_for_a_routed_network_gives_a_warning_only_if_a_node_lacks_it(is_on_standby, expected):
    rule = {"warnings": ["a rule"], "own_rules": ["a rule"]}
    verdict = judge(cluster(HOLDER | rule, node() | (rule if is_on_standby else {})))

    assert [line for line in report([verdict], strict=True) if "warning" in line] == expected


@pytest.mark.parametrize("is_served", [True, False])
def test_the_work_for_a_verdict_grows_no_faster_than_the_vips(is_served: bool) -> None:
    def judging(addresses):
        statuses = node(is_served), node()
        for vips in (status["groups"]["a"]["vips"] for status in statuses):
            vips[:] = [{**vips[0], "name": address, "address": address} for address in addresses]
        return lambda: report([judge(cluster(*statuses))], strict=False)

    assert is_linear(judging)
