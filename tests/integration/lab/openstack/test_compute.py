# SPDX-License-Identifier: GPL-3.0-or-later
"""Nova's API as the lab has it: Keystone decides who may ask, and a server's power takes its time."""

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
def test_keystone_and_the_project_decide_who_may(hypervisor: Hypervisor, cloud: str, read: int, stopped: int) -> None:
    assert hypervisor.get("n1", cloud) == read
    assert hypervisor.post("n1", "os-stop", cloud) == stopped
    assert len(hypervisor.actions) == (stopped == 202)


def test_nobody_asks_without_a_token(hypervisor: Hypervisor) -> None:
    assert hypervisor.get("n1", "") == 401
