# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Select and redact the inventory variables that a bug report shows."""

from __future__ import annotations

import functools
import json
from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils._secrets.masking import without_secrets
from ...module_utils._secrets.redaction import HIDDEN
from .._base.paths import ROLES
from .._base.values import parse_collection
from .._inventory.role_inputs import declared_inputs
from .._model.settings import VARIABLES

_ANSIBLE_VARIABLES = ("ansible_become", "ansible_become_method", "ansible_connection", "ansible_python_interpreter")
# The cloudvip_* variables that the playbooks set themselves. They are not user input, so the report omits them.
_DERIVED = ("cluster", "nodes", "present_nodes", "wanted_nodes", "model", "newest_model", "vnic")


@functools.cache
def _known() -> frozenset[str]:
    inputs = declared_inputs(path.name for path in ROLES.iterdir())
    plain_inputs = [name for name in inputs if not name.endswith("_model")]
    return frozenset([*_ANSIBLE_VARIABLES, *plain_inputs, *(f"cloudvip_{name}" for name in VARIABLES)])


def relevant(names: Iterable[str]) -> list[str]:
    """Return the names of the variables that concern the collection, misspelt ones included."""
    derived = {f"cloudvip_{name}" for name in _DERIVED}
    return sorted(name for name in names if (name in _known() or name.startswith("cloudvip_")) and name not in derived)


def redacted(name: str, variables: Mapping[str, Any]) -> Any:
    """Return a variable as plain data without secrets. Raises whatever the evaluation of its template raises."""
    if name not in _known():
        return HIDDEN
    return json.loads(json.dumps(without_secrets(name, parse_collection(variables[name])), default=str))
