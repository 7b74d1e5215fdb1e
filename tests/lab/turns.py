# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of special set-ups that each take about five minutes, mostly for their build. A seed runs one of them."""

import pytest

_TURNS = (
    "several clusters",
    "quorum device",
    "Patroni",
    "fence devices",
    "other uses of fencing",
    "other people's programs",
    "replaced node",
    "OpenStack's credential",
    "limits",
)


def turn(name):
    """Return the marker that runs a thorough test only when a seed has this turn."""
    return pytest.mark.rotate(turn=_TURNS.index(name), of=len(_TURNS))
