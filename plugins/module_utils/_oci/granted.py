# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find the permissions that the policies of a compartment and its ancestors do not grant a dynamic group."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from .dynamic_group import DEFAULT_DOMAIN, is_default
from .identity import IdentityApi
from .permissions import missing_permissions


def _names_of(group: str | None) -> Collection[str]:
    """Return the names by which statements may refer to a dynamic group, besides its OCID."""
    if group is None:
        return ()
    domain, _slash, name = group.rpartition("/")
    return (name, f"{DEFAULT_DOMAIN}/{name}") if is_default(domain or None) else (group,)


def missing(
    identity: IdentityApi, compartment_id: str, group_id: str, group: str | None, needed: Sequence[str]
) -> list[str]:
    """Return the `needed` permissions that no policy in the compartment or its ancestors grants the dynamic group.

    Raises ApiError.
    """
    ancestors = identity.ancestors(compartment_id)
    statements = [s for c in ancestors for p in identity.policies(c.id).all() for s in p.statements]
    names: dict[str, Collection[str]] = {c.id: (c.name,) for c in ancestors}
    return missing_permissions(statements, group_id, {**names, group_id: _names_of(group)}, compartment_id, needed)
