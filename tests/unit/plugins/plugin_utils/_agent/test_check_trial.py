# SPDX-License-Identifier: GPL-3.0-or-later
"""Which health checks a run refuses, given the results of their trial on each node."""

from __future__ import annotations

import base64
import io
import json
import subprocess
import sys
import zipfile
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._secrets.sealed import sealed
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.check_trial import (
    packed_code,
    request,
    review_before_run,
    review_by_engine,
    review_without_services,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.paths import AGENT
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import Problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.services import parse_services

from tests.unit.agent.health_checks import http, script
from tests.unit.layers import ImportGraph

PAGE = http("page", "http://127.0.0.1/health")
WEB = {"name": "web", "unit": "nginx", "group": "main"}
OWN = {"type": "tcp", "host": "127.0.0.1", "port": 80, "timeout": 5, "fall": 2, "start_period": 60}
SICK = {"failing": {"page": "Connection refused"}}
HOLDS = {"serves": ["main"]}
FILE = "/etc/cloudvip/check-nginx.service.json"


def model(*services: dict[str, Any], checks: tuple[dict[str, Any], ...] = (PAGE,)) -> dict[str, Any]:
    return {"groups": [{"name": "main", "vips": [{"address": "10.0.0.50"}]}], "checks": checks, "services": services}


def reports(*nodes: dict[str, Any], **all_nodes: Any) -> dict[str, Any]:
    plain = {"serves": [], "new_checks": ["page"], "new_units": [], "pending": [], "locked_out": ""}
    empty = {key: {} for key in ("unsafe", "unsafe_services", "failing", "addresses", "answered_by", "tried")}
    plain |= {"of_other_engine": [], "claims": {}, "installed_groups": {}}
    return {f"n{number}": {**plain, **empty, **all_nodes, **node} for number, node in enumerate(nodes, 1)}


@pytest.mark.parametrize(
    ("nodes", "all_nodes", "why"),
    [
        ([HOLDS, SICK], {}, "passes on n1, which serves the VIPs, and fails on n2"),
        ([HOLDS, SICK, SICK], {}, "fails on n2: Connection refused; on n3"),
        ([{**HOLDS, **SICK}, {}], {}, "n1 serves main and would release it"),
        # The service still runs on all nodes, with or without a cluster.
        ([HOLDS, {}], {"answered_by": {"page": ["nginx"]}, "new_units": ["nginx"]}, "only because nginx runs there"),
        ([{}, {}], {"answered_by": {"page": ["nginx"]}, "new_units": ["nginx"]}, "only because nginx runs there"),
        # The check is old, and the service is new.
        ([HOLDS, {}], {"answered_by": {"page": ["nginx"]}, "new_units": ["nginx"], "new_checks": []}, "only because"),
        # The standby is absent.
        ([HOLDS], {"answered_by": {"page": ["nginx"]}}, "only because nginx runs there"),
        # A first run, in which only the cluster would start the service.
        ([SICK, SICK], {}, "fails on every node"),
    ],
)
def test_a_cluster_health_check_that_needs_a_managed_service_is_refused_and_a_service_check_suggested(
    nodes, all_nodes, why
) -> None:
    (refusal,) = review_before_run(model(WEB), reports(*nodes, **all_nodes)).refusals

    assert why in refusal
    problems = Problems()
    entry = yaml.safe_load(refusal[refusal.index("{name: ") :])
    (service,) = parse_services([entry], ["main"], [], "keepalived", "none", "none", problems)
    assert (service["unit"], service["check"]["url"], problems.messages) == ("nginx", PAGE["url"], [])


@pytest.mark.parametrize(
    ("services", "nodes", "all_nodes"),
    [
        ([WEB], [HOLDS, {}, SICK], {}),
        ([WEB], [HOLDS, {"serves": ["other"]}, SICK], {}),
        ([WEB], [HOLDS], {}),
        ([WEB], [HOLDS, {}], {"answered_by": {"page": ["haproxy"]}, "new_units": ["nginx"]}),
        ([WEB], [HOLDS, {}], {"answered_by": {"page": ["", "nginx"]}, "new_units": ["nginx"]}),
        # The check is new on no node, or only on the second one.
        ([WEB], [HOLDS, SICK], {"new_checks": []}),
        ([WEB], [{**HOLDS, "new_checks": []}, SICK], {}),
        ([WEB], [{}, SICK], {}),
    ],
)
def test_checks_that_do_not_depend_on_a_managed_service_are_accepted(services, nodes, all_nodes) -> None:
    assert review_before_run(model(*services), reports(*nodes, **all_nodes)).refusals == []


def test_a_refusal_does_not_show_the_query_of_a_url() -> None:
    wanted = model(WEB, checks=(http("page", "http://127.0.0.1/health?key=canary"),))

    (refusal,) = review_before_run(wanted, reports(HOLDS, SICK)).refusals

    assert "canary" not in refusal


def test_a_check_that_fails_on_one_of_two_standbys_only_causes_a_warning() -> None:
    (warning,) = review_before_run(model(), reports(HOLDS, {}, SICK)).warnings

    assert "n3 cannot hold a group" in warning


def test_two_health_checks_that_between_them_fail_on_every_standby_are_refused() -> None:
    found = reports(HOLDS, SICK, {"failing": {"disk": "status 1"}}, new_checks=["page", "disk"])

    assert len(review_before_run(model(checks=(PAGE, script("disk", "/bin/true"))), found).refusals) == 2


@pytest.mark.parametrize(
    ("found", "why"),
    [
        ({"addresses": {"page": ["10.0.0.50"]}}, "asks the VIP 10.0.0.50"),
        ({"unsafe": {"page": "everybody may write to /opt"}, "new_checks": []}, "on n2 everybody may write to /opt"),
        ({"unsafe_services": {"nginx": "/opt belongs to the user app"}}, "root runs the script that checks web"),
        ({"locked_out": "the program does not start"}, "every check failed, because on n2 the program"),
    ],
)
def test_a_health_check_is_refused_if_even_one_node_finds_it_unsafe_or_unusable(found, why) -> None:
    (refusal,) = review_before_run(model(WEB), reports(HOLDS, found, {})).refusals

    assert why in refusal


def test_a_cluster_health_check_that_fails_when_a_managed_service_is_stopped_is_refused() -> None:
    found = {"n1": {"stopped": [], "broken": {}}, "n2": {"stopped": ["nginx"], "broken": {"page": "status 7"}}}

    (refusal,) = review_without_services(model(WEB), found).refusals

    assert "page fails on n2 without nginx" in refusal
    assert review_without_services(model(WEB), {"n2": {"stopped": ["nginx"], "broken": {}}}).refusals == []


def test_a_new_check_that_fails_on_a_running_service_is_refused_and_the_old_check_is_kept() -> None:
    found = reports({**HOLDS, "tried": {"nginx": "timed out"}}, {}, pending=["nginx"])

    review = review_before_run(model({**WEB, "check": OWN}, checks=()), found)

    assert "the check of web fails on n1: timed out" in review.refusals[0]
    assert review.outdated == []


def test_changing_the_health_check_of_a_stopped_service_removes_the_old_check_file() -> None:
    review = review_before_run(model({**WEB, "check": OWN}, checks=()), reports(HOLDS, {}, pending=["nginx"]))

    assert (review.refusals, review.pending, review.outdated) == ([], True, [FILE])


def test_a_services_health_check_is_tried_again_after_a_switch_between_pacemaker_and_keepalived() -> None:
    found = reports({**HOLDS, "tried": {"nginx": ""}}, {}, pending=["nginx"], of_other_engine=["nginx"])

    assert review_before_run(model({**WEB, "check": OWN}, checks=()), found).outdated == [FILE]


@pytest.mark.parametrize(("tried", "accepted"), [({"nginx": ""}, True), ({"nginx": "timed out"}, False), ({}, False)])
def test_a_services_health_check_is_installed_only_after_a_successful_trial_run(tried, accepted) -> None:
    wanted = model({**WEB, "check": OWN})

    review = review_by_engine(wanted, {"n1": {"tried": tried}, "n2": {"tried": {}}})

    assert (not review.refusals) is accepted
    assert json.loads(review.files[0]["content"]) == request(wanted)["services"][0]["check"]


def test_the_zip_archive_has_each_module_that_its_modules_import_also_inside_functions():
    files = zipfile.ZipFile(io.BytesIO(base64.b64decode(packed_code()))).namelist()
    packed = {file.removesuffix(".py").removesuffix("/__init__").replace("/", ".") for file in files}

    assert {other for name, other in ImportGraph(AGENT / "cloudvip").edges if name in packed} <= packed


def test_the_zip_archive_that_tries_out_health_checks_runs_without_cloudvip_installed(tmp_path: Path) -> None:
    (tmp_path / "trial.zip").write_bytes(base64.b64decode(packed_code()))
    code = (
        "import sys; sys.path.insert(0, 'trial.zip'); from cloudvip_check_trial.trial import CheckTrial, State;"
        f"print(CheckTrial('root', [{script('no', '/bin/false')}], [], State('run')).before()['failing'])"
    )

    done = subprocess.run([sys.executable, "-IS", "-c", code], cwd=tmp_path, capture_output=True, text=True, check=True)

    assert "/bin/false failed with status 1" in done.stdout


@pytest.mark.parametrize(
    ("results", "refusals"), [(["", "bad"], 1), (["bad", ""], 0), (["", "bad", ""], 0), ([None, "bad"], 0)]
)
def test_a_new_config_test_command_of_a_service_has_to_pass_on_at_least_one_standby(results, refusals):
    found = reports(*({"tests": {} if result is None else {"nginx": result}} for result in results))
    found["n1"].update(HOLDS)

    assert len(review_before_run(model({**WEB, "test": "nginx -t"}), found).refusals) == refusals


def test_a_new_cluster_is_refused_if_its_check_needs_the_vip_first_and_accepted_by_the_way_out():
    (refusal,) = review_before_run(model(), reports(SICK, SICK)).refusals

    assert "page fails on every node, on n1: Connection refused" in refusal
    assert "run the playbook without this check" in refusal
    assert review_before_run(model(checks=()), reports({}, {})).refusals == []
    assert review_before_run(model(), reports(HOLDS, {})).refusals == []


def test_a_failing_killall_is_pointed_to_the_type_process():
    wanted = model(checks=(script("page", sealed("/usr/bin/killall -0 haproxy", "check-page")),))

    (refusal,) = review_before_run(wanted, reports(SICK, SICK)).refusals

    assert refusal.endswith("type: process, process: NAME.")


def grouped(*checks: dict[str, Any], services: tuple[dict[str, Any], ...] = ()) -> dict[str, Any]:
    groups = [{"name": name, "vips": [{"address": f"10.0.0.{n}"}]} for n, name in enumerate(("api", "mail"), 50)]
    return {**model(*services, checks=checks), "groups": groups}


API, MAIL = {"serves": ["api"]}, {"serves": ["mail"]}
PAGE_OF_API = {**PAGE, "group": "api"}


@pytest.mark.parametrize(
    ("nodes", "why"),
    [
        ([API, MAIL | SICK, {}], None),
        ([MAIL, SICK], None),
        ([API | SICK, MAIL, {}], "n1 serves api and would release it"),
        ([API, MAIL | SICK], "passes on n1, which serves the VIPs, and fails on n2"),
        ([MAIL | SICK, SICK], "fails on every node"),
        # The run renames the group, or moves a VIP into it.
        ([{"serves": ["main"], "claims": {"main": ["10.0.0.50"]}, **SICK}, {}, {}], "n1 serves main and would"),
        ([MAIL | SICK | {"claims": {"mail": ["10.0.0.50"]}, "new_checks": []}, {}], "n1 serves mail and would"),
        # The check has changed, and has concerned all groups so far.
        ([API, MAIL | SICK | {"installed_groups": {"page": None}}, {}], "n2 serves mail and would"),
        ([API, MAIL | SICK | {"installed_groups": {"page": "api"}}, {}], None),
    ],
)
def test_a_check_of_one_group_is_judged_by_the_holder_and_the_standbys_of_that_group(nodes, why):
    review = review_before_run(grouped(PAGE_OF_API), reports(*nodes))

    assert [why in each for each in review.refusals] == [True] * bool(why)
    assert why or "n2 cannot hold group api until" in review.warnings[0]


@pytest.mark.parametrize(("group", "refusals"), [("api", 2), ("mail", 0)])
def test_two_checks_may_leave_no_node_that_passes_both_only_if_their_groups_differ(group, refusals):
    wanted = grouped(PAGE_OF_API, script("disk", "/bin/true", group=group))
    found = reports(SICK, {"failing": {"disk": "status 1"}}, new_checks=["page", "disk"])

    assert len(review_before_run(wanted, found).refusals) == refusals


def test_the_suggested_service_check_names_a_service_of_the_checks_group():
    services = {"name": "mta", "unit": "exim4", "group": "mail"}, {**WEB, "group": "api"}

    (refusal,) = review_before_run(grouped(PAGE_OF_API, services=services), reports(SICK, SICK)).refusals

    assert "{name: web, unit: nginx, group: api, check: " in refusal
