"""A node's state directories: the agent's real State on temporary ones, which can be full or read-only."""

import errno
import os
from pathlib import Path
from types import SimpleNamespace

from cloudvip.base.state import BusyError, State

from tests.unit.agent.faults.cases import FULL, READ_ONLY


class SimulatedState(State):
    """Reads are cached for speed. Locks are in memory, because a process that waits in flock() stops the simulation.

    on_write: gets the name of each changed file. events: those queued for the history.
    """

    def __init__(self, simulation, directory, on_write=str):
        super().__init__(str(directory))
        self.spare = f"{directory}-spare"
        self._simulation, self._on_write = simulation, on_write
        self._cache, self._owners, self._marks, self.events = {}, {}, {}, []

    def cached(self, name, function, *arguments):
        """Return the result of a function that depends only on one file, or with the name "" on which files exist."""
        results = self._cache.setdefault(name, {})
        if function not in results:
            results[function] = function(*arguments)
        return results[function]

    def read(self, name):
        found = self.cached(name, State.read, self, name)
        return found and dict(found)

    def has_claim(self, group):
        return self.cached("claimed-" + group, State.has_claim, self, group)

    def claim(self, group):
        return self.cached("claimed-" + group, State.claim, self, group)

    def names(self):
        return self.cached("", State.names, self)

    def write(self, name, data):
        super().write(name, data)
        self.changed(name)

    def overwrite(self, name, number):
        super().overwrite(name, number)
        self.changed(name)

    def remove(self, name):
        if name in self.names():
            super().remove(name)
            self.changed(name)

    def changed(self, name):
        for each in (name, ""):
            self._cache.pop(each, None)
        self._on_write(name)

    def spool(self, folder, _name, data):
        self.events.append(data)
        self._on_write(folder)

    def lock(self, group, wait=False):
        while self.is_locked(group):
            if not wait:
                raise BusyError(f"{group} is locked")
            self._simulation.sleep(0.01)
        self._owners[group] = self._simulation.process
        return _Lock(self._owners, self._marks, group)

    def is_locked(self, group):
        return group in self._owners and self._owners[group].is_alive()

    def mark_released(self, group):
        self._marks[group] = object()

    def damage(self, text, rng):
        """Replace the content of about half of the files."""
        for name in (name for name in self.names() if rng.random() < 0.5):
            with open(self.path(name), "w", encoding="ascii") as stream:
                stream.write(text)
            self.changed(name)

    def wipe(self, prefix=""):
        for directory in (self._directory, self.spare):
            for path in Path(directory).glob(prefix + "*"):
                path.unlink()
        self._cache.clear()


class _Lock:
    def __init__(self, owners, marks, group):
        self._owners, self._marks, self._group, self._mark = owners, marks, group, marks.get(group)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._owners.pop(self._group, None)

    def released(self):
        return "the group was released meanwhile" if self._marks.get(self._group) is not self._mark else ""


def os_module(current):
    """Return a stand-in for the module `os`, with the faults of /run. A full one has no blocks and no inodes left."""

    def check(path):
        node = current()
        if os.path.dirname(path) == str(node.run):
            if node.has(READ_ONLY):
                raise OSError(errno.EROFS, os.strerror(errno.EROFS))
            return node.has(FULL)
        return False

    def allocate(path):
        if check(path) and not os.path.lexists(path):
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    fakes = {
        "open": lambda path, *rest: allocate(path) or os.open(path, *rest),
        "symlink": lambda target, path: allocate(path) or os.symlink(target, path),
        "unlink": lambda path: (check(path), os.unlink(path)),
    }
    return SimpleNamespace(**vars(os) | fakes)
