# SPDX-License-Identifier: GPL-3.0-or-later
"""With keepalived, the ServiceRunner starts a group's services on the holder and stops them on release."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import pytest
from cloudvip.base.config import Reader
from cloudvip.base.process import ProcessError
from cloudvip.core.adopt import adopt
from cloudvip.core.services import service_states
from cloudvip.engines.keepalived.worker import VrrpWorker
from cloudvip.engines.services import ServiceRunner

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import POD1, REGROUPED, shown_state


class Systemd:
    """A fake systemctl. The units in `broken` fail to start."""

    def __init__(self) -> None:
        self.states: dict[str, str] = {}
        self.broken: set[str] = set()
        self.done: list[str] = []

    def __call__(self, arguments: Sequence[str], seconds: float) -> bytes:
        assert seconds > 0
        verb, unit = arguments[0], arguments[-1].removesuffix(".service")
        if verb in ("list-jobs", "reset-failed"):
            return b""
        if verb == "show":
            return shown_state(arguments, self.states.get(unit, "inactive"))
        self.done.append(f"{verb} {unit}")
        started = "failed" if unit in self.broken else "active"
        self.states[unit] = started if verb == "start" else "inactive"
        return b""


@pytest.fixture
def systemd(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Systemd:
    monkeypatch.setattr("cloudvip.base.systemd.PERMITS", str(tmp_path / "units"))
    return Systemd()


def configure(bench: Bench, *units: str, essential: bool = True) -> None:
    bench.amend(services={"main": [{"unit": unit, "essential": essential} for unit in units]})


def test_services_start_in_the_listed_order_and_stop_in_reverse(bench: Bench, systemd: Systemd) -> None:
    configure(bench, "db", "web")
    follower = ServiceRunner(bench.mover, "main", systemd)

    follower.converge(True)
    follower.converge(True)
    follower.converge(False)

    assert systemd.done == ["start db", "start web", "stop web", "stop db"]


def test_a_service_that_is_no_longer_listed_stops(bench: Bench, systemd: Systemd) -> None:
    configure(bench, "db", "web")
    follower = ServiceRunner(bench.mover, "main", systemd)
    follower.converge(True)
    configure(bench, "web")

    follower.converge(True)

    assert systemd.done[2:] == ["stop db"]


def test_a_broken_essential_service_is_reported_as_failed_so_that_the_vip_group_moves(
    bench: Bench, systemd: Systemd
) -> None:
    configure(bench, "db", "web")
    systemd.broken.add("db")
    follower = ServiceRunner(bench.mover, "main", systemd)

    follower.converge(True)
    follower.converge(True)
    # The runner does not retry the start: restarts are left to systemd.
    assert systemd.done == ["start db"]
    assert follower.failed() == "db"
    # No other node has taken over, or the group has come back.
    follower.converge(True)
    assert systemd.done == ["start db", "start db"]
    assert follower.failed() == "db"


def test_a_failed_service_is_started_again_if_its_vip_group_stays_on_the_node(bench: Bench, systemd: Systemd) -> None:
    configure(bench, "web")
    follower = ServiceRunner(bench.mover, "main", systemd)
    follower.converge(True)
    for _ in range(2):
        systemd.states["web"] = "failed"
        follower.converge(True)
        follower.failed()
        follower.converge(True)

    assert systemd.states["web"] == "active"


@pytest.mark.usefixtures("systemd")
def test_a_systemctl_timeout_does_not_count_as_a_service_failure(bench: Bench) -> None:
    configure(bench, "web")

    def busy(*_: object) -> bytes:
        raise ProcessError("systemctl: no answer within 10 s")

    follower = ServiceRunner(bench.mover, "main", busy)

    assert not follower.converge(True)
    assert follower.failed() == ""


def test_a_failed_non_essential_service_does_not_move_the_vip_group(bench: Bench, systemd: Systemd) -> None:
    configure(bench, "reports", "web", essential=False)
    systemd.broken.add("reports")
    follower = ServiceRunner(bench.mover, "main", systemd)

    follower.converge(True)

    assert follower.failed() == ""
    assert systemd.states["web"] == "active"


def test_services_are_started_after_the_claim_and_stopped_after_the_release(
    bench: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    worker = VrrpWorker(bench.mover, "main")
    wanted = []
    monkeypatch.setattr(worker.services, "want", lambda on: wanted.append((on, bench.has(POD1["address"]))))

    worker.promote()
    worker.step()
    worker.demote()

    assert wanted == [(True, True), (False, False)]


def test_service_states_reports_a_missing_unit_as_not_found() -> None:
    shown = {"web": "LoadState=loaded\nActiveState=active\n", "old": "LoadState=not-found\nActiveState=inactive\n"}
    file = Reader({"services": {"main": [{"unit": unit, "essential": True} for unit in shown]}}, "config.json")

    found = service_states(file, "main", lambda arguments, _: shown[arguments[-1].removesuffix(".service")].encode())

    assert found == {"web": "active", "old": "not-found"}
    assert service_states(file, "other") == {}


@pytest.mark.parametrize("change", REGROUPED)
def test_a_service_keeps_running_while_its_vip_gets_a_new_group(holder: Bench, systemd: Systemd, change: str) -> None:
    configure(holder, "web")
    old, new = (ServiceRunner(holder.mover, name, systemd) for name in ("main", "edge"))
    old.converge(True)

    holder.regroup(REGROUPED[change], services={"edge": [{"unit": "web"}]})
    old.converge(True)
    adopt(holder.mover, "edge", 20)
    new.converge(True)
    holder.mover.release("main")
    old.converge(False)
    assert systemd.done == ["start web"]

    holder.mover.release("edge")
    new.converge(False)
    assert systemd.done == ["start web", "stop web"]


@pytest.mark.parametrize("change", REGROUPED)
def test_a_service_fails_over_with_its_old_vip_group_until_keepalived_knows_the_new_one(
    holder: Bench, systemd: Systemd, change: str
) -> None:
    holder.regroup(REGROUPED[change], services={"edge": [{"unit": "web"}]})
    old = ServiceRunner(holder.mover, "main", systemd, engine_knows=lambda *_: False)

    old.converge(True)
    holder.mover.release("main")
    old.converge(False)

    assert systemd.done == ["start web", "stop web"]
