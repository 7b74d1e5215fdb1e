# SPDX-License-Identifier: GPL-3.0-or-later
"""Claim and release one VIP group according to an election, for engines that do not call the mover themselves."""

import contextlib
import threading

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import ConfigError
from cloudvip.base.model import Group, Outcome, Presence, Result
from cloudvip.base.process import leave
from cloudvip.core.audit import audit, is_in_doubt, retry
from cloudvip.core.locations import ClaimLocations
from cloudvip.core.mover import Mover
from cloudvip.core.record import NEVER, HoldDown, Release
from cloudvip.core.succession import unknown_successors
from cloudvip.engines.schedule import GroupTask, Schedule
from cloudvip.engines.services import ServiceRunner

_CLAIM_SECONDS = 30.0
_AUDIT_SECONDS = 20.0
_CHECK_SECONDS = 5.0
# The method of Schedule that gets the result of each task.
_RESULT_HANDLERS = {
    GroupTask.RELEASE: Schedule.released,
    GroupTask.CLAIM: Schedule.claimed,
    GroupTask.CHECK: Schedule.checked,
    GroupTask.MONITOR: Schedule.monitored,
    GroupTask.AUDIT: Schedule.audited,
}


class GroupWorker:
    """Runs one group's scheduled tasks in a background thread. Only an immediate release runs in the caller's."""

    def __init__(self, mover: Mover, name: str) -> None:
        self._mover = mover
        self._name = name
        self.schedule = Schedule()
        self._changed = threading.Condition()
        self.services = ServiceRunner(mover, name, engine_knows=self._engine_knows)
        self._alone = False

    def start(self) -> None:
        """Start the worker's thread. An unexpected error exits the process, which systemd then restarts."""
        crash.start_thread(self._run, lambda _: leave(1))

    def promote(self, resumed: bool = False, alone: bool = False) -> None:
        """Start serving the group, because this node has been elected master.

        resumed: the node may have been master before this process started.
        alone: the node was elected right after the engine's start, without having seen another master.
        """
        file = self._mover.record(self._name)
        file.change(HoldDown, began_at=NEVER)
        file.change(Release, trouble="", lingers=False)
        with self._changed:
            self._alone = alone
            self.schedule.promote(self._now(), claimed=resumed and self._held())
            self._changed.notify()

    def contest(self, has_seen_rival: bool = True) -> None:
        """Schedule a check of the group, because a second master has just stepped down, or there may have been one."""
        self._mover.record(self._name).change(HoldDown, began_at=NEVER)
        with self._changed:
            self._alone = False
            self.schedule.contest(self._now(), has_seen_rival)
            self._changed.notify()

    def demote(self, delay: float = 0.0, planned: bool = False) -> None:
        """Release the group now or after `delay` seconds, because this node is no longer master.

        planned: see Mover.release().
        """
        with self._changed:
            release_now = self.schedule.demote(self._now(), delay)
            generation = self.schedule.generation
            self._changed.notify()
        ends_linger = not planned and self._mover.lingering.get(self._name)
        if release_now and (self._mover.state.has_claim(self._name) or ends_linger):
            success = self._release(planned)
            with self._changed:
                if self.schedule.generation == generation:
                    self.schedule.released(self._now(), success)
                    self._changed.notify()
        if release_now:
            # Stop the services last: another master already has the VIPs, and a release must not wait.
            self.services.want(False)

    def _release(self, planned: bool = False) -> bool:
        """Release the group, and the new groups that a run has adopted for its VIPs and that the engine lacks."""
        mover = self._mover
        names = [self._name]
        with contextlib.suppress(ConfigError):
            adopted = unknown_successors(mover.config(), mover.state, self._name, self._engine_knows)
            names += filter(mover.state.has_claim, adopted)
        return {mover.release(name, planned).outcome for name in names} == {Outcome.SUCCESS}

    def _now(self) -> float:
        return self._mover.clock.monotonic()

    def _held(self) -> bool:
        return self._mover.state.held(self._name) is not None

    def _run(self) -> None:
        while True:
            self.step()

    def step(self) -> None:
        """Run the next task if it is due. Otherwise wait until it is due, or until an election changes the schedule."""
        with self._changed:
            planned = self.schedule.next()
            now = self._now()
            if planned is None or planned[0] > now:
                self._changed.wait(None if planned is None else planned[0] - now)
                return
            task = planned[1]
            generation = self.schedule.generation
            self.schedule.begin(task)
        answer = self._do(task, generation)
        with self._changed:
            held = self._held()
            # While the release on a demoted node is deferred, its services keep running too.
            if self.schedule.master or task is GroupTask.RELEASE or not held:
                self.services.want(self.schedule.master and held)
            if self.schedule.generation == generation:
                _RESULT_HANDLERS[task](self.schedule, self._now(), answer)
                if task is GroupTask.MONITOR and self._mover.state.needs_retry(self._name):
                    self.schedule.audit_now(self._now())

    def _do(self, task: GroupTask, generation: int) -> bool:
        """Run a task, and return the result for its handler in _RESULT_HANDLERS.

        generation: that of the schedule when the task began. It changes with each election.
        """
        if task is GroupTask.RELEASE:
            return self._release()
        if task is GroupTask.CLAIM:
            return self._run_claim(generation)
        if task is GroupTask.CHECK:
            return self._run_check()
        if task is GroupTask.MONITOR:
            return self._run_monitor()
        return self._run_audit(generation)

    def _run_claim(self, generation: int) -> bool:
        """Claim the group, and return whether that has succeeded. Step down if a failure leaves it unclaimed."""
        mover = self._mover
        name = self._name
        if mover.record(name).read().hold_down.seconds_left(self._now()) and mover.taken_by(name):
            # Another node still answers for the VIPs. This is not logged, because it is retried every few seconds.
            return False
        if self._defer_to_holder():
            return False

        def superseded() -> str:
            return "" if self.schedule.generation == generation else "the election has changed meanwhile"

        seconds = mover.pace("claim_timeout", _CLAIM_SECONDS)
        result = mover.claim(name, seconds, superseded=superseded, engine_knows=self._engine_knows)
        if result.outcome is Outcome.SUCCESS:
            return True
        if not superseded() and not self._held():
            self._step_down()
        return False

    def _run_check(self) -> bool:
        """Return whether the group has to be claimed again, because a VIP may be on another node."""
        if not self._mover.exclusive():
            # Announce the VIPs again: the neighbours' caches may point to a second master that has just stepped down.
            self._mover.announce(self._name)
            return not self._held()
        places = self._locate().existing().values() if self._held() else ()
        # A second master's claim may have worked although the API answers nobody. A needless claim is harmless.
        lost = (Presence.ELSEWHERE, Presence.UNKNOWN) if self.schedule.has_had_rival else (Presence.ELSEWHERE,)
        return not self._held() or any(place.presence in lost for place in places)

    def _run_monitor(self) -> bool:
        """Monitor the group's VIPs and services, and return whether this node still holds the group."""
        if not self._monitor():
            return self._held()
        if self.services.failed():
            self._mover.record(self._name).change(Release, trouble="one of its services has failed", lingers=False)
            self._step_down_for_service()
        elif not self._held() and self._mover.withheld.read().get(self._name):
            # This node has left the group to a newer peer. A hold-down would outlast the failure of that peer.
            self.contest()
        return self._held()

    def _run_audit(self, generation: int) -> bool:
        """Audit the group, or retry its pending VIPs. Return False to have a new claim scheduled."""
        mover = self._mover
        name = self._name
        if mover.state.needs_retry(name):
            retry(mover, name, may_be_split=True)
        else:
            # An audit begins with a monitor, which gives a group up only once.
            self._step_down_after(audit(mover, name, _AUDIT_SECONDS, repair=True, may_be_split=True))
        if not self._held() and not mover.exclusive() and self.schedule.generation == generation:
            mover.record(name).change(HoldDown, began_at=self._now())
            # Schedule no claim here. The next monitor does, and the claim then waits until no other node answers.
            return True
        if is_in_doubt(mover, name):
            # The new claim has a hold-down that keeps two masters from taking the group in turns.
            return False
        if not self._held() and (self._locate().has_no_holder() or self._has_no_rival()):
            # The hold-down only slows a fight with another master.
            self.contest()
        return self._held()

    def _monitor(self) -> bool:
        """Run the monitor, and return False after stepping down for its failure."""
        return not self._step_down_after(self._mover.monitor(self._name, repair=True))

    def _step_down_after(self, result: Result) -> bool:
        has_failed = result.outcome is not Outcome.SUCCESS and self._held()
        if has_failed:
            self._step_down()
        return has_failed

    def _locate(self) -> ClaimLocations:
        """Query the cloud for the locations of the group's VIPs. After a local error, there are none."""
        claim = self._mover.state.held(self._name)
        try:
            config = self._mover.config()
            exclude_from = self._mover.withheld.exclude_from
            vips = claim.assigned() if claim else exclude_from(config.group_to_start(self._name)).vips
            located = self._mover.cloud(config).locate(vips, Deadline(self._mover.clock, _CHECK_SECONDS))
        except (ConfigError, OSError):
            return ClaimLocations(None, {})
        return ClaimLocations(config, located)

    def _engine_knows(self, _old: Group, _new: Group) -> bool:
        """Return whether the engine already elects a holder for `_new`, to which VIPs of `_old` have moved."""
        return True

    def _has_no_rival(self) -> bool:
        """Return whether all peers say that they do not hold the group."""
        return False

    def _defer_to_holder(self) -> bool:
        """Return whether this node, although elected, must leave the group to another node that still serves it."""
        return False

    def _step_down(self) -> None:
        """Trigger the election of another node, because this node cannot serve the group. The default does nothing."""

    def _step_down_for_service(self) -> None:
        """Trigger the election of another node, because an essential service has failed. The default does nothing."""
