# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate a cluster's name, its nodes and its simple settings, such as the engine and the cloud."""

from __future__ import annotations

import difflib
import re
import sys
from collections.abc import Callable, Collection, Hashable, Mapping
from dataclasses import replace
from typing import Any

from ...module_utils._secrets.masking import masked
from .._base.problems import Problems, read_choice
from .._base.settings import TABLE, Settings
from .._base.values import format_value, parse_int, switch, text
from .._clouds import CLOUDS
from .._engines import ENGINES
from .devices import DEVICES

CHOICES = {
    "engine": tuple(ENGINES),
    "cloud": tuple(CLOUDS),
    "fencing": ("none", *(name for name, cloud in CLOUDS.items() if cloud.fences), DEVICES),
    **{name: row.choices for name, row in TABLE.items() if row.choices},
}

# The boolean inventory variables that are not in the settings TABLE, without the prefix `cloudvip_`.
SWITCHES = ("metrics", "secure_logging", *(name for cloud in CLOUDS.values() for name in cloud.switches))
# All variables that an inventory may set, without the prefix `cloudvip_`.
VARIABLES = (
    "absent_nodes",
    "former_nodes",
    "cluster",
    "nodes",
    "vips",
    "metrics_directory",
    *TABLE,
    *SWITCHES,
    *(name for cloud in CLOUDS.values() for name in cloud.variables),
)

MIN_NODES = 2
MAX_NODES = 16

_TYPES: Mapping[type, tuple[Callable[[object], object], str]] = {
    bool: (switch, "true or false"),
    int: (lambda value: parse_int(value, 0, sys.maxsize), "a whole number"),
    str: (text, "a text"),
}

CLUSTER = re.compile(r"[A-Za-z][A-Za-z0-9_-]{0,31}")
NODE = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,62}")


def check_names(vips: object, settings: Settings, problems: Problems) -> None:
    """Report cloudvip_* variables that look like a misspelling of an unset one. Other unknown names are allowed."""
    given = {name.removeprefix("cloudvip_"): value for name, value in settings.settings.items() if "cloudvip_" in name}
    known = {"vips": vips, "cluster": True, "nodes": True}
    known.update({name: getattr(settings, name) for name in ("pods", "checks", "notify", "services")})
    missing = [name for name in VARIABLES if name not in given and not known.get(name)]
    for name, value in given.items():
        if name not in VARIABLES:
            for intended in difflib.get_close_matches(name.lower(), missing, n=1, cutoff=0.8):
                written = format_value(masked(f"cloudvip_{name}", value))
                problems.add_message(
                    f"cloudvip_{name} = {written}: there is no such variable (did you mean 'cloudvip_{intended}'?)"
                )


def check_switches(settings: Settings, problems: Problems) -> None:
    """Report SWITCHES that are not booleans. Their role would notice only after other roles have changed the nodes."""
    for name in SWITCHES:
        value = settings.settings.get(f"cloudvip_{name}")
        if value not in (None, "") and switch(value) is None:
            problems.add(f"cloudvip_{name}", value, "true or false")


def read_settings(settings: Settings, problems: Problems) -> Settings:
    """Check the settings of a cluster and return them in their normal form."""
    names = [name for name, row in TABLE.items() if name in CHOICES or not row.has_parser]
    chosen = {name: _read(name, getattr(settings, name), problems) for name in names}
    if not CLUSTER.fullmatch(str(settings.cluster)):
        problems.add_message(
            f"The cluster is called {format_value(settings.cluster)}, by its group in the inventory or by "
            "cloudvip_cluster: expected a letter, then up to 31 letters, digits, '_' or '-'"
        )
    nodes = settings.nodes
    if isinstance(nodes, str):
        nodes = re.findall(r"[^\s,]+", nodes)
        problems.add("cloudvip_nodes", settings.nodes, f"a list; write cloudvip_nodes: [{', '.join(nodes)}]")
    elif not isinstance(nodes, Collection):
        problems.add("cloudvip_nodes", nodes, "a list of hosts")
        nodes = []
    elif len(nodes) > MAX_NODES:
        problems.add_message(
            f"Cluster '{settings.cluster}' has {len(nodes)} nodes: expected {MIN_NODES} to {MAX_NODES} nodes"
        )
    elif len(nodes) < MIN_NODES:
        found = f"one node, {next(iter(nodes))}" if nodes else "no node"
        problems.add_message(
            f"Cluster '{settings.cluster}' has {found}: expected {MIN_NODES} "
            f"to {MAX_NODES} hosts in its group of the inventory. If the other one is down, leave it there, "
            "and add -e cloudvip_absent_nodes=ITS-NAME"
        )
    for node in nodes:
        if not NODE.fullmatch(str(node)):
            problems.add_message(
                f"The host {format_value(node)} is a node: expected a name of letters, digits, '.', '_' or '-'"
            )
    return replace(settings, nodes=[str(node) for node in nodes], **chosen)


def _read(name: str, value: object, problems: Problems) -> Any:
    """Convert a setting to its type. An invalid value is reported in `problems` and returned unconverted."""
    default = TABLE[name].default
    # Before ansible-core 2.19, a template turns null into an empty string.
    if value in (None, "") and default != "":
        expected = " or ".join(CHOICES[name]) if name in CHOICES else _TYPES[type(default)][1]
        problems.add_message(f"cloudvip_{name} is empty: expected {expected}")
    if value in (None, ""):
        return default
    if name in CHOICES:
        # Keep an invalid choice hashable, because later checks use it as a dictionary key.
        wrong = value if isinstance(value, Hashable) else format_value(value)
        return read_choice(f"cloudvip_{name}", value, CHOICES[name], problems) or wrong
    parse, expected = _TYPES[type(default)]
    if parse(value) is None:
        problems.add(f"cloudvip_{name}", value, expected)
        return value
    return parse(value)


def plain_settings(settings: Settings) -> dict[str, Any]:
    """Return the settings that need no parser of their own, and are copied into the model unchanged."""
    return {name: getattr(settings, name) for name, row in TABLE.items() if not row.has_parser}
