# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan changes to IAM objects that are identified by name: dynamic groups and policies."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Literal, Protocol, TypeVar

from .._cloud.steps import Plan, Step
from .errors import OciError
from .item import Item, is_known

DEFAULT_DESCRIPTION = "Managed by Ansible"

Fields = Mapping[str, Any]


class IamObject(Protocol):
    """An IAM object that is identified by name: a dynamic group or a policy."""

    @property
    def id(self) -> str:
        """Return the object's OCID."""

    @property
    def name(self) -> str:
        """Return the object's name."""

    @property
    def fields(self) -> Fields:
        """Return the fields that can be changed."""


T = TypeVar("T", bound=IamObject)


class Store(Protocol[T]):
    """Reads and writes one kind of IAM object in a compartment. Methods raise ApiError, or ModuleError on timeout."""

    def all(self) -> list[T]:
        """Return all objects of this kind in the compartment."""

    def names(self) -> dict[str, str]:
        """Return the names of all objects, by OCID. Unlike `all`, this never needs one API call per object."""

    def find(self, name: str) -> T | None:
        """Return the object with this name, or None."""

    def latest(self, found: T) -> T:
        """Read an object again, to get the ETag that an update or a deletion needs."""

    def create(self, name: str, fields: Fields) -> T:
        """Create an object and wait until it is active."""

    def update(self, current: T, changes: Fields) -> T:
        """Update the given fields. Fails if somebody else has changed the object since it was read."""

    def delete(self, current: T) -> None:
        """Delete an object. Fails if somebody else has changed it since it was read."""


def description_of(item: Item, name: str) -> str:
    """Return the description of a dynamic group or a policy, or "" if it has none.

    The description records ownership. So if the name starts with `cloudvip-`, a missing description is returned as
    `Unknown`, not as empty.
    """
    description: str = item.get_or_unknown("description")
    return description if is_known(description) or name.startswith("cloudvip-") else ""


def read(store: Store[T], name: str | None) -> list[T]:
    """Return a list of the object called `name`, or of all objects if `name` is None. Raises the store's errors."""
    if name is None:
        return store.all()
    found = store.find(name)
    return [] if found is None else [found]


@dataclass(frozen=True)
class IamObjectRequest:
    """The desired state of a dynamic group or a policy.

    :param kind: the object's type in messages, such as "policy"
    :param fields: the desired field values. If the description is None, an existing object keeps its description
    :param same: a comparison function for each field in which different values can be equivalent
    :param ignores_case: whether OCI treats names of this kind as case-insensitive
    """

    kind: str
    name: str
    state: Literal["present", "absent"]
    fields: Fields
    same: Mapping[str, Callable[[Any, Any], bool]] = field(default_factory=dict)
    ignores_case: bool = False


def _matches(request: IamObjectRequest, name: str, current: Any) -> bool:
    wanted = request.fields[name]
    if name == "description" and wanted is None:
        return True
    same = request.same.get(name)
    return same(wanted, current) if same else bool(wanted == current)


def _text(fields: Fields) -> str:
    lists = {name: "\n    ".join(["", *value]) if isinstance(value, list) else value for name, value in fields.items()}
    return "; ".join(f"{name.replace('_', ' ')}: {text}" for name, text in lists.items())


def plan(store: Store[T], request: IamObjectRequest, current: T | None) -> Plan:
    """Plan to create, update or delete the object. If it is wanted, the plan's result has its ID, name and fields."""
    subject = f"the {request.kind} {request.name}"
    before = {} if current is None else current.fields
    if request.state == "absent":
        steps = (
            []
            if current is None
            else [Step(subject, before, None, lambda: store.delete(_reread_unchanged(store, current)))]
        )
        return Plan(leftovers=steps, diff={"before": before, "after": {}})
    todo = Plan()
    if current is None:
        changes = {**request.fields, "description": request.fields["description"] or DEFAULT_DESCRIPTION}
        names = store.names().values() if request.ignores_case else ()
        for duplicate in (name for name in names if name.lower() == request.name.lower()):
            problem = (
                f"expected a name that does not differ from {duplicate!r}, which exists, by upper and lower case alone"
            )
            todo.problems.append(f"name = {request.name!r}: {problem}")
    else:
        changes = {name: value for name, value in request.fields.items() if not _matches(request, name, before[name])}
    after = {**before, **changes}
    if changes:
        todo.steps.append(Step(subject, before or None, after, partial(_write, store, request.name, current, changes)))
    todo.result = {"id": None if current is None else current.id, "name": request.name, **after}
    todo.diff = {"before": before, "after": after}
    return todo


def _reread_unchanged(store: Store[T], listed: T) -> T:
    """Read an object again for its ETag, which listings omit. Raises ApiError if it has changed since the listing."""
    latest = store.latest(listed)
    if latest.fields != listed.fields:
        raise OciError(f"The change of {listed.name}", "changed", 0, "Changed", "it has changed since it was read")
    return latest


def _write(store: Store[T], name: str, current: T | None, changes: Fields) -> None:
    try:
        if current is None:
            store.create(name, changes)
        else:
            store.update(_reread_unchanged(store, current), changes)
    except OciError as error:
        if error.kind == "absent" or error.status == 403:
            fields = {**(current.fields if current else {}), **changes}
            error.remedy = f"Or ask an administrator to set {name!r} as follows, and run again: {_text(fields)}"
        raise
