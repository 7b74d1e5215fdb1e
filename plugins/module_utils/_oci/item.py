# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Read the fields of an object in a response, any of which may be null."""

from __future__ import annotations

from collections.abc import Callable
from functools import cached_property
from typing import Any, NoReturn, TypeVar

from .._fields import MissingFieldError

T = TypeVar("T")

# The SDK puts this in place of an enum value that is newer than the SDK.
_NEW_VALUE = "UNKNOWN_ENUM_VALUE"


class Unknown:
    """Stands in for a missing field, and raises MissingFieldError as soon as a decision depends on the field.

    A record can therefore describe somebody else's incomplete object without ending the run.
    """

    def __init__(self, error: MissingFieldError) -> None:
        self.error = error

    def __repr__(self) -> str:
        return "(unknown)"

    def _refuse(self, *_: object) -> NoReturn:
        raise self.error

    __bool__ = __contains__ = __eq__ = __getattr__ = __getitem__ = __hash__ = __iter__ = __len__ = __str__ = _refuse


def is_known(value: object) -> bool:
    """Tell whether a field of a record has a value."""
    return not isinstance(value, Unknown)


def certain(value: T) -> T:
    """Return a field of a record that has to have a value. Raises MissingFieldError."""
    if isinstance(value, Unknown):
        raise value.error
    return value


class Item:
    """An object in the response to a call. Fields have the names of the SDK's attributes.

    :param model: the SDK's model of the object
    :param reread: for an item of a listing, returns the object from its own Get call, or None. Listings omit fields
        that the Get call has, so `need` and `lazy` make that call, at most once, before they give up
    """

    def __init__(
        self, operation: str, model: Any, etag: str | None = None, reread: Callable[[], Item | None] | None = None
    ) -> None:
        self.operation, self.etag = operation, etag
        self._model = model
        self._reread = reread

    def completed_by(self, read: Callable[[str], Item | None]) -> Item:
        """Return the item with a `reread`. `read` takes the object's OCID."""
        key = self.need("id")
        return Item(self.operation, self._model, self.etag, lambda: read(key))

    @cached_property
    def whole(self) -> Item | None:
        """The object from its Get call, if the item has a `reread`."""
        return self._reread() if self._reread else None

    def get(self, name: str) -> Any:
        """Return a field for which null is an ordinary value. The kind of object or the SDK may not have the field."""
        return getattr(self._model, name, None)

    def lazy(self, name: str) -> Any:
        """Return a field, or an Unknown."""
        value = self.get(name)
        if value not in (None, _NEW_VALUE):
            return value
        return self.whole.lazy(name) if self.whole else Unknown(self.missing(name))

    def need(self, name: str) -> Any:
        """Return a field. Raises MissingFieldError."""
        return certain(self.lazy(name))

    def part(self, name: str) -> Item | None:
        """Return an optional nested object."""
        value = self.get(name)
        return None if value is None else Item(self.operation, value)

    def parts(self, name: str) -> list[Item]:
        """Return a list of nested objects. Raises MissingFieldError."""
        return [Item(self.operation, value) for value in self.need(name)]

    def missing(self, name: str) -> MissingFieldError:
        """Return the error for a field that is null, or has a value that the SDK does not know."""
        field = self._model.attribute_map[name]
        if self.get(name) == _NEW_VALUE:
            field += " that the installed Python package oci knows (upgrade it)"
        return MissingFieldError(self.operation, field, self.get("id"))
