# SPDX-License-Identifier: GPL-3.0-or-later
"""Save the nodes' journals and the cluster's state for debugging, after a fault-injection run has failed."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from lab.control import Status
from lab.engines import Engine
from lab.shell import Exec, attempt


def save_evidence(
    directory: Path, records: Mapping[str, Any], status: Status, engine: Engine, since: float, exec_on: Exec
) -> None:
    """Write each of `records` as a JSON file, and save each node's state and its journal from the Unix time `since`."""
    directory.mkdir(parents=True, exist_ok=True)
    for name, content in {**records, "after.json": asdict(status)}.items():
        (directory / name).write_text(json.dumps(content, indent=2, default=str) + "\n", encoding="utf-8")
    commands: dict[str, Sequence[str]] = {
        "journal": ["journalctl", "--no-pager", "--output=short-precise", f"--since=@{int(since)}"],
        **engine.evidence,
        "addresses": ["ip", "address"],
        "routes": ["ip", "route", "show", "table", "all"],
    }
    for node in status.nodes:
        for name, argv in commands.items():
            text = attempt(exec_on, node.name, argv) or "could not be read\n"
            (directory / f"{node.name}.{name}").write_text(text, encoding="utf-8")
