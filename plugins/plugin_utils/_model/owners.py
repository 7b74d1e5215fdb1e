# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Map the IDs by which a cloud reports the holder of a VIP to the names of the nodes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from .._base.types import Model


def owner_names(model: Model, vips: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    """Return the node names by the hoster's IDs of the nodes, or else by the IDs of their interfaces for `vips`."""
    if "node_ids" in model:
        return {node_id: name for name, node_id in model["node_ids"].items()}
    return {binding["vnic_id"]: name for vip in vips for name, binding in vip["bindings"].items()}
