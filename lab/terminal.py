# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables and progress lines that the lab and the benchmark print."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TypeVar

from rich import box
from rich.console import Console
from rich.table import Column, Table

T = TypeVar("T")
stderr = Console(stderr=True, emoji=False, highlight=False)


def step(title: str, work: Callable[[], T]) -> T:
    """Show a spinner during `work`, print its duration, and return its result."""
    began = time.monotonic()
    with stderr.status(title):
        result = work()
    stderr.print(f"  {title} [dim]{time.monotonic() - began:.1f} s[/dim]")
    return result


def table(*columns: Column | str, title: str | None = None) -> Table:
    """Return an empty table of measurements."""
    return Table(*columns, title=title, title_justify="left", box=box.SIMPLE_HEAD, pad_edge=False, padding=(0, 1, 0, 0))


def figures(*headings: str) -> list[Column]:
    """Return columns for numbers, which are aligned to the right and never wrapped."""
    return [Column(heading, justify="right", no_wrap=True) for heading in headings]
