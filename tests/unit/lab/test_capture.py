# SPDX-License-Identifier: GPL-3.0-or-later
"""Saving a lab waits until the lab is idle."""

import asyncio
import math
from types import SimpleNamespace
from unittest.mock import AsyncMock

from lab import capture


def test_an_idle_lab_is_saved_even_if_copying_its_disks_takes_minutes(monkeypatch, tmp_path):
    clock = SimpleNamespace(monotonic=lambda: 0)

    async def copy_slowly(_mirrors):
        clock.monotonic = lambda: 300

    monkeypatch.setattr(capture, "time", clock)
    monkeypatch.setattr(capture, "_update", copy_slowly)
    site = SimpleNamespace(export=AsyncMock(return_value="the cloud"))

    picture = asyncio.run(capture.capture(site, {}, tmp_path.joinpath, lambda: math.inf))

    assert picture.cloud == "the cloud"
