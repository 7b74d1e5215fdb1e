# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsing and validation of `cloudvip_checks`."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import Problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.checks import parse_checks

TCP = {"name": "web", "type": "tcp", "port": 80}
HTTP = {"name": "page", "type": "http", "url": "http://127.0.0.1:8080/health"}
PROCESS = {"name": "proxy", "type": "process", "process": "haproxy"}
SCRIPT = {"name": "disk", "type": "script", "command": "/usr/local/bin/disk-ok '/srv data'"}
DEFAULTS = {"interval": 2, "timeout": 1, "fall": 2, "rise": 2}


def parsed(raw: object) -> tuple[list[dict[str, Any]], list[str]]:
    problems = Problems()
    return parse_checks(raw, ["api", "mail"], problems), problems.messages


def test_defaults_are_filled_in_and_the_order_is_kept() -> None:
    assert parsed([TCP, HTTP, PROCESS, SCRIPT]) == (
        [
            {**DEFAULTS, **TCP, "host": "127.0.0.1"},
            {**DEFAULTS, **HTTP, "status": 200},
            {**DEFAULTS, **PROCESS},
            {**DEFAULTS, **SCRIPT},
        ],
        [],
    )


def test_explicit_values_override_the_defaults_and_numbers_may_be_strings() -> None:
    given = {"interval": 5, "timeout": "5", "fall": 3, "rise": 1, "port": "8443", "host": "db.internal"}

    assert parsed([{**TCP, **given}]) == ([{**TCP, **given, "timeout": 5, "port": 8443}], [])


@pytest.mark.parametrize(
    ("check", "problem"),
    [
        ("web", "cloudvip_checks[0] = 'web': expected a mapping with the keys name and type"),
        ({"name": "web"}, "cloudvip_checks[0].type is not set: expected tcp or http or process or script"),
        ({**TCP, "type": "tpc"}, "cloudvip_checks[0].type = 'tpc': expected tcp or http or process or script (did you"),
        ({**TCP, "type": ["tcp"]}, "cloudvip_checks[0].type = ['tcp']: expected tcp or http or process or script"),
        ({**TCP, "url": "x"}, "(web).url: there is no such key; known are name, type, interval,"),
        ({**TCP, "prot": 1}, "cloudvip_checks[0] (web).prot = 1: there is no such key (did you mean 'port'?)"),
        ({**TCP, "name": None}, "cloudvip_checks[0].name is not set: expected a name of its own, such as name: web"),
        ({**TCP, "name": "Web 1"}, "cloudvip_checks[0] (Web 1).name = 'Web 1': expected a lower-case letter"),
        ({**TCP, "group": "apy"}, "(web).group = 'apy': expected a group of cloudvip_vips, api or mail (did you mean"),
        ({**TCP, "group": ["api"]}, "(web).group = ['api']: expected"),
        ({**TCP, "port": None}, "cloudvip_checks[0] (web).port is not set: expected a whole number from 1"),
        ({**TCP, "port": 65536}, "cloudvip_checks[0] (web).port = 65536: expected a whole number from 1 to 65535"),
        ({**TCP, "port": True}, "cloudvip_checks[0] (web).port = true: expected a whole number from 1 to 65535"),
        ({**TCP, "host": "a b"}, "cloudvip_checks[0] (web).host = 'a b': expected a host name or an IP address"),
        ({**TCP, "interval": 0.5}, "cloudvip_checks[0] (web).interval = 0.5: expected a whole number from 1 to 3600"),
        ({**TCP, "fall": 0}, "cloudvip_checks[0] (web).fall = 0: expected a whole number from 1 to 255"),
        ({**TCP, "timeout": 3}, "cloudvip_checks[0] (web).timeout = 3: expected at most the interval, 2"),
        ({**TCP, "host": "CHANGE_ME HOST"}, "cloudvip_checks[0] (web).host = 'CHANGE_ME HOST': expected a value of"),
        ({**HTTP, "url": "https://127.0.0.1/"}, "(page).url = 'https://127.0.0.1/': expected a URL that begins with"),
        ({**HTTP, "url": "http:///health"}, "(page).url = 'http:///health': expected a URL that begins with http://"),
        ({**HTTP, "url": "http://a:0/"}, "(page).url = 'http://a:0/': expected a URL that begins with http://"),
        ({**HTTP, "url": "http://a:x/"}, "(page).url = 'http://a:x/': expected a URL that begins with http://"),
        ({**HTTP, "url": "http://a/ b"}, "(page).url = 'http://a/ …': expected a URL that begins with http://"),
        ({**HTTP, "url": "http://u:p@a/"}, "(page).url = 'http://…@a/': expected a URL that begins with http://"),
        ({**HTTP, "status": 99}, "(page).status = 99: expected a whole number from 100 to 599"),
        ({**PROCESS, "process": "/usr/sbin/haproxy"}, "expected the name of an executable, without its path"),
        ({**PROCESS, "process": "a b"}, "(proxy).process = 'a b': expected the name of an executable"),
        ({**SCRIPT, "command": "disk-ok"}, "(disk).command = 'disk-ok': expected the absolute path of a program"),
        ({**SCRIPT, "command": "/x 'y"}, "expected the absolute path of a program, with its arguments"),
        ({**SCRIPT, "command": ["x"]}, "(disk).command = ['x']: expected the absolute path of a program"),
        ({**SCRIPT, "command": "'my program'"}, "expected the absolute path of a program, with its arguments"),
        ({**SCRIPT, "command": ""}, "(disk).command = '': expected the absolute path of a program"),
    ],
)
def test_the_error_for_an_invalid_check_has_its_name_the_value_and_the_expectation(check: object, problem: str) -> None:
    checks, found = parsed([check])

    assert checks == []
    assert len(found) == 1
    assert problem in found[0]


@pytest.mark.parametrize("command", [["/my program", "a b"], "'/my program' 'a b'"])
def test_a_command_may_be_a_list_and_its_program_may_be_quoted(command: object) -> None:
    (check,), found = parsed([{**SCRIPT, "command": command}])

    assert (check["command"], found) == ("'/my program' 'a b'", [])


def test_every_problem_of_every_check_is_named() -> None:
    _, found = parsed([{**TCP, "port": 0, "rise": 0}, {**HTTP, "url": 1}])

    assert len(found) == 3


def test_two_checks_with_the_same_name_are_refused() -> None:
    _, found = parsed([TCP, PROCESS, {**HTTP, "name": "web"}])

    assert found == ["cloudvip_checks[2].name = 'web': expected a name of its own: cloudvip_checks[0] has this one"]


def test_cloudvip_checks_is_refused_if_it_is_not_a_list() -> None:
    example = "[{name: web, type: tcp, port: 80}]"
    assert parsed("web") == ([], [f"cloudvip_checks = 'web': expected a list of checks, such as {example}"])


def test_a_check_may_name_its_vip_group_as_a_vip_does() -> None:
    (check,), found = parsed([{**TCP, "group": "API"}])

    assert (check["group"], found) == ("api", [])


@pytest.mark.parametrize(
    ("command", "process"),
    [
        ("killall -0 haproxy", "haproxy"),
        ("pidof haproxy", "haproxy"),
        ("pgrep -x haproxy", "haproxy"),
        ("pkill -0 kube-apiserver", "kube-apiserver"),
        ("pgrep -f 'haproxy -f /etc/haproxy'", "NAME"),
    ],
)
def test_a_refused_command_that_looks_for_a_process_is_pointed_to_the_type_process(command: str, process: str) -> None:
    _, (problem,) = parsed([{**SCRIPT, "command": command}])

    assert problem.endswith(f"replace type and command with type: process, process: {process}")
