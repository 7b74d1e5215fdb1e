# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Call the OCI SDK, retry transient failures, and convert the SDK's exceptions to ApiError."""

from __future__ import annotations

import uuid
from collections.abc import Callable
from typing import Any, TypeVar

from .._cloud_errors import ApiError
from .._fields import required
from .._retry import RetryPolicy
from .errors import classify
from .item import Item

T = TypeVar("T")


def none_if_not_found(read: Callable[[], T]) -> T | None:
    """Return `read()`, or None on a 404. OCI returns 404 both for a missing object and for a missing permission."""
    try:
        return read()
    except ApiError as error:
        if error.kind != "absent":
            raise
        return None


class Caller:
    """Base class that wraps one SDK client: it retries transient failures and converts exceptions to ApiError."""

    def __init__(self, oci: Any, client: Any, retry: RetryPolicy) -> None:
        self._oci = oci
        self._client = client
        self._retry = retry

    def _call(
        self,
        operation: str,
        method: str,
        *args: Any,
        should_retry: Callable[[ApiError], bool] = lambda error: error.kind == "retryable",
        **kwargs: Any,
    ) -> Any:
        function = getattr(self._client, method)

        def once() -> Any:
            try:
                return function(*args, **kwargs)
            except Exception as error:
                known = classify(self._oci, operation, error)
                if known is None:
                    raise
                raise known from error

        return self._retry.call(once, should_retry)

    def _item(self, operation: str, method: str, *args: Any, **kwargs: Any) -> Item:
        response = self._call(operation, method, *args, **kwargs)
        return Item(operation, required(response.data, operation, "body"), response.headers.get("etag"))

    def _create(self, operation: str, method: str, *args: Any, **kwargs: Any) -> Item:
        # If the response is lost, the retry token makes the retried call return the first object, not create another.
        return self._item(operation, method, *args, opc_retry_token=uuid.uuid4().hex, **kwargs)

    def _list(self, operation: str, method: str, *args: Any, **kwargs: Any) -> list[Item]:
        items: list[Item] = []
        page: dict[str, Any] = {}
        while True:
            response = self._call(operation, method, *args, **kwargs, **page)
            items += [Item(operation, model) for model in required(response.data, operation, "body")]
            if not response.has_next_page:
                return items
            page = {"page": response.next_page}

    def _completed(self, listed: Item, operation: str, method: str) -> Item:
        """Return a listed item that falls back to the given Get call when the listing omits a field."""
        return listed.completed_by(lambda key: none_if_not_found(lambda: self._item(operation, method, key)))

    def _delete(self, operation: str, method: str, key: str, exists: Callable[[str], Any], **kwargs: Any) -> None:
        try:
            self._call(operation, method, key, **kwargs)
        except ApiError as error:
            if error.kind != "absent":
                raise
            # A 404 can mean "already deleted" (a retry after a lost response) or "not authorized". Read the object to
            # find out which.
            if none_if_not_found(lambda: exists(key)) is not None:
                raise
