"""With every engine, a unit in a crash loop causes a failover, and one that rarely restarts does not."""

import io
import math

import pytest
from cloudvip.core.evidence import OF_SERVICE
from cloudvip.core.services import starting_groups
from cloudvip.engines.pacemaker import unit as unit_agent
from cloudvip.engines.services import ServiceRunner


class Systemd:
    """Simulates one unit. A start takes `starts_in` seconds, and the process exits `lives` seconds after it began."""

    def __init__(self, clock):
        self.clock, self.state, self.restarts = clock, "inactive", 0
        self.starts_in, self.lives, self.restart_delay, self.end_state = 0, math.inf, 5, "failed"
        self.changed_at = self.began = 0

    def __call__(self, arguments, _seconds):
        self._advance()
        if arguments[0] in ("start", "restart", "stop"):
            self._enter("inactive" if arguments[0] == "stop" else "activating", self.clock.monotonic())
        if arguments[0] in ("restart", "reset-failed"):
            self.restarts = 0
        state, at = self.state.replace("auto-restart", "activating"), int(self.changed_at * 1e6)
        shown = f"ActiveState={state} SubState={self.state} NRestarts={self.restarts} "
        shown += f"ActiveEnterTimestampMonotonic={at} StateChangeTimestampMonotonic={at}"
        return (state if "--value" in arguments else shown.replace(" ", "\n")).encode()

    def exit(self, at=None):
        self._enter(self.end_state if self.restart_delay is None else "auto-restart", at or self.clock.monotonic())

    def _enter(self, state, at):
        self.state, self.changed_at = state, at
        self.began = at if state == "activating" else self.began

    def _advance(self):
        now = self.clock.monotonic()
        while True:
            if self.state == "activating" and self.starts_in < self.lives and now >= self.began + self.starts_in:
                self._enter("active", self.began + self.starts_in)
            elif self.state in ("activating", "active") and now >= self.began + self.lives:
                self.exit(self.began + self.lives)
            elif self.state == "auto-restart" and now >= self.changed_at + self.restart_delay:
                self.restarts += 1
                self._enter("activating", self.changed_at + self.restart_delay)
            else:
                return


def with_pacemaker(bench, systemd):
    """Yield after each monitor whether the group moves. After a first failure, the unit restarts in place."""

    def run(action):
        environment = {"OCF_RESKEY_unit": "web", "OCF_RESKEY_CRM_meta_interval": "10000"}
        return unit_agent.main(["unit", action], environment, io.StringIO(), io.StringIO(), systemd)

    for _ in range(2):
        if run("start"):
            break
        while not (code := run("monitor")):
            yield False
            bench.clock.sleep(10)
        if code == unit_agent.OCF_ERR_INSTALLED:
            break
        run("stop")
    yield True


def with_keepalived(bench, systemd):
    runner = ServiceRunner(bench.mover, "main", systemd)
    while True:
        runner.converge(True)
        yield bool(runner.failed())
        bench.clock.sleep(5)


@pytest.fixture
def systemd(bench, tmp_path, monkeypatch):
    monkeypatch.setattr("cloudvip.base.systemd.PERMITS", str(tmp_path / "units"))
    monkeypatch.setattr(unit_agent, "Clock", lambda: bench.clock)
    bench.amend(services={"main": [{"unit": "web", "essential": True}]})
    return Systemd(bench.clock)


@pytest.fixture(params=[with_pacemaker, with_keepalived])
def moves_within(request, bench, systemd):
    """A function that runs the engine for `seconds`, and returns whether the engine moved the group."""
    engine = request.param(bench, systemd)

    def run(seconds):
        end = bench.clock.monotonic() + seconds
        return next(moves for moves in engine if moves or bench.clock.monotonic() > end)

    assert not run(100)
    return run


@pytest.mark.parametrize("restart_delay", [0.1, 5, 600])
@pytest.mark.parametrize(("starts_in", "lives"), [(0, 1), (0, 30), (math.inf, 0.1), (math.inf, 90)])
def test_a_systemd_unit_that_exits_soon_after_each_start_causes_a_failover(
    bench, systemd, moves_within, restart_delay, starts_in, lives
):
    systemd.restart_delay, systemd.starts_in, systemd.lives = restart_delay, starts_in, lives
    systemd.exit()

    assert moves_within(lives + 20)
    assert "does not stay up" in bench.mover.evidence(OF_SERVICE + "web").problem


@pytest.mark.parametrize("moves_within", [with_keepalived], indirect=True)
def test_keepalived_notices_a_second_exit_soon_after_a_restart_at_once(bench, systemd, moves_within):
    systemd.lives = 1
    systemd.exit()
    second_exit = bench.clock.monotonic() + systemd.restart_delay + systemd.lives

    assert moves_within(20)
    assert bench.clock.monotonic() <= second_exit + 1


def test_a_unit_that_keeps_exiting_with_status_0_fails(systemd, moves_within):
    systemd.restart_delay, systemd.end_state, systemd.lives = None, "inactive", 1

    assert moves_within(25)


@pytest.mark.parametrize("restart_delay", [0.1, 5, 600])
def test_a_service_that_exits_every_two_minutes_causes_no_failover(systemd, moves_within, restart_delay):
    systemd.restart_delay, systemd.lives = restart_delay, 120

    assert not moves_within(1800)


def test_a_crashed_unit_is_restarted_without_waiting_for_its_long_restart_delay(systemd, moves_within):
    systemd.restart_delay = 600
    systemd.exit()

    assert (moves_within(10), systemd.state) == (False, "active")


@pytest.mark.parametrize("starts_in", [0, 80])
def test_manual_restarts_of_a_unit_cause_no_failover(systemd, moves_within, starts_in):
    systemd.starts_in = starts_in
    for _ in range(5):
        systemd(["restart"], 1)

        assert not moves_within(starts_in + 1)


def test_a_crash_after_a_successful_start_is_not_recorded_as_a_failed_start(bench, systemd, moves_within):
    systemd.restart_delay = None
    systemd.exit()

    moves_within(10)

    assert bench.mover.evidence(OF_SERVICE + "web").problem == ""


@pytest.mark.parametrize("engine", [with_pacemaker, with_keepalived])
@pytest.mark.parametrize(
    ("lives", "seconds", "is_proved"), [(8, 40, False), (math.inf, 5, False), (math.inf, 15, True)]
)
def test_a_start_counts_as_successful_only_after_ten_seconds_of_uptime(
    bench, systemd, engine, lives, seconds, is_proved
):
    systemd.lives, steps = lives, engine(bench, systemd)

    while not next(steps) and bench.clock.monotonic() + 5 < seconds:
        pass

    assert starting_groups(bench.mover.config().file, bench.state, ["main"]) == ([] if is_proved else ["main"])
    evidence = bench.mover.evidence(OF_SERVICE + "web")
    assert bool(evidence and not evidence.problem) == is_proved


def test_a_service_with_a_state_file_from_an_earlier_version_counts_as_successfully_started(
    bench, systemd, moves_within
):
    bench.state.write("exits-web.service", {"restarts": 0, "exits": 0, "needs": 0, "seen_at": bench.clock.monotonic()})
    assert starting_groups(bench.mover.config().file, bench.state, ["main"]) == []

    systemd.exit()

    assert not moves_within(100)
