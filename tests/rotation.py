# SPDX-License-Identifier: GPL-3.0-or-later
"""The marker `rotate`: with `--rotation SEED`, only some variants of a thorough test run. See tests/lab/README.md."""

import math
import zlib
from collections import defaultdict

import pytest

# Pytest reorders the items by their fixtures, and the choice must not depend on the other files of a run.
COLLECTED = pytest.StashKey[list]()
EVERY = "every"


def number_or_every(text):
    return text if text == EVERY else int(text)


def pytest_addoption(parser):
    text = "run only this seed's variants; with `every`, some of each test function (default: all)"
    parser.addoption("--rotation", type=number_or_every, metavar="SEED", help=text)


def pytest_report_header(config):
    seed = config.getoption("--rotation")
    return [] if seed is None else [f"rotation: seed {seed}"]


def pytest_itemcollected(item):
    item.config.stash.setdefault(COLLECTED, []).append(item)


def pytest_collection_modifyitems(config, items):
    present = set(items)
    candidates = [i for i in config.stash.get(COLLECTED, []) if i in present and i.get_closest_marker("thorough")]
    seed = config.getoption("--rotation")
    # The marks are also read without a seed, so that a misspelled parameter fails in every run.
    dropped = set(candidates) - set(choose_every(candidates) if seed == EVERY else choose(candidates, seed or 0))
    if seed is not None and dropped:
        config.hook.pytest_deselected(items=[item for item in items if item in dropped])
        items[:] = [item for item in items if item not in dropped]


def choose_every(items):
    """Some cases of each test function: those that a mark `release` names, else those of seed 0, else the first."""
    chosen = set(choose(items, 0, every=True))
    functions = defaultdict(list)
    for item in items:
        functions[item.nodeid.partition("[")[0]].append(item)
    kept = []
    for cases in functions.values():
        marks = [mark.kwargs.items() for mark in cases[0].iter_markers("release")]
        named = [case for case in cases if any(mark <= case.callspec.params.items() for mark in marks)]
        kept += named or [case for case in cases if case in chosen] or cases[:1]
    return kept


def choose(items, seed, *, every=False):
    """The items that this seed runs. With `every`, turns and pools drop none."""
    turns = {}
    for item in items:
        # A build that is too slow for every run has a turn. Unlike a pool, turns also alternate between files.
        mark = next((mark.kwargs for mark in item.iter_markers("rotate") if "turn" in mark.kwargs), None)
        turn, of = (mark["turn"], mark["of"]) if mark and not every else (0, 1)
        if not 0 <= turn < of:
            raise pytest.UsageError(f"{item.nodeid}: turn={turn} would never run; the turns of {of} count from 0")
        if seed % of == turn:
            turns[item] = seed // of
    for (scope, _, keep), variants in _choices(items, pools=not every).items():
        # Each choice is made among the survivors of the earlier ones, so a test never loses all its cases.
        alive = {item: variant for item, variant in variants.items() if item in turns}
        groups = defaultdict(list)
        for item, (group, _) in alive.items():
            groups[group].append(item)
        for offset, members in enumerate(groups.values(), zlib.crc32(scope.encode())):
            values = list(dict.fromkeys(alive[item][1] for item in members))
            first = (turns[members[0]] + offset) * keep
            chosen = {values[(first + step) % len(values)] for step in range(keep)}
            for item in members:
                if alive[item][1] in chosen:
                    # Like the next digit of a counter: otherwise two marks would always pair the same values.
                    turns[item] //= math.ceil(len(values) / keep)
                else:
                    del turns[item]
    return list(turns)


def _choices(items, *, pools):
    """For each mark, outermost first: item -> (the group in which the item competes, its variant)."""
    choices, depths = defaultdict(dict), {}
    for item in items:
        parameters = item.callspec.params if hasattr(item, "callspec") else {}
        for node, mark in item.iter_markers_with_node("rotate"):
            if "turn" in mark.kwargs or ("pool" in mark.kwargs and not pools):
                continue
            names, pool = mark.args, mark.kwargs.get("pool")
            scope, depth = node.nodeid.partition("[")[0], len(node.listchain())
            if bool(names) == bool(pool) or (node is item and not set(names) <= set(parameters)):
                raise pytest.UsageError(f"{item.nodeid}: rotate needs a pool, or some of {sorted(parameters)}")
            if pool:
                variant = None, item.nodeid.partition("[")[0]
                scope, depth = item.nodeid.partition("::")[0], 0
            elif set(names) <= set(parameters):
                # A mark on a class or a module makes one choice for all its tests, so that they share a cluster.
                others = [value for name, value in parameters.items() if name not in names and node is item]
                variant = repr(others), repr([parameters[name] for name in names])
            else:
                continue
            key = scope, pool or names, mark.kwargs.get("keep", 1)
            choices[key][item], depths[key] = variant, depth
    return {key: choices[key] for key in sorted(choices, key=depths.get)}
