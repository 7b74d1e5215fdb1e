# SPDX-License-Identifier: GPL-3.0-or-later
"""The description of a cluster that tests share, and the decorators that give it to a test."""

import itertools
import shlex
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path

import pytest

_NUMBERS = itertools.count()


@dataclass(frozen=True, eq=False)
class Recipe:
    """A cluster, and the playbook run that makes it from bare nodes or from its parent.

    :param up: the options of `lab up`
    :param settings: variables that replace those of the inventory
    :param edit: changes the copy of the inventory, whose directory it gets
    :param prepare: sets the nodes or the cloud up before the run, and gets the Cluster
    :param converge: replaces the run of site.yml, and gets the Cluster
    :param commands: the manual's commands that `converge` runs; the cluster is built again when they change
    :param release: the released commit that provides the inventory and the playbooks
    """

    name: str
    inventory: str
    up: str
    settings: dict = field(default_factory=dict)
    edit: Callable | None = None
    prepare: Callable | None = None
    converge: Callable | None = None
    commands: str = ""
    release: str = ""
    parent: "Recipe | None" = None
    # A story's tests run in the order in which its recipes are defined.
    number: int = field(init=False, default_factory=lambda: next(_NUMBERS))

    def then(self, name, prepare=None, converge=None, **settings):
        """Return the recipe of this cluster after one more run, with further settings."""
        settings = self.settings | settings
        return replace(self, name=name, settings=settings, prepare=prepare, converge=converge, parent=self)


def topology(name):
    """Return the option of `lab up` for one of the tests' own topologies."""
    return shlex.join(["--topology", str(Path(__file__).with_name("topologies") / f"{name}.yml")])


def on(*recipes):
    """Run a test with each of these clusters, built and well."""
    return pytest.mark.parametrize("recipe", recipes)


def builds(*recipes):
    """Run a test that makes the recipe's run itself. If it passes, the later tests get its cluster."""
    return lambda test: on(*recipes)(pytest.mark.unbuilt(saves=True)(test))


def on_bare(*recipes):
    """Like `builds`, for a cluster that no other test uses."""
    return lambda test: on(*recipes)(pytest.mark.unbuilt(saves=False)(test))


def soak(*values):
    """Return a case of a story's test that only `make soak` runs."""
    return pytest.param(*values, marks=pytest.mark.soak)
