# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Dynamic groups and their matching rules; pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from .item import require_known

DEFAULT_DOMAIN = "Default"

_CONDITION = r"""[\w.-]+(?:\s*!?=\s*(?:'[^']*'|"[^"]*"))?"""
_RULE = re.compile(rf"(?:(ANY|ALL)\s*\{{\s*)?({_CONDITION}(?:\s*,\s*{_CONDITION})*)\s*(\}})?", re.IGNORECASE)


@dataclass(frozen=True)
class DynamicGroup:
    """A dynamic group of an identity domain.

    :param etag: sent with a write, so that the write fails if somebody else has changed the group
    :param key: the group's SCIM ID; only set in a domain other than the default one
    """

    id: str
    name: str
    description: str
    matching_rule: str
    lifecycle_state: str
    etag: str | None = None
    domain: str = DEFAULT_DOMAIN
    key: str | None = None

    @property
    def fields(self) -> dict[str, Any]:
        """Return the fields that can be changed."""
        return {"description": require_known(self.description), "matching_rule": require_known(self.matching_rule)}


def is_default(domain: str | None) -> bool:
    """Return whether `domain` means the default identity domain. None does."""
    return domain is None or domain.lower() == DEFAULT_DOMAIN.lower()


def instances_rule(instance_ids: Iterable[str]) -> str:
    """Return the matching rule for exactly these instances. The text does not depend on their order."""
    members = ", ".join(f"instance.id = '{i}'" for i in sorted(set(instance_ids)))
    return f"ANY {{{members}}}"


def compartment_rule(compartment_id: str) -> str:
    """Return the matching rule for all instances in a compartment, excluding its subcompartments."""
    return f"ALL {{instance.compartment.id = '{compartment_id}'}}"


def tag_rule(tag: Mapping[str, str]) -> str:
    """Return the matching rule for instances with a defined tag. `tag` has the keys namespace, key and value."""
    return f"ALL {{tag.{tag['namespace']}.{tag['key']}.value = '{tag['value']}'}}"


def same_rule(left: str, right: str) -> bool:
    """Return whether two matching rules are equal, ignoring spaces, quotes and the order of their conditions."""
    return _normal(left) == _normal(right)


def instances_of(rule: str) -> list[str]:
    """Return the instance OCIDs that appear in a matching rule."""
    return re.findall(r"ocid1\.instance\.[\w.-]+", rule)


def covers(rule: str, instance_id: str, compartment_id: str) -> bool | None:
    """Return whether a rule matches an instance, or None if that depends on data not given here, such as a tag."""
    kind, *conditions = _normal(rule)
    known = {
        "instance.id": instance_id,
        "resource.id": instance_id,
        "instance.compartment.id": compartment_id,
        "resource.compartment.id": compartment_id,
        "resource.type": "instance",
    }
    if not conditions:
        return None
    results = set()
    for condition in conditions:
        variable, relation, value = re.split(r"(!?=)|$", condition, maxsplit=1)
        results.add((known[variable] == value) is (relation == "=") if variable in known and relation else None)
    decisive = kind != "ALL"
    if decisive in results:
        return decisive
    return None if None in results else not decisive


def _normal(rule: str) -> tuple[str, ...]:
    match = _RULE.fullmatch(rule.strip())
    if match is None or bool(match[1]) != bool(match[3]):
        return (" ".join(rule.split()),)
    conditions = {_normal_condition(c) for c in re.findall(_CONDITION, match[2])}
    # With a single condition, ANY, ALL and the bare condition are equivalent.
    kind = match[1].upper() if match[1] and len(conditions) > 1 else ""
    return (kind, *sorted(conditions))


def _normal_condition(condition: str) -> str:
    variable, relation, value = re.split(r"\s*(!?=)\s*|$", condition, maxsplit=1)
    return f"{variable.lower()}{relation or ''}{value[1:-1]}"
