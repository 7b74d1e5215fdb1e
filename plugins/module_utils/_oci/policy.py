# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""IAM policies and the comparison of their statements; pure functions."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from .item import require_known


@dataclass(frozen=True)
class IamPolicy:
    """An IAM policy. `etag` is sent with a write, so that it fails if somebody else has changed the policy."""

    id: str
    compartment_id: str
    name: str
    description: str
    statements: tuple[str, ...]
    lifecycle_state: str
    etag: str | None = None

    @property
    def fields(self) -> dict[str, Any]:
        """Return the fields that can be changed."""
        return {"description": require_known(self.description), "statements": list(self.statements)}


def same_statements(left: Iterable[str], right: Iterable[str]) -> bool:
    """Return whether two lists of policy statements are equal, ignoring order and whitespace."""
    return _normal(left) == _normal(right)


def _normal(statements: Iterable[str]) -> list[str]:
    return sorted(" ".join(s.split()) for s in statements)
