# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read the fields of objects in OCI responses safely, since any field may be null."""

from __future__ import annotations

from collections.abc import Callable
from functools import cached_property
from typing import Any, NoReturn, TypeVar

from .._fields import ResponseFieldError

T = TypeVar("T")

# The SDK substitutes this for an enum value that it does not know.
_NEW_VALUE = "UNKNOWN_ENUM_VALUE"


class Unknown:
    """Placeholder for a field that a response omitted. Any use of its value raises ResponseFieldError.

    So an incomplete object, such as somebody else's, only stops the run if a decision depends on the missing field.
    """

    def __init__(self, error: ResponseFieldError) -> None:
        self.error = error

    def __repr__(self) -> str:
        return "(unknown)"

    def _refuse(self, *_: object) -> NoReturn:
        raise self.error

    __bool__ = __contains__ = __eq__ = __getattr__ = __getitem__ = __hash__ = __iter__ = __len__ = __str__ = _refuse


def is_known(value: object) -> bool:
    """Return whether a record's field has a real value, as opposed to the placeholder `Unknown`."""
    return not isinstance(value, Unknown)


def require_known(value: T) -> T:
    """Return `value`, or raise ResponseFieldError if it is the placeholder `Unknown`."""
    if isinstance(value, Unknown):
        raise value.error
    return value


class Item:
    """One object in an API response. Fields are accessed by the SDK's attribute names.

    :param model: the SDK's model of the object
    :param reread: for an item of a listing, fetches the object with its Get call, or returns None. Listings omit some
        fields, so `require` and `get_or_unknown` call it, at most once, before they treat a field as missing
    """

    def __init__(
        self, operation: str, model: Any, etag: str | None = None, reread: Callable[[], Item | None] | None = None
    ) -> None:
        self.operation = operation
        self.etag = etag
        self._model = model
        self._reread = reread

    def completed_by(self, read: Callable[[str], Item | None]) -> Item:
        """Return a copy of the item that calls `read` with the object's OCID when a field is missing."""
        key = self.require("id")
        return Item(self.operation, self._model, self.etag, lambda: read(key))

    @cached_property
    def full_item(self) -> Item | None:
        """The full object from its Get call, fetched once; None if there is no `reread` or the object is not found."""
        return self._reread() if self._reread else None

    def get(self, name: str) -> Any:
        """Return an optional field, or None if it is null or the SDK's model has no such attribute."""
        return getattr(self._model, name, None)

    def get_or_unknown(self, name: str) -> Any:
        """Return a field, falling back to the Get call. If it is still missing, return an `Unknown` placeholder."""
        value = self.get(name)
        if value not in (None, _NEW_VALUE):
            return value
        return self.full_item.get_or_unknown(name) if self.full_item else Unknown(self.missing(name))

    def require(self, name: str) -> Any:
        """Return a required field. Raises ResponseFieldError if it is missing."""
        return require_known(self.get_or_unknown(name))

    def part(self, name: str) -> Item | None:
        """Return a nested object, or None if the field is null."""
        value = self.get(name)
        return None if value is None else Item(self.operation, value)

    def parts(self, name: str) -> list[Item]:
        """Return a required list of nested objects. Raises ResponseFieldError if it is missing."""
        return [Item(self.operation, value) for value in self.require(name)]

    def missing(self, name: str) -> ResponseFieldError:
        """Return the error for a field that is null, or has a value that the SDK does not know."""
        field = self._model.attribute_map[name]
        if self.get(name) == _NEW_VALUE:
            field += " that the installed Python package oci knows (upgrade it)"
        return ResponseFieldError(self.operation, field, self.get("id"))
