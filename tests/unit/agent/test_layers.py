# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's packages form layers, and the name of a cloud or an engine appears only in its own package."""

from __future__ import annotations

import ast

import pytest
from cloudvip.clouds import CLOUDS
from cloudvip.engines.registry import ENGINES

from tests.unit.agent.fresh_process import PACKAGE
from tests.unit.layers import ImportGraph

LAYERS = ("base", "clouds", "core", "engines", "report", "policy", "cli")
GRAPH = ImportGraph(PACKAGE)
TREES, EDGES = GRAPH.trees, GRAPH.edges


def is_in(module, package):
    return f"{module}.".startswith(f"cloudvip.{package}.")


def folders(layer):
    return [f"{layer}.{file.parent.name}" for file in (PACKAGE / layer).glob("*/__init__.py")]


def test_a_python_package_imports_only_packages_of_lower_layers():
    assert GRAPH.children("cloudvip") == set(LAYERS)
    assert GRAPH.upward_imports("cloudvip", LAYERS) == []


def test_no_import_is_relative():
    assert [name for name, tree in TREES.items() for node in ast.walk(tree) if getattr(node, "level", 0)] == []


def test_there_are_no_circular_imports():
    GRAPH.check_no_cycle()


def test_only_the_driver_registry_imports_the_package_of_a_specific_cloud():
    # A cloud may build on the driver of a plain network.
    outside = [
        (name, other)
        for folder in folders("clouds")
        for name, other in EDGES
        if is_in(other, folder) and not is_in(name, folder) and name != "cloudvip.clouds"
        if not (folder == "clouds.l2" and any(is_in(name, cloud) for cloud in folders("clouds")))
    ]

    assert outside == []


def test_only_the_registry_cli_and_history_modules_import_pacemaker_or_keepalived_specific_code():
    # The commands start the engines' services. The history reads Pacemaker's alerts, and why an engine moved a group.
    outside = {
        name for folder in folders("engines") for name, other in EDGES if is_in(other, folder) > is_in(name, folder)
    }

    # An existing cluster is queried with the tools of our own.
    outside -= {"cloudvip.engines.existing_pacemaker.engine", "cloudvip.engines.existing_pacemaker.status"}
    assert outside == {"cloudvip.engines.registry", "cloudvip.cli.handlers", "cloudvip.report.history"}


def names_in(tree, names):
    """Return the lines with a string constant that equals one of `names`, as in a comparison or a list of names."""
    return [node.lineno for node in ast.walk(tree) if isinstance(node, ast.Constant) and node.value in names]


# "command" is also a key of hooks and checks.
@pytest.mark.parametrize("cloud", [name for name in CLOUDS if name != "command"])
def test_the_name_of_a_cloud_appears_only_in_its_package_and_the_registry(cloud):
    folder = CLOUDS[cloud].driver.__module__.removeprefix("cloudvip.")
    # Within a cloud, "none" is an ordinary word.
    own = folders("clouds") if cloud == "none" else [folder]
    others = {name: tree for name, tree in TREES.items() if not any(is_in(name, place) for place in own)}

    assert {name for name, tree in others.items() if names_in(tree, {cloud})} == {"cloudvip.clouds"}


@pytest.mark.parametrize("engine", ENGINES)
def test_a_cluster_manager_such_as_pacemaker_is_named_only_in_its_own_python_package(engine):
    found = {name: names_in(tree, {engine}) for name, tree in TREES.items() if not is_in(name, f"engines.{engine}")}
    if engine == "external":
        # conntrackd has a cache of that name.
        del found["cloudvip.core.router.conntrackd"]

    assert {name: lines for name, lines in found.items() if lines} == {}
