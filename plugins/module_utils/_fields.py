# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Refuse to act on a cloud's response that lacks a field on which a decision depends."""

from __future__ import annotations

from typing import TypeVar

from ._cloud_errors import ModuleError

T = TypeVar("T")


class ResponseFieldError(ModuleError):
    """A field of a response is null or absent, so its value is unknown.

    :param operation: the API's name for the call
    :param field: the API's name for the field
    :param subject: the object that lacks the field, such as its ID, if that is known
    """

    def __init__(self, operation: str, field: str, subject: str | None = None) -> None:
        about = f" for {subject}" if subject else ""
        super().__init__(
            f"The response to {operation} has no {field}{about}, and cloudvip cannot continue safely without that "
            "field. Run again; if the field is still missing, report this message as a bug."
        )
        self.operation = operation
        self.field = field


def required(value: T | None, operation: str, field: str, subject: str | None = None) -> T:
    """Return the value of a response's field. Raises ResponseFieldError for None, but not for an empty value."""
    if value is None:
        raise ResponseFieldError(operation, field, subject)
    return value
