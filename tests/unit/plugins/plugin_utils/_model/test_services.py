# SPDX-License-Identifier: GPL-3.0-or-later
"""The validation of `cloudvip_services` and of their systemd units, and their Pacemaker resources."""

from __future__ import annotations

from typing import Any
from unittest.mock import MagicMock

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import Problems, RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import systemd
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker import services as _service_plan
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.services import parse_services
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import pacemaker

WEB = {"name": "web", "unit": "nginx"}
DISK = {"name": "data", "agent": "ocf:heartbeat:Filesystem", "options": {"device": "/dev/vg/data", "run_fsck": True}}
PROCESS = {"name": "alive", "type": "process", "process": "nginx"}


def parsed(raw: object, **given: Any) -> tuple[list[dict[str, Any]], list[str]]:
    problems = Problems()
    settings = {"groups": ["main"], "checks": [], "engine": "pacemaker", "fencing": "oci", "cloud": "oci", **given}
    return parse_services(raw, problems=problems, **settings), problems.messages


def test_services_keep_their_order_and_get_their_defaults() -> None:
    services, problems = parsed(
        [
            DISK,
            {"name": "db", "unit": "postgresql@17-main.service"},
            {**WEB, "essential": "no", "test": "sh -c 'a; b'\n"},
        ]
    )

    assert problems == []
    assert [(s["name"], s["group"], s["unit"], s["essential"]) for s in services] == [
        ("data", "main", None, True),
        ("db", "main", "postgresql@17-main", True),
        ("web", "main", "nginx", False),
    ]
    assert services[0]["options"] == {"device": "/dev/vg/data", "run_fsck": "true"}


@pytest.mark.parametrize(
    ("entry", "given", "message"),
    [
        ({"unit": "nginx"}, {}, "a name of its own"),
        ({"name": "web"}, {}, "neither unit and agent"),
        ({**WEB, "agent": "ocf:heartbeat:nginx"}, {}, "both unit and agent"),
        ({**WEB, "unit": "nginx.socket"}, {}, "the name of a systemd service"),
        ({**WEB, "unit": "pacemaker"}, {}, "the cluster needs this one on every node"),
        ({**WEB, "group": "man"}, {}, "did you mean 'main'?"),
        (WEB, {"groups": ["a", "b"]}, "a or b"),
        ({**WEB, "options": {"a": 1}}, {}, "only an agent has options"),
        *(({**WEB, "test": test}, {}, "one program") for test in ("./a", "a 'b", "", [], ["a", {}], True)),
        *(({**WEB, "files": files}, {}, "absolute paths") for files in (["a.conf"], "/a, /b", ["/"], [1], {"/a": 1})),
        ({**DISK, "options": {"device": "/dev/sdb", "directory": "/srv/"}, "files": "/srv/a"}, {}, "only the holder"),
        ({**WEB, "essential": "perhaps"}, {}, "true, or false"),
        ({**WEB, "may_run_twice": "perhaps"}, {}, "false, or true for a service that may start before"),
        ({**DISK, "may_run_twice": True}, {}, "two mounts destroy a file system"),
        ({"name": "web", "agent": "systemd:nginx"}, {}, "write unit: nginx"),
        ({**DISK, "options": {"password": "x"}}, {}, "expected no secret"),
        (DISK, {"fencing": "none"}, "expected cloudvip_fencing: oci beside it, or a unit"),
        (DISK, {"fencing": "none", "cloud": "none"}, "expected cloudvip_fencing: devices beside it"),
        (DISK, {"fencing": "none", "cloud": "openstack"}, "expected cloudvip_fencing: openstack beside it"),
        (DISK, {"engine": "keepalived"}, "a service runs on both nodes during a move"),
        (WEB, {"checks": [PROCESS]}, "no node without the VIPs could pass it"),
        (WEB, {"checks": [PROCESS]}, '{name: web, unit: nginx, check: {type: process, process: "nginx"}}'),
        ({**WEB, "check": [{"type": "tcp", "port": 80}]}, {}, "one check, such as"),
        ({**WEB, "check": {"type": "tcp"}}, {}, "check.port"),
        ({**WEB, "check": {"type": "tcp", "port": 80, "rise": 2}}, {}, "check.rise: there is no such key"),
        ({**DISK, "check": {"type": "tcp", "port": 80}}, {}, "an agent has its own monitor"),
        ({**DISK, "timeouts": 300}, {}, "timeouts = 300: expected a mapping, such as timeouts: {stop: 300}"),
        ({**DISK, "timeouts": {"stp": 300}}, {}, "did you mean 'stop'?"),
        ({**DISK, "timeouts": {"stop": "5min"}}, {}, "timeouts.stop = '5min': expected whole seconds from 10 to 3600"),
        ({**DISK, "timeouts": {"stop": 5}}, {}, "timeouts.stop = 5: expected whole seconds"),
        ({**DISK, "timeouts": {"start": 300000}}, {}, "timeouts.start = 300000: expected whole seconds"),
        ({**DISK, "timeouts": {"monitor": True}}, {}, "timeouts.monitor = true: expected whole seconds"),
        ({**WEB, "timeouts": {"stop": 300}}, {}, "TimeoutStopSec"),
        ({**WEB, "timeouts": {"stop": 300}}, {"engine": "keepalived"}, "TimeoutStopSec"),
    ],
)
def test_an_invalid_service_is_refused_with_the_cause(
    entry: dict[str, Any], given: dict[str, Any], message: str
) -> None:
    _, problems = parsed([entry], **given)

    assert len(problems) == 1, problems
    assert message in problems[0]


@pytest.mark.parametrize("value", ["ro,password=canary", "name=a,secret=canary", "user=a%canary", "x://a:canary@b/"])
def test_a_secret_inside_an_options_value_is_refused_and_not_shown(value: str) -> None:
    _, (problem,) = parsed([{**DISK, "options": {"options": value}}])

    assert "options.options: expected no secret" in problem
    assert "canary" not in problem


@pytest.mark.parametrize("value", ["credentials=/etc/smb", "name=a,secretfile=/etc/ceph/a", "user=a,size=50%"])
def test_an_option_may_name_a_user_or_the_file_with_a_secret(value: str) -> None:
    assert parsed([{**DISK, "options": {"options": value}}])[1] == []


def test_a_duplicate_service_name_or_unit_is_refused() -> None:
    _, problems = parsed([WEB, {**WEB, "unit": "other"}, {"name": "more", "unit": "nginx"}])

    assert len(problems) == 2


SHOWN = """Type=notify
RemainAfterExit=no
TimeoutStartUSec=infinity
TimeoutStopUSec=1min 30s
Id=nginx.service
LoadState=loaded

Type=oneshot
RemainAfterExit=yes
TimeoutStartUSec=infinity
TimeoutStopUSec=1min 30s
Id=postgresql.service
LoadState=loaded

Id=nothing.service
LoadState=not-found

Id=mariadb.service
Names=mysql.service mariadb.service
LoadState=loaded
"""


def test_a_unit_that_a_node_lacks_or_that_runs_nothing_is_refused() -> None:
    found = systemd.problems("vr1", ["nginx", "postgresql", "nothing", "mysql"], systemd.parse(SHOWN))

    assert len(found) == 3
    assert "write unit: postgresql@VERSION-main" in found[0]
    assert "vr1 has no usable unit nothing (not-found)" in found[1]
    assert "write unit: mariadb" in found[2]


@pytest.mark.parametrize(
    ("name", "parts", "remedy"),
    [
        ("postfix", "postfix@-.service", "write unit: postfix@-"),
        ("postfix", "", "write unit: postfix@-"),
        ("shop", "shop@b.service shop.timer shop@a.service", "write unit: shop@a or unit: shop@b"),
        ("shop", "", "systemctl list-dependencies shop shows them"),
    ],
)
def test_the_refusal_of_a_wrapper_unit_names_the_units_behind_it(name: str, parts: str, remedy: str) -> None:
    unit = {**oneshot("/bin/true")["vpn"], "Id": f"{name}.service", "ConsistsOf": parts}

    (problem,) = systemd.problems("vr1", [name], {name: unit})

    assert problem.endswith(remedy)
    assert parsed([{"name": "mail", "unit": "postfix@-"}])[1] == []


def oneshot(*programs: str, remains: str = "yes") -> systemd.Units:
    starts = "".join(
        f"ExecStart={{ path={path} ; argv[]={path} up ; ignore_errors=no ; pid=0 }}\n" for path in programs
    )
    return systemd.parse(f"Type=oneshot\nRemainAfterExit={remains}\n{starts}Id=vpn.service\nLoadState=loaded\n")


@pytest.mark.parametrize(("timeout", "count"), [("infinity", 1), ("1h", 1), ("30min", 0)])
def test_a_unit_without_a_start_timeout_is_named_with_the_setting(timeout: str, count: int) -> None:
    warnings = systemd.unlimited_warnings([{"unit": "db"}], {"db": {"TimeoutStartUSec": timeout}})

    assert ["the unit db" in each and "TimeoutStartSec" in each for each in warnings] == [True] * count


@pytest.mark.parametrize("programs", [["/usr/bin/wg-quick"], ["/usr/sbin/rpc.nfsd", "/bin/true"]])
def test_a_oneshot_systemd_unit_without_a_health_check_gets_a_warning_that_it_is_unmonitored(
    programs: list[str],
) -> None:
    units, service = oneshot(*programs), {"name": "office", "unit": "vpn"}

    assert systemd.problems("vr1", ["vpn"], units) == []
    (warning,) = systemd.unmonitored_warnings([service], units)
    assert "systemd cannot watch vpn" in warning
    assert systemd.unmonitored_warnings([{**service, "check": {"type": "tcp", "port": 80}}], units) == []


@pytest.mark.parametrize(
    ("units", "why"),
    [(oneshot("/bin/true"), "runs no program"), (oneshot("/bin/work", remains="no"), "RemainAfterExit=yes")],
)
def test_a_systemd_unit_that_runs_no_program_or_becomes_inactive_at_once_is_refused_as_a_service(
    units: systemd.Units, why: str
) -> None:
    (problem,) = systemd.problems("vr1", ["vpn"], units)

    assert why in problem


def test_a_units_timeouts_are_the_longest_on_any_node_plus_a_margin() -> None:
    slow = systemd.parse(SHOWN.replace("1min 30s", "5min"))

    assert systemd.timeouts([systemd.parse(SHOWN), slow])["nginx"] == {"start": 3610, "stop": 310}


def test_a_non_essential_service_is_outside_the_resource_group_and_starts_after_the_earlier_ones() -> None:
    services, _ = parsed([{"name": "db", "unit": "db"}, WEB, {"name": "reports", "unit": "r", "essential": False}])

    plan = _service_plan.plan(services, {"db": {"start": 20, "stop": 100}})

    assert plan["groups"] == [
        {"id": "cloudvip.services.main", "members": ["cloudvip.service.db", "cloudvip.service.web"]}
    ]
    assert {tie["resource"] for tie in plan["colocations"]} == {"cloudvip.service.reports", "cloudvip.services.main"}
    assert {(tie["first"], tie["then"]) for tie in plan["orders"]} == {
        ("cloudvip-main", "cloudvip.service.reports"),
        ("cloudvip-main", "cloudvip.services.main"),
        ("cloudvip.service.web", "cloudvip.service.reports"),
    }
    assert [resource["meta"]["critical"] for resource in plan["resources"]] == ["true", "true", "false"]
    assert plan["resources"][0]["operations"][1]["attributes"] == {"timeout": "100s"}


def test_services_require_fencing_unless_all_of_their_vip_group_may_run_twice() -> None:
    twice = {"may_run_twice": True}
    entries = [DISK, {"name": "cache", "unit": "cache", **twice}, {**WEB, "group": "b", **twice}]
    services, _ = parsed([*entries, {"name": "db", "unit": "db", "group": "c"}], groups=["main", "b", "c"])

    fenced = _service_plan.plan(services, {}, is_fencing=True)["resources"]

    assert [resource["meta"]["requires"] for resource in fenced] == ["fencing", "fencing", "quorum", "fencing"]
    assert all("requires" not in resource["meta"] for resource in _service_plan.plan(services[2:], {})["resources"])


def test_adding_a_health_check_to_a_service_changes_only_its_start_timeout_so_nothing_restarts() -> None:
    check = {"type": "tcp", "port": 80, "start_period": 200}
    plain, checked = (_service_plan.plan(parsed([entry])[0], {}) for entry in (WEB, {**WEB, "check": check}))

    starts = [plan["resources"][0]["operations"][0]["attributes"].pop("timeout") for plan in (plain, checked)]

    assert starts == ["160s", "370s"]
    assert plain == checked


@pytest.mark.parametrize(
    ("timeouts", "expected"),
    [
        (None, ["120s", "120s", "60s"]),
        ({"stop": "600"}, ["120s", "600s", "60s"]),
        ({"start": 300, "stop": 3600, "monitor": 10}, ["300s", "3600s", "10s"]),
    ],
)
def test_custom_timeouts_for_an_ocf_agent_change_no_resource_parameter_so_nothing_restarts(timeouts, expected):
    plain, timed = (_service_plan.plan(parsed([entry])[0], {}) for entry in (DISK, {**DISK, "timeouts": timeouts}))

    found = [[op["attributes"].pop("timeout") for op in plan["resources"][0]["operations"]] for plan in (plain, timed)]

    expiries = [int(plan["resources"][0]["meta"].pop("failure-timeout")[:-1]) for plan in (plain, timed)]

    assert found[1] == expected
    # The failure timeout outlasts a stop and a start, so that no failure expires during a restart.
    assert expiries[0] == 600 <= expiries[1] > int(expected[0][:-1]) + int(expected[1][:-1])
    assert plain == timed


MOUNTED = {**DISK, "options": {"device": "/dev/vg/data", "directory": "/srv"}}
OPTIONAL = {**MOUNTED, "essential": False}


@pytest.mark.parametrize(
    ("entries", "is_refused"),
    [
        ([OPTIONAL, WEB], True),
        ([MOUNTED, WEB], False),
        ([WEB, OPTIONAL], False),
        ([OPTIONAL, {**WEB, "essential": False}], False),
        ([OPTIONAL, {**WEB, "group": "other"}], False),
        ([{"name": "mail", "agent": "ocf:heartbeat:MailTo", "essential": False}, WEB], False),
    ],
)
def test_an_essential_service_after_a_non_essential_disk_is_refused(entries: list[object], is_refused: bool) -> None:
    _, problems = parsed(entries, groups=["main", "other"])

    assert ["the disk data has essential: false" in each for each in problems] == [True] * is_refused


def preflight(entry: object, properties: dict[str, object]) -> None:
    role = pacemaker.PacemakerPlanner(MagicMock())
    role.model, role.totem = {"engine": "pacemaker", "services": parsed([entry])[0]}, {}
    role.input = {"properties": properties, "shell": "pcs", "pcs_password": ""}.get
    role.cluster = MagicMock()
    role.wanted_cluster()


@pytest.mark.parametrize(
    "properties",
    [
        {"no-quorum-policy": "ignore"},
        {"no-quorum-policy": "Ignore"},
        {"stonith-enabled": False},
        {"fencing-enabled": False},
        {"startup-fencing": "off"},
        {"enable-startup-probes": 0},
    ],
)
def test_a_pacemaker_property_that_risks_a_double_mount_is_refused_only_with_a_shared_disk(
    properties: dict[str, object],
) -> None:
    preflight(WEB, properties)
    preflight(MOUNTED, {"no-quorum-policy": "freeze", "stonith-enabled": True})

    with pytest.raises(RefusalError, match=f"pacemaker_properties has {next(iter(properties))}: .* the disk data"):
        preflight(MOUNTED, properties)
