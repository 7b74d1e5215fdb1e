# SPDX-License-Identifier: GPL-3.0-or-later
"""The clusters that tests share. Each is built once for a state of the source, saved, and then restored.

`python -m tests.lab.clusters --forget` deletes those that were saved for the present state.
"""

from __future__ import annotations

import argparse
import contextlib
import fcntl
import hashlib
import re
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from lab import saved, topology
from lab.control import LabError
from tests.lab import cold_boot
from tools import source_state

_SAVED = re.compile(r"(?P<family>tests\.[a-z0-9-]*\.[0-9a-f]{8})\.(?P<state>[0-9a-f]{12})(?P<refreshed>\.refreshed)?")
# A saved node takes about 250 MB. Several checkouts may share the machine, so recently used states always stay.
_STATES_KEPT, _CLUSTERS_KEPT = 2, 30
_RECENT_SECONDS, _STALE_SECONDS = 30 * 60, 7 * 24 * 3600


@dataclass(frozen=True)
class Recipe:
    """How a cluster is built: see `Lab.built`."""

    name: str
    topology: str
    converge: Callable[[], object]
    up: tuple[str, ...]
    key: str

    @property
    def family(self) -> str:
        """The part of the saved cluster's name that is the same for every state of the source."""
        settings = (self.name, self.key, topology.load(self.topology).digest, self.up)
        words = re.sub("[^a-z0-9]+", "-", self.name.lower())[-50:].strip("-")
        return f"tests.{words}.{hashlib.sha256(repr(settings).encode()).hexdigest()[:8]}"


@cache
def _state() -> str:
    return source_state.product()


def _all() -> list[re.Match[str]]:
    """The clusters that tests have saved, the most recently used one first."""
    names = sorted(saved.names(), key=saved.last_used, reverse=True)
    return [found for found in map(_SAVED.fullmatch, names) if found]


def _is_usable(name: str) -> bool:
    try:
        saved.manifest(name)
    except LabError:
        return False
    return True


def _delete(name: str) -> None:
    # It may not exist, or another lab may have deleted it first.
    with contextlib.suppress(LabError):
        saved.delete(name)


def provide(lab, recipe: Recipe, *, refresh: bool) -> None:
    """Restore the cluster, after saving it if this state of the source has none, and wait until it is well."""
    exact = f"{recipe.family}.{_state()}"
    # A refreshed cluster may have leftovers of the older source, so a run without --refresh never gets one.
    acceptable = (exact, f"{exact}.refreshed") if refresh else (exact,)
    name = next(filter(_is_usable, acceptable), None)
    if name is None:
        with Path(f"/run/lock/cloudvip-{recipe.family}").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            name = next(filter(_is_usable, acceptable), None) or _build(lab, recipe, exact, refresh=refresh)
    _restore(lab, name)


def _restore(lab, name: str) -> None:
    lab.run("restore", name)
    cold_boot.finish(lab)


def _build(lab, recipe: Recipe, name: str, *, refresh: bool) -> str:
    relatives = (found[0] for found in _all() if refresh and found["family"] == recipe.family)
    if older := next(filter(_is_usable, relatives), None):
        _restore(lab, older)
        name += ".refreshed"
    else:
        lab.down()
        lab.run("up", "--topology", recipe.topology, "--preinstalled", *recipe.up)
    recipe.converge()
    cold_boot.prepare(lab)
    _delete(name)
    lab.run("save", name)
    prune()
    return name


def prune() -> None:
    """Delete the saved clusters that are stale, or that exceed the limits and were not used recently."""
    families: list[str] = []
    for found in _all():
        idle = time.time() - saved.last_used(found[0])
        is_surplus = families.count(found["family"]) >= _STATES_KEPT or len(families) >= _CLUSTERS_KEPT
        if idle > (_RECENT_SECONDS if is_surplus else _STALE_SECONDS):
            _delete(found[0])
        else:
            families.append(found["family"])


def forget() -> None:
    """Delete the clusters that were saved for this state of the source."""
    for found in _all():
        if found["state"] == _state():
            _delete(found[0])


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python -m tests.lab.clusters")
    parser.add_argument("--forget", action="store_true", required=True, help=forget.__doc__)
    parser.parse_args()
    forget()
