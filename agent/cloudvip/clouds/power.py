# SPDX-License-Identifier: GPL-3.0-or-later
"""Cloud-independent power control: switch an instance off or on, and wait until its state proves it."""

import abc
import contextlib
from typing import Callable, NamedTuple, Optional, Set, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind, raise_if_aborted
from cloudvip.base.findings import Finding

# Seconds between polls of an instance's state. The interval backs off to _LONGEST_PAUSE while the API fails.
_PAUSE = 1.0
_LONGEST_PAUSE = 5.0
_BOOT_PAUSE = 2.0


class PowerGoal(NamedTuple):
    """A power action, and the meaning of the instance's states for it.

    done: states that prove that the action has finished.
    under_way: states in which to wait.
    dead_ends: states from which the goal cannot be reached.
    graceful: `under_way` states that may come from another client's graceful action, so ours is still sent once.

    In any other state, the action is sent repeatedly, because a rejected action may be accepted later.
    """

    action: str
    done: Tuple[str, ...]
    under_way: Tuple[str, ...]
    dead_ends: Tuple[str, ...] = ()
    graceful: Tuple[str, ...] = ()

    def needs_action(self, state: str) -> bool:
        """Return whether the action has to be sent, or sent again, to an instance in this state."""
        return state not in self.done + self.under_way + self.dead_ends


class Power(abc.ABC):
    """The base class for reading and changing the power state of instances, through a cloud or a fence device.

    off, on: the goals of stopping and of starting an instance.
    booting: the state that shows that a start has begun, for callers that do not wait for the boot.
    queried_uptime, response_time: for TimedTieBreaker, this node's uptime at the last state query, and the response's
        wall-clock time.
    """

    # A hint for the operator if an accepted start fails, in clouds where that has a common cause.
    start_advice = ""

    def __init__(self, clock: Clock, off: PowerGoal, on: PowerGoal, booting: str) -> None:
        self.clock = clock
        self.off = off
        self.on = on
        self.started = on._replace(done=(*on.done, booting))
        self.queried_uptime = self.response_time = 0.0

    @abc.abstractmethod
    def state(self, instance_id: str, deadline: Deadline) -> str:
        """Return the instance's state, as the cloud names it. Raises CloudError if it cannot be read."""

    @abc.abstractmethod
    def act(self, instance_id: str, action: str, deadline: Deadline, abort_reason: AbortReason = str) -> str:
        """Start a power action, and return the instance's state afterwards. Raises CloudError."""

    def unrecognised(self, state: str) -> str:
        """Return the response field that `state` came from if the agent does not know this state, or else ""."""
        del state
        return ""

    def require_known(self, state: str) -> str:
        """Return `state` unchanged, or raise CloudError if the agent does not know it, such as a newly added value."""
        if self.unrecognised(state):
            raise CloudError(ErrorKind.RETRYABLE, self._unknown_value(state))
        return state

    def _unknown_value(self, state: str) -> str:
        return f"{self.unrecognised(state)} has the unknown value {state}"

    def advice(self, instance_id: str, state: str) -> str:
        """Return what the operator can do about an instance that is stuck in `state` instead of stopping, or ""."""
        del instance_id, state
        return ""

    def drive_to(
        self,
        instance_id: str,
        goal: PowerGoal,
        deadline: Deadline,
        on_state: Callable[[str], object] = str,
        veto_reason: AbortReason = str,
        abort_reason: AbortReason = str,
    ) -> None:
        """Poll the instance, and send the goal's action as needed, until its state proves that the goal is reached.

        on_state: called with the state after each poll.
        veto_reason, abort_reason: called before each action, and again just before its request is sent.
        Raises CloudError if there is no proof by the deadline. A timeout, a denial or a 404 proves nothing: the
        instance may still be running.
        """
        problem = CloudError(ErrorKind.RETRYABLE, "no time left")
        pause = _PAUSE
        is_sent = False
        states = set()
        while deadline.remaining() > 0:
            try:
                found = self.state(instance_id, deadline)
                states.add(found)
                is_done = found in goal.done
                if goal.needs_action(found):
                    raise_if_aborted(veto_reason)
                    found = self.act(instance_id, goal.action, deadline, abort_reason)
                    is_sent = True
                elif found in goal.graceful and not is_sent:
                    is_sent = True
                    self._hasten(instance_id, goal, deadline, veto_reason, abort_reason)
                states.add(found)
                on_state(found)
                if is_done:
                    return
                problem = self._not_reached(instance_id, goal, found)
                pause = _PAUSE
            except CloudError as error:
                problem = error
                pause = max(min(pause + _PAUSE, _LONGEST_PAUSE), error.retry_after or 0.0)
            if problem.kind is ErrorKind.FATAL:
                break
            self.clock.sleep(max(0.0, min(pause, deadline.remaining())))
        raise self._with_unknown_states(problem, states)

    def _hasten(
        self, instance_id: str, goal: PowerGoal, deadline: Deadline, veto_reason: AbortReason, abort_reason: AbortReason
    ) -> None:
        """Send the goal's action to an instance on which another client's graceful action may be in progress."""
        # Ignore a rejection, because the action in progress also leads to the goal.
        with contextlib.suppress(CloudError):
            if not veto_reason():
                self.act(instance_id, goal.action, deadline, abort_reason)

    def _not_reached(self, instance_id: str, goal: PowerGoal, state: str) -> CloudError:
        """Return the error for an instance whose state does not prove the goal. It is fatal in a dead end."""
        kind = ErrorKind.FATAL if state in goal.dead_ends else ErrorKind.RETRYABLE
        advice = self.advice(instance_id, state) if goal is self.off else ""
        return CloudError(kind, f"it is {state}; {advice}" if advice else f"it is {state}")

    def _with_unknown_states(self, problem: CloudError, states: Set[str]) -> CloudError:
        """Return the error with a remark on each of the states that this program does not recognise."""
        unknown = [self._unknown_value(state) for state in sorted(states) if self.unrecognised(state)]
        return CloudError(problem.kind, "; ".join([str(problem), *unknown])) if unknown else problem

    def failed_start(self, instance_id: str, deadline: Deadline) -> str:
        """Watch an instance after an accepted start, and return why it is not running, or "" if it is.

        Stale reads may still show the states from before the start, so the result depends on the order of the states.
        """
        problem = ""
        was_down = False
        was_booting = False
        while deadline.remaining() > 0:
            try:
                found = self.state(instance_id, deadline)
            except CloudError as error:
                problem = problem or f"its state is unknown: {error}"
            else:
                is_on = found in self.on.done
                is_off = found in self.off.done
                if is_on and was_down:
                    return ""
                problem = "" if is_on else f"it is {found}"
                if is_off and self.start_advice:
                    problem += f"; {self.start_advice}"
                if is_off and was_booting:
                    break
                was_down = was_down or not is_on
                was_booting = was_booting or (found in self.started.done and not is_on)
            self.clock.sleep(_BOOT_PAUSE)
        return problem


class InstancePower(Power):
    """Power control of a cloud's instances, where permissions can be tested without stopping or starting anything."""

    @abc.abstractmethod
    def check_may_stop(self, instance_id: str, deadline: Deadline) -> None:
        """Raise CloudError if this node may not stop the running instance. Does not stop it."""

    def check_may_start(self, instance_id: str, deadline: Deadline) -> None:
        """Raise CloudError if this node may not start the instance. A no-op unless starting has its own permission."""
        del instance_id, deadline

    @abc.abstractmethod
    def denial_finding(self, subject: str, error: CloudError) -> Optional[Finding]:
        """Return a finding with a remedy if `error` means that the call was denied, or None if it may be transient."""
