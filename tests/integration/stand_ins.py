# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that only tell who they are, so that a playbook gets as far as the model without a machine."""

from __future__ import annotations

import json
import shlex
from pathlib import Path
from typing import Any

from tests.unit.plugins.properties.inventories import bare_fact

END = "This node is only a stand-in."
VIPS = [{"name": "shop", "address": "10.0.0.50/24"}]


def stand_ins(folder: Path, nodes: str = "ab", **fact: Any) -> dict[str, Any]:
    """Return the variables with which each node answers the first module with its fact, and fails later ones."""
    for number, node in enumerate(nodes, 1):
        identity = json.dumps({"ansible_facts": {"cloudvip_vnic": {**bare_fact(number), **fact}}})
        failure, asked = json.dumps({"failed": True, "msg": END}), folder / f"{node}.asked"
        asked.unlink(missing_ok=True)
        # This script replaces Python.
        (folder / node).write_text(
            f"#!/bin/sh\ncat >/dev/null\ntest -e {asked} && printf %s {shlex.quote(failure)} && exit\n"
            f"touch {asked}\nprintf %s {shlex.quote(identity)}\n"
        )
        (folder / node).chmod(0o755)
    python = f"{folder}/{{{{ inventory_hostname }}}}"
    return {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": python}
