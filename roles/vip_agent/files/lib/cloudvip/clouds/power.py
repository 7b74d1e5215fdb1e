# SPDX-License-Identifier: GPL-3.0-or-later
"""The power of instances, whichever the cloud: switched off and proved to be off, or switched on."""

import abc
import contextlib
from typing import Callable, NamedTuple, Optional, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.findings import Finding

# Seconds between two looks at an instance. An API that fails is asked less and less often.
_PAUSE = 1.0
_LONGEST_PAUSE = 5.0
_BOOT_PAUSE = 2.0


class Goal(NamedTuple):
    """A power action, the states that prove that it is done, and those in which to wait for it.

    In all other states the action is sent, again and again: a refused one may be accepted later. lost: the states from
    which there is no way to the goal. gentle: states under way that may belong to a slower action of somebody else, in
    which the action is sent once.
    """

    action: str
    done: Tuple[str, ...]
    under_way: Tuple[str, ...]
    lost: Tuple[str, ...] = ()
    gentle: Tuple[str, ...] = ()


class Power(abc.ABC):
    """How a cloud or a fence device tells and changes the power of instances.

    off, on: what proves that an instance is. booting: what is enough for whoever need not wait for the boot.
    asked, answered: for time slots, the uptime of the last look at a state, and the time of day of its answer.
    """

    # Why a start that was accepted may come to nothing, where a usual reason is known.
    start_advice = ""

    def __init__(self, clock: Clock, off: Goal, on: Goal, booting: str) -> None:
        self.clock = clock
        self.off = off
        self.on = on
        self.started = on._replace(done=(*on.done, booting))
        self.asked = self.answered = 0.0

    @abc.abstractmethod
    def state(self, instance_id: str, deadline: Deadline) -> str:
        """The state of an instance, in the cloud's own words. Raises CloudError if the API does not say it."""

    @abc.abstractmethod
    def act(
        self, instance_id: str, action: str, deadline: Deadline, may_send: Optional[Callable[[], str]] = None
    ) -> str:
        """Begin a power action, and return the state in which the instance is then. Raises CloudError."""

    def unrecognised(self, state: str) -> str:
        """The field and the call that a state is from, if this program does not know the state; otherwise empty."""
        del state
        return ""

    def known(self, state: str) -> str:
        """Return the state. Raises CloudError for a value that the cloud has added since this program was written."""
        if self.unrecognised(state):
            raise CloudError(ErrorKind.RETRYABLE, self._unknown_value(state))
        return state

    def _unknown_value(self, state: str) -> str:
        return f"{self.unrecognised(state)} has the unknown value {state}"

    def advice(self, instance_id: str, state: str) -> str:
        """What a person can do about an instance that stays in this state when it should stop; empty for most."""
        del instance_id, state
        return ""

    def reach(
        self,
        instance_id: str,
        goal: Goal,
        deadline: Deadline,
        tell: Callable[[str], object] = str,
        may_act: Callable[[], str] = str,
        may_send: Optional[Callable[[], str]] = None,
    ) -> None:
        """Bring an instance to a state that proves the goal.

        tell: called with its state after each look. may_act: asked before each action, and may_send once more right
        before the request goes out; an answer is the reason why it must not, and the end.
        Raises CloudError if the API has not named such a state by the deadline. One that does not answer, refuses or
        does not find the instance proves nothing: it may be running.
        """
        problem = CloudError(ErrorKind.RETRYABLE, "no time left")
        pause, is_sent = _PAUSE, False
        states = set()
        while deadline.remaining() > 0:
            try:
                found = self.state(instance_id, deadline)
                states.add(found)
                is_done = found in goal.done
                if not is_done and found not in goal.under_way + goal.lost:
                    refusal = may_act()
                    if refusal:
                        raise CloudError(ErrorKind.FATAL, refusal)
                    found, is_sent = self.act(instance_id, goal.action, deadline, may_send), True
                elif found in goal.gentle and not is_sent:
                    is_sent = True
                    # If the cloud refuses, the action that is under way still leads to the goal.
                    with contextlib.suppress(CloudError):
                        if not may_act():
                            self.act(instance_id, goal.action, deadline, may_send)
                states.add(found)
                tell(found)
                if is_done:
                    return
                advice = self.advice(instance_id, found) if goal is self.off else ""
                kind = ErrorKind.FATAL if found in goal.lost else ErrorKind.RETRYABLE
                problem = CloudError(kind, f"it is {found}{advice and '; ' + advice}")
                pause = _PAUSE
            except CloudError as error:
                problem = error
                pause = max(min(pause + _PAUSE, _LONGEST_PAUSE), error.retry_after or 0.0)
            if problem.kind is ErrorKind.FATAL:
                break
            self.clock.sleep(max(0.0, min(pause, deadline.remaining())))
        unknown = [self._unknown_value(state) for state in sorted(states) if self.unrecognised(state)]
        raise CloudError(problem.kind, "; ".join([str(problem), *unknown])) if unknown else problem

    def failed_start(self, instance_id: str, deadline: Deadline) -> str:
        """Watch an instance whose start was accepted, and return why it does not run. Empty if it does.

        Reads may lag, and show how it ran and stopped before the start. So only the order of the states tells.
        """
        problem, was_down, was_booting = "", False, False
        while deadline.remaining() > 0:
            try:
                found = self.state(instance_id, deadline)
            except CloudError as error:
                problem = problem or f"its state is unknown: {error}"
            else:
                is_on, is_off = found in self.on.done, found in self.off.done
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


class Instances(Power):
    """The power of a cloud's instances, where a permission can be tried without using it."""

    @abc.abstractmethod
    def ask_to_stop(self, instance_id: str, deadline: Deadline) -> None:
        """Raise CloudError if this node may not stop an instance that runs. Does not stop it."""

    def ask_to_start(self, instance_id: str, deadline: Deadline) -> None:
        """The same for a start, in a cloud that has a permission of its own for that."""
        del instance_id, deadline

    @abc.abstractmethod
    def refused(self, subject: str, error: CloudError) -> Optional[Finding]:
        """What to do about an error of these methods; None if the cloud has only not answered."""
