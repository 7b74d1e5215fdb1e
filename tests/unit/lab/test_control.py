# SPDX-License-Identifier: GPL-3.0-or-later
"""The client of the daemon's control API, in cases that the tests with a real lab do not cover."""

import json

import httpx
import pytest

from lab.control import Control, LabError


def stall(request):
    raise httpx.ReadTimeout("timed out", request=request)


@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        (lambda _: httpx.Response(400, json={"error": "n1 is off"}), "POST /nemesis/kill: n1 is off"),
        (lambda _: httpx.Response(500, text="Internal Server Error"), "HTTP 500 Internal Server Error"),
        (stall, "did not answer POST /nemesis/kill: timed out"),
    ],
)
def test_a_failed_call_to_the_lab_daemon_raises_an_error_with_the_reason(answer, reason):
    with pytest.raises(LabError, match=reason):
        Control(transport=httpx.MockTransport(answer)).nemesis("kill", "n1")


def test_the_error_for_a_dead_daemon_names_its_log_file(tmp_path):
    (tmp_path / "server.log").touch()
    with pytest.raises(LabError, match=f"see {tmp_path}/server.log"):
        Control(tmp_path / "control.sock").status()


def test_a_fault_is_sent_with_its_options_and_events_are_sorted_by_time():
    sent = []
    events = httpx.Response(200, json=[{"t": 3}, {"t": 1}])
    control = Control(transport=httpx.MockTransport(lambda request: sent.append(request) or events))

    control.nemesis("partition", "n1", interface="ens5", direction="in")

    assert json.loads(sent[0].content) == {"node": "n1", "interface": "ens5", "direction": "in"}
    assert control.events(0) == [{"t": 1}, {"t": 3}]
