# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the defaults and the argument specs of the role `node` from the table of a cluster's settings."""

from __future__ import annotations

import importlib
import json
import re
import sys
import textwrap
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
sys.path.append(str(ROOT / "collections"))
TABLE = importlib.import_module("ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings").TABLE

_GENERATED = re.compile(r"^( *)(# begin of what `make reference` writes.*\n)(?s:.*?)(?= *# end of what)", re.MULTILINE)
_TYPES = {str: "str", int: "int", bool: "bool"}


def _default(name: str, row: Any) -> str:
    value = json.dumps(row.default).replace('"', "'")
    return f'node_{name}: "{{{{ cloudvip_{name} | default({value}) }}}}"\n'


def _spec(name: str, row: Any) -> str:
    # List the choices in the description only: `choices` would reject upper-case values, which the model accepts.
    choices = f" One of {', '.join(f'V({choice})' for choice in row.choices)}." if row.choices else ""
    lines = textwrap.wrap(row.description + choices, 130, break_on_hyphens=False, break_long_words=False)
    description = "".join(f"    {line}\n" for line in lines)
    kind = _TYPES.get(type(row.default), "raw")
    return f"node_{name}:\n  description: >-\n{description}  type: {kind}\n  default: {json.dumps(row.default)}\n"


def _with(path: Path, rows: str) -> str:
    text = path.read_text(encoding="utf-8")
    return _GENERATED.sub(lambda found: found[1] + found[2] + textwrap.indent(rows, found[1]), text)


def files() -> dict[Path, str]:
    """Return the generated content of the role's defaults and argument specs, by path."""
    writers = {"defaults/main.yml": _default, "meta/argument_specs.yml": _spec}
    paths = {ROOT / "roles" / "node" / name: write for name, write in writers.items()}
    return {path: _with(path, "".join(write(*row) for row in TABLE.items())) for path, write in paths.items()}
