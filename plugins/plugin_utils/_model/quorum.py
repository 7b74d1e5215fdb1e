# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Check the quorum device of a cluster."""

from __future__ import annotations

from .._base.problems import Problems
from .._base.settings import Settings
from .._engines import engine_named


def check_quorum_device(settings: Settings, problems: Problems) -> None:
    """Refuse a quorum device that the cluster cannot use, or does not need."""
    device = settings.quorum_device
    if not device:
        return
    if not isinstance(device, str):
        expected = "the name of one host of the inventory"
    elif not engine_named(settings.engine).has_quorum:
        expected = "none, as only Pacemaker has a quorum; or cloudvip_engine: pacemaker"
    elif device in settings.nodes:
        expected = "a host outside of the cluster, as it decides when nodes are lost"
    elif len(settings.nodes) % 2:
        expected = f"none, as {len(settings.nodes)} nodes cannot split into equal halves; remove the line"
    else:
        return
    problems.add("cloudvip_quorum_device", device, expected)
