# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Describe the settings that the roles read from the inventory and not from the model, so that a plan can name them.

Most of them stay out of the model because they have secrets. Their description has none.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import PurePosixPath
from typing import Any

from ...module_utils._secrets.masking import masked
from .._base.problems import Problems
from .._base.settings import TABLE, Settings
from .._base.types import Model
from .._base.values import parse_collection, strip_strings
from .devices import parse_devices
from .notify import DEFAULT


def masked_settings(settings: Settings, hooks: Sequence[Mapping[str, Any]]) -> Model:
    """Return the model's key `masked_settings`, with the valid settings that differ from their defaults."""
    router_ids = parse_collection(settings.virtual_router_ids) or {}
    values = {
        # The script's directory differs from one controller to the next.
        "command": PurePosixPath(str(settings.command or "")).name,
        "fencing_cloud": strip_strings(settings.fencing_cloud),
        "fencing_scope": settings.fencing_scope,
        "notify": [_hook(hook) for hook in hooks],
        "virtual_router_ids": [f"{number} for {group}" for group, number in router_ids.items()],
        "command_secrets": _by_node(settings, "command_secrets", _names),
        "interface": _by_node(settings, "interface", str),
        "fence_device": {node: _device(each) for node, each in parse_devices(settings, Problems()).items()},
    }
    found = {name: value for name, value in values.items() if value and value != TABLE[name].default}
    return {"masked_settings": found} if found else {}


def _by_node(settings: Settings, name: str, describe: Any) -> dict[str, Any]:
    return {node: describe(value) for node, value in strip_strings(settings.of_nodes(name)).items() if value}


def _names(secrets: object) -> list[str]:
    return sorted(map(str, secrets)) if isinstance(secrets, Mapping) else []


def _hook(hook: Mapping[str, Any]) -> str:
    target = str(masked(f"cloudvip_notify.{hook['kind']}", hook["target"]))
    return target if hook["on"] == DEFAULT else f"{target} on {' or '.join(hook['on'])}"


def _device(device: Mapping[str, Any]) -> str:
    return f"{device['agent']} with {' and '.join(sorted(device['options'])) or 'no options'}"
