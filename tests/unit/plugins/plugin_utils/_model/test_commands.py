# SPDX-License-Identifier: GPL-3.0-or-later
"""Shell syntax is refused in every command of the inventory, because no shell would run it."""

from __future__ import annotations

import shlex
import subprocess
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.unit.plugins.models import vip_model, vip_problems

VIPS = [{"name": "web", "address": "10.0.0.50/24"}]
PLACES = {
    "check": lambda command: {"checks": [{"name": "a", "type": "script", "command": command}]},
    "check of a service": lambda command: {
        "services": [{"name": "a", "unit": "a", "check": {"type": "script", "command": command}}]
    },
    "test": lambda command: {"services": [{"name": "a", "unit": "a", "test": command}]},
    "hook": lambda command: {"notify": [{"command": command}]},
}
# Each of these succeeds without a shell, and fails in one.
NEED_A_SHELL = {
    "/bin/echo Disabled | grep Enabled": "operator |",
    "/bin/echo a && false": "operator &&",
    "/bin/echo a; false": "operator ;",
    "/bin/echo a >/no/such/file": "redirection",
    "/bin/echo 'a b' 2>&1 </no/such/file": "redirection",
    "/bin/echo a\nfalse": "line break",
    "/usr/bin/test a != \\\na": "line break",
    "/usr/bin/test $NOTHING": "substitution",
    "/usr/bin/test `true`": "substitution",
    "/bin/echo $(echo a b) >/no/such/file": "substitution",
    '/usr/bin/test -n "$(true)"': "substitution",
    '/usr/bin/test -n "${NOTHING}"': "substitution",
    "/usr/bin/test a != a$NOTHING": "substitution",
}
HONEST = (
    "/usr/bin/test ! -e /run/sick\n",
    "/usr/bin/[ -e /run/well ]",
    "/usr/bin/grep -qE 'a|b; $c' /etc/a",
    '/usr/bin/grep -qE "^(a|b)$" /etc/a',
    "/usr/bin/grep -q ^up$ /run/state",
    "/usr/bin/pgrep -f java.*server",
    "/usr/bin/curl -w %{http_code} http://[::1]/a?b=c&d=e#f",
    "/usr/bin/find /run -exec true {} \\;",
    '/usr/bin/awk "{exit $1}" /run/state',
    '/usr/bin/say "5 \\$USD"',
    '/usr/bin/timeout 1 /bin/bash -c "test -n $(pidof a)"',
    "/usr/bin/mysqladmin -pa;B$c&(d|e>f` ping",
    "/usr/lib/nagios/plugins/check_http -u /status?json",
    "/usr/local/bin/announce --channel #ops",
)


def problems(**inputs: Any) -> list[str]:
    return vip_problems(VIPS, cluster="web", nodes=["a", "b"], **inputs)


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("command", NEED_A_SHELL)
def test_shell_syntax_is_refused_and_the_form_in_the_refusal_is_accepted(place: str, command: str) -> None:
    (refusal,) = problems(**PLACES[place](command))

    assert f"expected no {NEED_A_SHELL[command]}" in refusal
    assert "To have a shell, write" in refusal
    assert "as a list of three items: /bin/sh, -c, and the present text" in refusal
    assert problems(**PLACES[place](["/bin/sh", "-c", command])) == []


@pytest.mark.parametrize("command", NEED_A_SHELL)
def test_the_form_in_the_refusal_can_fail_where_the_refused_command_could_not(command: str) -> None:
    (check,) = vip_model(VIPS, cluster="web", nodes=["a", "b"], **PLACES["check"](["/bin/sh", "-c", command]))["checks"]

    refused, wrapped = (
        subprocess.run(shlex.split(each), capture_output=True, check=False).returncode
        for each in (command, check["command"])
    )

    assert (refused, wrapped > 0) == (0, True)


@pytest.mark.parametrize(
    ("command", "advice"),
    [
        ("/usr/bin/curl -f http://a/?b=1&c=2 >/dev/null", "first put argument 2 in single quotes"),
        ("/usr/bin/curl -f http://a/ &", "Remove the last &"),
    ],
)
def test_no_shell_is_advised_for_a_command_that_could_never_fail_in_one(command: str, advice: str) -> None:
    (refusal,) = problems(**PLACES["check"](command))

    assert advice in refusal
    assert "To have a shell, write" not in refusal


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("command", HONEST)
def test_a_command_that_needs_no_shell_is_accepted(place: str, command: str) -> None:
    assert problems(**PLACES[place](command)) == []


@settings(max_examples=50)
@given(st.lists(st.text("ab/ |&;<>()$`\\\"'*?[#~\n", max_size=6), max_size=3))
def test_any_arguments_are_accepted_in_single_quotes_and_in_a_list(arguments: list[str]) -> None:
    assert problems(**PLACES["check"](shlex.join(["/bin/a", *arguments]))) == []
    assert problems(**PLACES["check"](["/bin/a", *arguments])) == []
