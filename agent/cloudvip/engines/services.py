# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a group's services on its holder, for the engines that do not manage services as Pacemaker does.

The election does not wait for services. So the VIPs move first, and the services start and stop in a separate thread.
"""

import math
import threading
from typing import Dict, List, Optional, Set

from cloudvip.base import crash
from cloudvip.base.config import ConfigError, EngineKnows, engine_always_knows
from cloudvip.base.process import ProcessError
from cloudvip.base.systemd import RUNNING, Systemctl, Unit, systemctl
from cloudvip.core.failures import PACE, SERVICE
from cloudvip.core.mover import Mover
from cloudvip.core.service_check import CHECK_PAUSE, HealthState, ServiceHealth
from cloudvip.core.service_watch import ServiceWatch, UnitCondition
from cloudvip.core.services import Service, configured_services
from cloudvip.core.succession import successors, unknown_successors

# Seconds: the timeout of a systemctl call, and the polling interval while a unit is starting or stopping.
_TIMEOUT = 10.0
_PAUSE = 0.2
# Seconds before an incomplete start or stop is retried.
_RETRY = 5.0
# Minimum seconds between two checks of a service.
_CHECK_INTERVAL = 2.0


class ServiceRunner:
    """Starts and stops the services of one group in a background thread.

    engine_knows: see Config.group_to_start().
    """

    def __init__(
        self, mover: Mover, group: str, run: Systemctl = systemctl, engine_knows: EngineKnows = engine_always_knows
    ) -> None:
        self._mover = mover
        self._group = group
        self._engine_knows = engine_knows
        self._run = run
        self._changed = threading.Condition()
        self._wanted: Optional[bool] = None
        self._thread: Optional[threading.Thread] = None
        # The units that this process has started and not stopped, in order. Some may no longer be configured.
        # Each has the time of its last check, or None until it has passed one.
        self._started: Dict[str, Optional[float]] = {}
        # The failed units, and when each may restart. An essential one waits until its failure has been reported.
        self._restart_at: Dict[str, float] = {}
        self._restarted_at: Dict[str, float] = {}

    def want(self, wanted: bool) -> None:
        """Request that the group's services run on this node, or that they stop. This does not block."""
        with self._changed:
            self._wanted = wanted
            if not wanted:
                self._restart_at = dict.fromkeys(self._restart_at, -math.inf)
            if self._thread is None and self._services():
                self._thread = crash.start_thread(self._loop)
            self._changed.notify()

    def failed(self) -> str:
        """Return the name of a failed essential service if the group should fail over; else empty.

        If the group stays on this node all the same, the failed service is restarted.
        """
        with self._changed:
            failed = next((name for name, at in self._restart_at.items() if at == math.inf), "")
            if failed:
                self._restart_at[failed] = -math.inf
        failures = self._mover.failures(self._group)
        if failed:
            failures.count(SERVICE)
        return "" if failures.is_paced(SERVICE) else failed

    def _services(self) -> List[Service]:
        """Return the group's services, and those of the groups that have got its VIPs and that the engine lacks."""
        try:
            config = self._mover.config()
            groups = [self._group, *unknown_successors(config, self._mover.state, self._group, self._engine_knows)]
            return list(dict.fromkeys(each for name in groups for each in configured_services(config.file, name)))
        except ConfigError:
            return []

    def _units_of_other_groups(self) -> Set[str]:
        """Return the units that have to keep running for another group, whose VIPs this node serves."""
        state = self._mover.state
        try:
            config = self._mover.config()
            held = state.claimed_groups()
            groups = {*held, *(new for old in held for new in successors(config, state, old))} - {self._group}
            return {service.unit for name in groups for service in configured_services(config.file, name)}
        except ConfigError:
            return set()

    def _loop(self) -> None:
        while True:
            with self._changed:
                while self._wanted is None:
                    self._changed.wait()
                wanted, self._wanted = self._wanted, None
            try:
                is_settled = self.converge(wanted)
            except Exception as error:
                # Without this thread, the services would never follow the group again.
                crash.report(error)
                is_settled = False
            if not is_settled:
                with self._changed:
                    if self._wanted is None:
                        self._changed.wait(_RETRY)
                    if self._wanted is None:
                        self._wanted = wanted

    def converge(self, wanted: bool) -> bool:
        """Start the services in order if `wanted`, or else stop them in reverse order.

        Return False if the attempt has to be repeated, as when systemd did not respond or the opposite was requested.
        """
        services = self._services()
        kept = self._units_of_other_groups()
        names = [service.unit for service in services]
        gone = [name for name in self._started if name not in names and name not in kept]
        try:
            if not wanted:
                return all(self._stop(name, wanted) for name in reversed(names + gone) if name not in kept)
            return all(self._stop(name, wanted) for name in reversed(gone)) and self._run_all(services)
        except (ProcessError, OSError) as error:
            self._mover.log.warning(f"services of {self._group}: {error}")
            return False

    def _run_all(self, services: List[Service]) -> bool:
        """Poll the services until the essential ones are up or one has failed. Return False if the group has left."""
        while not self._has_left():
            last = UnitCondition.UP
            is_open = False
            for service in services:
                watch = self._watch(service.unit)
                condition = self._keep_running(service, watch)
                if service.essential:
                    last, is_open = condition, is_open or condition is UnitCondition.CHANGING or watch.may_exit_again()
                # Do not start the later services, which may depend on this one.
                if last is not UnitCondition.UP or self._has_left():
                    break
            if (last is UnitCondition.FAILED or not is_open) and not self._has_left():
                return True
            self._mover.clock.sleep(CHECK_PAUSE)
        return False

    def _has_left(self) -> bool:
        return self._wanted is False

    def _keep_running(self, service: Service, watch: ServiceWatch) -> UnitCondition:
        """Start or check a service. Return UP, CHANGING or FAILED."""
        name = service.unit
        now = self._mover.clock.monotonic()
        if name in self._restart_at:
            if now < self._restart_at[name] or not self._stop(name, True):
                return UnitCondition.FAILED
            self._restarted_at[name] = now
        if name not in self._started:
            self._start(name)
        condition = watch.poll()
        if condition is UnitCondition.EXITED:
            self._mover.log.decision("service", self._group, "start", unit=name)
            watch.restart()
            return UnitCondition.CHANGING
        if condition is UnitCondition.UP:
            return self._check(service, watch)
        return condition if condition is UnitCondition.CHANGING else self._fail(service, watch.describe(condition))

    def _check(self, service: Service, watch: ServiceWatch) -> UnitCondition:
        name = service.unit
        mover = self._mover
        checked_at = self._started[name]
        # The quick polls for a starting service must not use up the `fall` of another one.
        if checked_at is not None and mover.clock.monotonic() < checked_at + _CHECK_INTERVAL:
            return UnitCondition.UP
        checker = self._health_check(name)
        health = checker.check()
        if health is HealthState.FAILED:
            return self._fail(service, checker.reason)
        if health is HealthState.STARTING:
            return UnitCondition.CHANGING
        self._started[name] = mover.clock.monotonic()
        if not checker.reason:
            watch.record_success()
        return UnitCondition.UP

    def _fail(self, service: Service, problem: str) -> UnitCondition:
        name = service.unit
        self._mover.log.decision("service", self._group, "failed", unit=name, problem=problem)
        self._watch(name).record_failure(problem)
        with self._changed:
            self._restart_at[name] = math.inf if service.essential else self._restarted_at.get(name, -PACE) + PACE
        return UnitCondition.FAILED

    def _start(self, name: str) -> None:
        """Start a unit, or adopt it if it runs. systemd goes on with a slow start after the call has timed out."""
        unit = Unit(name, _TIMEOUT, self._run)
        unit.permit()
        if unit.active_state() not in RUNNING:
            self._mover.log.decision("service", self._group, "start", unit=name)
            self._health_check(name).reset()
            self._watch(name).expect_start()
            unit.run_verb("start")
        self._started[name] = None

    def _stop(self, name: str, wanted: bool) -> bool:
        """Stop a unit. Return False if it still runs, or as soon as the opposite of `wanted` is requested."""
        unit = Unit(name, _TIMEOUT, self._run)
        unit.forbid()
        status = unit.status()
        with self._changed:
            # If the group returns before the unit is down, it restarts.
            self._restart_at[name] = -math.inf
        self._watch(name).forget()
        if status.state in RUNNING or status.is_changing:
            self._mover.log.decision("service", self._group, "stop", unit=name)
            unit.run_verb("stop")
        while self._wanted in (None, wanted):
            unit = Unit(name, _TIMEOUT, self._run)
            status = unit.status()
            if not status.is_changing:
                break
            self._mover.clock.sleep(_PAUSE)
        if status.is_changing or status.state in RUNNING:
            return False
        if status.state == "failed":
            unit.reset_failed()
        self._started.pop(name, None)
        with self._changed:
            del self._restart_at[name]
        return True

    def _watch(self, name: str) -> ServiceWatch:
        return ServiceWatch(name, self._run, self._mover.state, self._mover.clock)

    def _health_check(self, name: str) -> ServiceHealth:
        def started() -> float:
            return Unit(name, _TIMEOUT, self._run).started()

        return ServiceHealth(name + ".service", started, self._mover.state, self._mover.clock)
