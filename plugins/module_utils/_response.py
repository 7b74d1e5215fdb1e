# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""A cloud's parsed response, in which a missing field raises an error that names the call and the field."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ._fields import ResponseFieldError


class ApiResponse(dict[str, Any]):
    """A response, or an object within one. Index it for a required field, and use `get` for an optional one.

    :param path: the keys that lead from the top of the response to this object
    :param subject: the ID of this object, or of the object that contains it
    """

    def __init__(self, operation: str, path: tuple[str, ...], subject: str | None) -> None:
        super().__init__()
        self.operation = operation
        self.path = path
        self.subject = subject

    @classmethod
    def of(cls, operation: str, body: Mapping[str, Any], id_keys: Sequence[str]) -> ApiResponse:
        """Wrap a response and every object in it.

        :param id_keys: the fields that identify an object in a message, in order of preference
        """

        def wrap(value: Any, path: tuple[str, ...], subject: str | None) -> Any:
            if isinstance(value, list):
                return [wrap(each, path, subject) for each in value]
            if not isinstance(value, Mapping):
                return value
            found = cls(operation, path, subject or next(filter(None, map(value.get, id_keys)), None))
            found.update({key: wrap(each, (*path, key), found.subject) for key, each in value.items()})
            return found

        response: ApiResponse = wrap(body, (), None)
        return response

    def __getitem__(self, key: str) -> Any:
        """Return a field. Raises ResponseFieldError if it is absent or null."""
        if (value := self.get(key)) is None:
            raise self.missing(key)
        return value

    def nullable(self, key: str) -> Any:
        """Return a field for which null is a value. Raises ResponseFieldError if it is absent."""
        if key not in self:
            raise self.missing(key)
        return self.get(key)

    def require(self, *keys: str) -> None:
        """Raise ResponseFieldError unless all of these fields have a value."""
        for key in keys:
            if self.get(key) is None:
                raise self.missing(key)

    def missing(self, *keys: str) -> ResponseFieldError:
        """Return the error for a missing field, or for several of which one is required."""
        return ResponseFieldError(self.operation, ".".join((*self.path, " or ".join(keys))), self.subject)
