# SPDX-License-Identifier: GPL-3.0-or-later
"""Build a recipe's cluster once for each state of the source, save it, and restore it."""

import contextlib
import fcntl
import functools
import hashlib
import inspect
import shlex
import tempfile
import time
from pathlib import Path

import pytest

from lab import saved
from lab.control import LabError
from tests.integration.collection import package
from tests.lab.support import cold_boot
from tests.lab.support.cluster import Cluster
from tests.lab.support.lab import ROOT

_PRODUCT = (
    "agent",
    "ansible.cfg",
    "galaxy.yml",
    "inventory",
    "lab",
    "meta",
    "playbooks",
    "plugins",
    "roles",
    "site.yml",
    "templates",
)
_STALE_SECONDS = 7 * 24 * 3600
# The recipes whose build has failed in this process. Each of their tests would otherwise repeat it.
_failed = set()


@functools.cache
def _product():
    """Return a digest of the files on which a cluster depends."""
    digest = hashlib.sha256()
    for path in sorted(package.files()):
        if path.parts[0] in _PRODUCT and path.suffix != ".md" and (ROOT / path).is_file():
            digest.update(bytes(path) + (ROOT / path).read_bytes())
    return digest.hexdigest()


def _name(recipe):
    code = [inspect.getsource(step) for step in (recipe.edit, recipe.prepare, recipe.converge) if step]
    code.append(recipe.commands)
    up = [Path(word).read_text() if word.endswith(".yml") else word for word in shlex.split(recipe.up)]
    inputs = _name(recipe.parent) if recipe.parent else _product(), recipe.inventory, up, recipe.settings, code
    return f"tests.{recipe.name}.{hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]}"


def _is_saved(recipe):
    try:
        saved.manifest(_name(recipe))
    except LabError:
        return False
    return True


def prepare(cluster):
    """Bring the lab to the state before the recipe's run."""
    recipe = cluster.recipe
    if recipe.parent:
        with tempfile.TemporaryDirectory() as directory:
            provide(Cluster(cluster.lab, recipe.parent, Path(directory)))
    else:
        cluster.lab.up(*shlex.split(recipe.up))
    cluster.spoil()
    if recipe.prepare:
        recipe.prepare(cluster)


def save(cluster):
    """Save the cluster. Delete its earlier versions, and the clusters that no test has used for a week."""
    for name in saved.names():
        is_stale = time.time() - saved.last_used(name) > _STALE_SECONDS
        if name.startswith("tests." if is_stale else f"tests.{cluster.recipe.name}."):
            # The other lab may have deleted it first.
            with contextlib.suppress(LabError):
                saved.delete(name)
    cold_boot.prepare(cluster)
    cluster.lab.run("save", _name(cluster.recipe))


def provide(cluster):
    """Restore the recipe's cluster unless it is running, and wait until it is well. Build it first if necessary."""
    lab, recipe = cluster.lab, cluster.recipe
    if lab.current is recipe:
        return
    with Path(f"/run/lock/cloudvip-tests.{recipe.name}").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not _is_saved(recipe):
            if recipe in _failed:
                pytest.fail(f"the build of {recipe.name} has failed in an earlier test")
            _failed.add(recipe)
            prepare(cluster)
            cluster.converge()
            save(cluster)
            _failed.remove(recipe)
    lab.run("restore", _name(recipe))
    cold_boot.finish(cluster)
    cluster.wait_until_well()
    lab.current = recipe
