# SPDX-License-Identifier: GPL-3.0-or-later
"""A model of one node's systemd and of the programs that it runs. tests/lab/emulation compares it with the real one."""

import math

from cloudvip.base.process import ProcessError

from tests.unit.agent.supervision.cases import BLOCKS, EXITS, HANGS

# systemd's defaults for StartLimitBurst and StartLimitIntervalSec. No drawn program exceeds TimeoutStartSec.
_BURST, _INTERVAL = 5, 10
_ACTIVE_STATES = {"dead": "inactive", "start": "activating", "auto-restart": "activating", "running": "active"}


class Service:
    """A unit on one node.

    serves: clients get answers. answers: its check passes. starts: the times at which it was asked to start.
    fault: how its next runs fail, or None.
    """

    def __init__(self, systemd, unit, previous):
        self._systemd, self._simulation, self.unit, self.previous = systemd, systemd.simulation, unit, previous
        self.fault = systemd.fault if systemd.fault and systemd.fault.unit == unit.name else None
        self.sub_state, self.has_job, self.restarts, self.starts = "dead", False, 0, []
        self.serves = self.answers = self.hangs = False
        self.active_since = self.changed_at = 0.0
        self._timers, self._waiters, self._recent_runs = [], [], []

    @property
    def state(self):
        return _ACTIVE_STATES.get(self.sub_state, self.sub_state)

    def start(self, seconds=0):
        """Queue a start, and wait for its job like systemctl. Without `seconds`, this is --no-block."""
        if self.sub_state in ("dead", "failed") and not self.has_job:
            self.restarts = 0
            self._queue()
        self.has_job = self.has_job or self.sub_state == "auto-restart"
        if seconds and self.has_job:
            outcome = self._waiters
            self._simulation.wait(outcome, seconds)
            if outcome or self._job_has_failed:
                raise ProcessError(f"no answer within {seconds:.0f} s" if outcome else "the job has failed")

    def stop(self):
        self._end_run()
        self.has_job = False
        if self.sub_state != "failed":
            self._enter("dead")

    def reset_failed(self):
        self.restarts, self._recent_runs = 0, []
        if self.sub_state == "failed":
            self._enter("dead")

    def _queue(self):
        self.has_job, self._waiters = True, []
        self.starts.append(self._simulation.now)
        is_blocked = self.fault and self.fault.kind == BLOCKS
        self._after(math.inf if is_blocked else self.unit.dependency, self._run)

    def _run(self):
        now, unit, fault = self._simulation.now, self.unit, self.fault
        self._recent_runs = self._recent_runs if self._recent_runs and now <= self._recent_runs[0] + _INTERVAL else []
        self._recent_runs.append(now)
        if len(self._recent_runs) > _BURST:
            self._log("hits its start limit")
            self._enter("failed")
            self._finish_job(has_failed=True)
            return
        self._enter("start")
        if unit.type == "simple":
            self._activate()
        if unit.gives_up_after and not self.previous.serves:
            self._after(unit.gives_up_after, lambda: self._exit(1, "gives up"))
            if unit.listens_early:
                self.answers = True
                self._activate()
        else:
            self._after(unit.ready_after, self._become_ready)
        if fault:
            self._after(fault.after if now >= fault.since else fault.since - now, self._fail)

    def _activate(self):
        if self.sub_state == "start":
            self._enter("running")
            self.active_since = self.changed_at
            self._finish_job(has_failed=False)

    def _become_ready(self):
        self.answers = not self.hangs
        self._set_serving(not self.hangs)
        self._activate()

    def _fail(self):
        if self.fault.kind == HANGS:
            self._log(HANGS)
            self.hangs, self.answers = True, False
            self._set_serving(False)
        else:
            self._exit(int(self.fault.kind != EXITS), self.fault.kind)

    def _exit(self, status, text):
        self._log(text)
        self._end_run()
        # An exit before the notification of readiness is a failure, whatever its status.
        has_failed = bool(status) or self.sub_state == "start"
        self._finish_job(has_failed=True)
        if self.unit.restart == "always" or (self.unit.restart == "on-failure" and has_failed):
            self._enter("auto-restart")
            self._after(self.unit.restart_sec, self._restart)
        else:
            self._enter("failed" if has_failed else "dead")

    def _restart(self):
        self.restarts += 1
        self._enter("dead")
        self._queue()

    def _end_run(self):
        for timer in self._timers:
            timer.clear()
        self._timers, self.answers, self.hangs = [], False, False
        self._set_serving(False)

    def _finish_job(self, has_failed):
        if self.has_job:
            self.has_job, self._job_has_failed = False, has_failed
            self._simulation.wake(self._waiters)

    def _set_serving(self, serves):
        if serves != self.serves:
            self.serves = serves
            self._systemd.on_change()

    def _enter(self, sub_state):
        self.sub_state, self.changed_at = sub_state, self._simulation.monotonic()

    def _after(self, seconds, action):
        self._timers.append(self._simulation.after(seconds, action))

    def _log(self, text):
        self._simulation.log(self._systemd.node, f"{self.unit.name} {text}")


class Systemd:
    """A node's units. Calling it runs systemctl.

    changes: (time, whether all units serve) for each change of that.
    """

    def __init__(self, simulation, node, units, fault):
        self.simulation, self.node, self.fault = simulation, node, fault
        self.services, self.changes, previous = {}, [(0, False)], None
        for unit in units:
            previous = self.services[unit.name] = Service(self, unit, previous)

    def on_change(self):
        serves = all(service.serves for service in self.services.values())
        if serves != self.changes[-1][1]:
            self.changes.append((self.simulation.now, serves))
            self.simulation.log(self.node, "serves" if serves else "does not serve")

    def __call__(self, arguments, seconds):
        verb = arguments[0]
        if verb == "list-jobs":
            return b""
        service = self.services[arguments[-1].removesuffix(".service")]
        if verb == "show":
            return _show(service, arguments)
        if verb == "reset-failed":
            service.reset_failed()
            return b""
        self.simulation.log(self.node, f"{verb} {service.unit.name}")
        if verb in ("stop", "restart"):
            service.stop()
        if verb in ("start", "restart"):
            service.start(0 if "--no-block" in arguments else seconds)
        # A process takes some time to exit, in which systemd goes on.
        self.simulation.sleep(0.01)
        return b""


def _show(service, arguments):
    values = {
        "ActiveState": service.state,
        "SubState": service.sub_state,
        "Job": "7" if service.has_job else "",
        "NRestarts": service.restarts,
        "TimeoutStartUSec": "infinity" if service.unit.type == "oneshot" else "1min 30s",
        "ActiveEnterTimestampMonotonic": int(service.active_since * 1e6),
        "StateChangeTimestampMonotonic": int(service.changed_at * 1e6),
    }
    names = arguments[1].removeprefix("--property=").split(",")
    return "\n".join(
        f"{values[name]}" if "--value" in arguments else f"{name}={values[name]}" for name in names
    ).encode()
