# SPDX-License-Identifier: GPL-3.0-or-later
"""A discrete-event simulation with a fake clock, in which blocking code runs unchanged.

Each simulated process is a greenlet. Only one of them runs at a time, so a run is deterministic.
"""

import contextlib
import heapq
import itertools
import math

from greenlet import getcurrent, greenlet


class _Ended(BaseException):
    """Unwinds a process at the end of the simulation. The agent's `except Exception` does not catch it."""


class _Process:
    """A simulated process or thread. It has the methods of threading.Thread that the agent uses."""

    def __init__(self, simulation, node, unit=""):
        self._simulation, self.node, self.has_ended, self.joining = simulation, node, False, []
        self.unit, self.frozen_until = unit, 0
        self.greenlet = getcurrent()

    def is_alive(self):
        return not self.has_ended

    def join(self, seconds=None):
        if not self.has_ended:
            self._simulation.wait(self.joining, seconds)


class Simulation:
    """The clock and the processes. It has the functions of the module `time` that the agent uses.

    history: (time, node, text) of everything that `log` was given.
    """

    # The monotonic clock of a node does not begin at zero when a cluster starts a service.
    _BOOTED = 1000.0

    def __init__(self):
        self.now, self.history = 0.0, []
        self._events, self._order = [], itertools.count()
        self._main = self._current = _Process(self, "")
        self._processes, self._has_ended, self._dispatcher = [], False, greenlet(self._dispatch)

    @property
    def node(self):
        """The node on which the calling process runs."""
        return self._current.node

    @property
    def process(self):
        return self._current

    @contextlib.contextmanager
    def on(self, node):
        """Let the calling process run on another node."""
        process, before = self._current, self.node
        process.node = node
        yield
        process.node = before

    def monotonic(self):
        return self._BOOTED + self.now

    time = monotonic

    def clock_gettime(self, _clock):
        return self.monotonic()

    def log(self, node, text):
        self.history.append((self.now, node, text))

    def after(self, seconds, action):
        """Call `action`, which must not block, in so many seconds. Clear the returned list to cancel that."""
        holder = [action]
        if seconds < math.inf:
            heapq.heappush(self._events, (self.now + seconds, next(self._order), holder))
        return holder

    def spawn(self, node, function, unit=""):
        process = _Process(self, node, unit)

        def run():
            with contextlib.suppress(_Ended):
                function()
                process.has_ended = True
                self._processes.remove(process)
                self.wake(process.joining)

        # A greenlet that ends resumes its parent.
        process.greenlet = greenlet(run, self._dispatcher)
        self._processes.append(process)
        self.after(0, process)
        return process

    def _dispatch(self):
        while not self._has_ended:
            self._next().greenlet.switch()

    def processes(self, node, unit=None):
        return [p for p in self._processes if p.node == node and unit in (None, p.unit) and not p.has_ended]

    def kill(self, node, unit=None):
        """End the processes of a node, as a power cut does, or of one unit. They run no further line."""
        for process in self.processes(node, unit):
            process.has_ended = True

    def freeze(self, node, unit, seconds):
        for process in self.processes(node, unit):
            process.frozen_until = self.now + seconds

    def sleep(self, seconds):
        self.wait([], seconds)

    def wait(self, waiters, seconds=None):
        """Block until `wake` is called with the same list, or for so many seconds."""
        if self._has_ended:
            raise _Ended
        process = self._current
        # Time has to pass, or a loop that waits for a rounding error would never end.
        waiters.append(self.after(math.inf if seconds is None else max(seconds, 1e-6), process))
        self._dispatcher.switch()

    def wake(self, waiters):
        for holder in filter(None, waiters):
            self.after(0, holder.pop())
        waiters.clear()

    def run(self, seconds):
        """Run all processes for so many seconds, and end them. Raises the first exception of a process."""
        try:
            self.sleep(seconds)
        finally:
            self._has_ended = True
            for process in filter(lambda each: each.greenlet, list(self._processes)):
                self._current, process.greenlet.parent = process, getcurrent()
                process.greenlet.throw(_Ended)

    def _next(self):
        """Run the actions that are due before the next process, and return that process."""
        while True:
            self.now, _order, holder = heapq.heappop(self._events)
            action = holder.pop() if holder else None
            if not isinstance(action, _Process):
                if action:
                    action()
            elif action.frozen_until > self.now + 1e-9:
                self.after(action.frozen_until - self.now, action)
            elif not action.has_ended:
                self._current = action
                return action


class Condition:
    """Stands in for threading.Condition. It needs no lock, because only one process runs at a time."""

    def __init__(self, simulation):
        self._simulation, self._waiters = simulation, []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def wait(self, seconds=None):
        self._simulation.wait(self._waiters, seconds)

    def notify(self):
        self._simulation.wake(self._waiters)
