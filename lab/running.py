# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a command that needs a lab of its own from deleting the one that is up."""

from __future__ import annotations

from lab import host
from lab.control import Control, LabError


def refuse_to_replace(way_out: str = "") -> None:
    """Raise LabError if a lab is up that has nodes, or objects that Terraform has made."""
    if host.daemon_pid() is None:
        return
    try:
        raw = Control().raw_status()
    except LabError as error:
        raise LabError(f"a lab runs, but does not answer ({error}): `lab down` deletes it") from error
    if raw["nodes"] or raw.get("reshaped"):
        nodes = ", ".join(node["name"] for node in raw["nodes"]) or "no nodes"
        found = f"topology {raw['topology']}, cloud {raw.get('cloud')}, image {raw['image']}, {nodes}"
        raise LabError(f"another lab is up ({found}), and would be lost: `lab down` deletes it{way_out}")
