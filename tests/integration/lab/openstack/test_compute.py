# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's emulation of Nova's API: Keystone authorizes the calls, and power actions are asynchronous."""

from __future__ import annotations

import pytest

from tests.unit.hypervisor import Hypervisor


def test_a_server_is_off_when_its_task_has_ended_and_then_it_can_be_started(hypervisor: Hypervisor) -> None:
    hypervisor.seconds = None
    assert hypervisor.post("n1", "os-stop") == 202
    assert hypervisor.state("n1") == ("ACTIVE", "powering-off")
    assert hypervisor.post("n1", "os-stop") == 409
    hypervisor.set_state("n1", "STOPPED")
    assert hypervisor.state("n1") == ("SHUTOFF", None)
    assert hypervisor.post("n1", "os-stop") == 409
    assert hypervisor.post("n1", "os-start") == 202
    assert hypervisor.state("n1") == ("SHUTOFF", "powering-on")
    assert hypervisor.actions == [("n1", "STOP"), ("n1", "START")]


@pytest.mark.parametrize(
    ("cloud", "read", "stopped"),
    [("power", 200, 202), ("member", 200, 202), ("limited", 401, 401), ("reader", 200, 403), ("outsider", 404, 404)],
)
def test_reading_and_stopping_a_server_depend_on_the_credential_and_its_project(
    hypervisor: Hypervisor, cloud: str, read: int, stopped: int
) -> None:
    assert hypervisor.get("n1", cloud) == read
    assert hypervisor.post("n1", "os-stop", cloud) == stopped
    assert len(hypervisor.actions) == (stopped == 202)


def test_a_request_without_a_token_gets_401(hypervisor: Hypervisor) -> None:
    assert hypervisor.get("n1", "") == 401
