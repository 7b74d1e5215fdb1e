# SPDX-License-Identifier: GPL-3.0-or-later
"""Draw the services of a pair, and how they fail on each node. All times are in seconds."""

import math
import random
from typing import NamedTuple

NODES = ("n1", "n2")
# The time at which a service breaks that has been running on the first holder.
LATER = 200
# A fault that leaves each run this long is a worker's regular exit.
WORKER_LIFE = 120
DIES, EXITS, HANGS, BLOCKS = "dies", "exits with 0", "hangs", "waits for a dependency that hangs"


class Unit(NamedTuple):
    """A unit file and its program.

    ready_after: the time until the program serves. dependency: the time that a required oneshot unit takes.
    gives_up_after: the program needs the unit before it. If that does not serve, the program exits after this time.
    listens_early: until it gives up, the program signals readiness and passes its check.
    """

    name: str
    type: str = "simple"
    restart: str = "no"
    restart_sec: float = 0.1
    has_check: bool = False
    ready_after: float = 0
    dependency: float = 0
    gives_up_after: float = 0
    listens_early: bool = False

    def __str__(self):
        changed = (f"{key}={value}" for key, value in self._asdict().items() if value != self._field_defaults.get(key))
        return " ".join(changed).removeprefix("name=")


class Fault(NamedTuple):
    """From `since` on, each run of a unit fails `after` so many seconds. A run that is under way then fails at once."""

    unit: str
    kind: str
    after: float = 0
    since: float = 0

    def __str__(self):
        return f"from {self.since} s on, {self.unit} {self.kind}" + f" after {self.after} s" * (self.kind != BLOCKS)


class Case(NamedTuple):
    """faults: at most one for each node. was_tested: every unit has run well on every node before."""

    units: tuple
    faults: dict
    was_tested: bool = False

    def unit(self, name):
        return next(unit for unit in self.units if unit.name == name)

    def __str__(self):
        return "\n".join([*map(str, self.units), *(f"{node}: {fault}" for node, fault in self.faults.items())])


def draw(seed):
    rng = random.Random(seed)
    names = ("db", "app", "proxy")[: rng.randint(1, 3)]
    units = tuple(_unit(rng, name, is_first=name == names[0]) for name in names)
    faults = {}
    for node, share in zip(NODES, (0.65, 0.3), strict=True):
        if rng.random() < share:
            faults[node] = _fault(rng, rng.choice(units), rng.choice((0, LATER)) if node == NODES[0] else 0)
    return Case(units, faults, rng.random() < 0.5)


def _unit(rng, name, is_first):
    kind = rng.choice(("simple", "simple", "simple", "notify", "notify", "oneshot"))
    needs_previous = not is_first and kind != "oneshot" and rng.random() < 0.6
    return Unit(
        name,
        type=kind,
        restart="no" if kind == "oneshot" else rng.choice(("no", "on-failure", "always", "always")),
        restart_sec=rng.choice((0.1, 1, 3, 5, 10, 30)),
        has_check=rng.random() < 0.5,
        ready_after=rng.choice((0, 0, 0.5, 2, 2, 8, round(rng.uniform(0, 55), 1))),
        dependency=rng.choice((0, 0, 0, 0, 4, 20)),
        gives_up_after=rng.choice((0.05, 0.3, 1, 4, round(rng.uniform(1, 20), 1))) if needs_previous else 0,
        listens_early=needs_previous and rng.random() < 0.3,
    )


def _fault(rng, unit, since):
    kind = rng.choice((HANGS, BLOCKS) if unit.type == "oneshot" else (DIES, DIES, DIES, EXITS, HANGS, BLOCKS))
    if kind == BLOCKS:
        return Fault(unit.name, kind, math.inf, 0)
    is_worker = unit.restart == "always" and kind != HANGS and rng.random() < 0.3
    short_life = rng.choice((0.05, 1, 5, round(rng.uniform(0, 49), 1), round(rng.uniform(0, 49), 1)))
    return Fault(unit.name, kind, rng.randint(WORKER_LIFE, 240) if is_worker else short_life, since)
