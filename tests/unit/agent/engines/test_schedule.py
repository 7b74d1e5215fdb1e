# SPDX-License-Identifier: GPL-3.0-or-later
"""The Schedule that decides when a group's worker claims, checks, monitors, audits and releases."""

from __future__ import annotations

import pytest
from cloudvip.engines.schedule import GroupTask, Schedule


class Simulation:
    """Runs the tasks of a Schedule in simulated time."""

    def __init__(self) -> None:
        self.schedule = Schedule()
        self.now = 100.0
        self.done: list[tuple[float, GroupTask]] = []
        # failures: how many claims fail. elsewhere: the cloud delivers to another node. held: the node has a claim.
        self.failures = 0
        self.elsewhere = False
        self.held = True

    def pass_time(self, seconds: float) -> list[tuple[float, GroupTask]]:
        """Run the tasks that are due within `seconds`, and return each with its time from the start."""
        start, end = self.now, self.now + seconds
        done: list[tuple[float, GroupTask]] = []
        while (due := self.schedule.next()) is not None and due[0] <= end:
            self.now = max(self.now, due[0])
            self.schedule.begin(due[1])
            done.append((round(self.now - start, 3), due[1]))
            self._do(due[1])
        self.now = end
        return done

    def _do(self, task: GroupTask) -> None:
        if task is GroupTask.CLAIM:
            self.failures -= 1
            self.held = self.failures < 0
            self.schedule.claimed(self.now, self.held)
        elif task is GroupTask.RELEASE:
            self.schedule.released(self.now, success=True)
        elif task is GroupTask.CHECK:
            self.schedule.checked(self.now, self.elsewhere)
        elif task is GroupTask.MONITOR:
            self.schedule.monitored(self.now, self.held)
        elif task is GroupTask.AUDIT:
            self.held = self.held and not self.elsewhere
            self.schedule.audited(self.now, self.held)


def times(done: list[tuple[float, GroupTask]], task: GroupTask) -> list[float]:
    return [at for at, what in done if what is task]


@pytest.fixture
def simulation() -> Simulation:
    return Simulation()


@pytest.fixture
def holder(simulation: Simulation) -> Simulation:
    """A node that has been master for a minute."""
    simulation.schedule.promote(simulation.now)
    simulation.pass_time(60)
    return simulation


def test_a_backup_has_no_scheduled_tasks(simulation: Simulation) -> None:
    assert simulation.schedule.next() is None
    simulation.schedule.contest(simulation.now)
    assert simulation.pass_time(1000) == []


def test_a_new_master_claims_at_once_and_rechecks_for_late_requests_of_the_old_master(
    simulation: Simulation,
) -> None:
    simulation.schedule.promote(simulation.now)

    done = simulation.pass_time(20)

    assert done[0] == (0.0, GroupTask.CLAIM)
    assert times(done, GroupTask.CLAIM) == [0.0]
    assert times(done, GroupTask.CHECK) == [1.0, 3.0, 9.0]


def test_a_holder_monitors_every_5_seconds_and_audits_every_30(holder: Simulation) -> None:
    done = holder.pass_time(60)

    assert len(times(done, GroupTask.MONITOR)) == 12
    assert len(times(done, GroupTask.AUDIT)) == 2
    assert len(done) == 14


def test_a_master_retries_a_failed_claim_with_backoff(simulation: Simulation) -> None:
    simulation.failures = 6
    simulation.schedule.promote(simulation.now)

    assert times(simulation.pass_time(60), GroupTask.CLAIM) == [0.0, 1.0, 3.0, 7.0, 12.0, 17.0, 22.0]


def test_a_demotion_cancels_the_pending_tasks(simulation: Simulation) -> None:
    simulation.failures = 100
    simulation.schedule.promote(simulation.now)
    simulation.pass_time(5)
    before = simulation.schedule.generation

    assert simulation.schedule.demote(simulation.now)

    assert simulation.schedule.generation > before
    assert simulation.pass_time(1000) == []


def test_a_master_claims_again_if_the_other_master_s_late_cloud_request_takes_the_vips_away(holder: Simulation) -> None:
    holder.schedule.contest(holder.now)
    assert times(holder.pass_time(2), GroupTask.CLAIM) == []

    holder.elsewhere = True
    done = holder.pass_time(1.5)

    assert times(done, GroupTask.CLAIM) == [1.0]


def test_constant_adverts_of_another_master_cause_only_rate_limited_cloud_checks(holder: Simulation) -> None:
    checks = 0
    for _ in range(600):
        holder.schedule.contest(holder.now)
        checks += len(times(holder.pass_time(0.1), GroupTask.CHECK))

    # One check a second for 15 seconds, then one every five seconds.
    assert 20 <= checks <= 26


@pytest.mark.parametrize("words", [300, 310, 320, 330, 340])
def test_a_vip_group_lost_in_the_last_of_many_flaps_is_reclaimed_within_a_second(
    holder: Simulation, words: int
) -> None:
    for _ in range(words):
        holder.schedule.contest(holder.now)
        holder.pass_time(0.1)
    holder.elsewhere = True

    assert times(holder.pass_time(5), GroupTask.CLAIM)[0] <= 1.0


def test_a_master_that_loses_the_vip_group_in_a_split_reclaims_it_only_once(holder: Simulation) -> None:
    """The other master reclaims the group after each claim of this one."""
    claims = 0
    holder.elsewhere = True
    for _ in range(570):
        claims += len(times(holder.pass_time(1), GroupTask.CLAIM))

    assert claims == 1


def test_a_master_claims_at_once_when_it_hears_the_other_master_after_a_split(holder: Simulation) -> None:
    holder.elsewhere = True
    holder.pass_time(125)
    holder.schedule.contest(holder.now)

    assert times(holder.pass_time(5), GroupTask.CLAIM)[:1] == [0.0]


def test_a_vip_group_released_in_a_split_brain_is_claimed_again_after_a_waiting_period(holder: Simulation) -> None:
    holder.elsewhere = True
    holder.pass_time(120)
    holder.elsewhere = False

    assert len(times(holder.pass_time(600), GroupTask.CLAIM)) == 1


def test_a_vip_group_that_is_lost_after_each_claim_is_claimed_every_ten_minutes(holder: Simulation) -> None:
    """The other master reclaims the group 40 seconds after each claim."""
    claims: list[float] = []
    for second in range(2000):
        holder.elsewhere = not claims or second >= claims[-1] + 40
        claims += [second + at for at in times(holder.pass_time(1), GroupTask.CLAIM)]

    assert [later - claims[0] for later in claims] == [0, 600, 1200, 1800]


def test_a_vip_group_that_is_lost_again_much_later_is_taken_back_at_once(holder: Simulation) -> None:
    for _ in range(2):
        holder.elsewhere = True
        holder.pass_time(30)
        holder.elsewhere = False
        holder.pass_time(3600)
    holder.elsewhere = True

    assert len(times(holder.pass_time(31), GroupTask.CLAIM)) == 1


def test_a_release_that_failed_is_tried_again(holder: Simulation) -> None:
    holder.schedule.demote(holder.now)
    holder.schedule.released(holder.now, success=False)

    assert holder.pass_time(60) == [(1.0, GroupTask.RELEASE)]


def test_a_master_claims_a_manually_released_vip_group_again(holder: Simulation) -> None:
    holder.held = False

    assert len(times(holder.pass_time(6), GroupTask.CLAIM)) == 1


def test_the_release_of_vips_is_delayed_during_a_switch_between_keepalived_and_pacemaker(holder: Simulation) -> None:
    assert not holder.schedule.demote(holder.now, delay=30)

    assert holder.pass_time(60) == [(30.0, GroupTask.RELEASE)]


def test_a_delayed_release_is_cancelled_when_the_node_becomes_master_again(holder: Simulation) -> None:
    holder.schedule.demote(holder.now, delay=30)
    holder.pass_time(2)
    holder.schedule.promote(holder.now)

    assert GroupTask.RELEASE not in [task for _, task in holder.pass_time(60)]
