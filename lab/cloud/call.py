# SPDX-License-Identifier: GPL-3.0-or-later
"""The input and output of the OCI API's handlers (`Call` and `Reply`), and helpers for parsing and paging."""

from __future__ import annotations

import base64
import binascii
import json
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from lab.cloud.auth import Principal
from lab.cloud.errors import ApiError, body, invalid, missing, not_found
from lab.cloud.names import COMPARTMENT_ID, COMPARTMENTS, TENANCY_ID, USER_ID
from lab.cloud.state import Cloud
from lab.topology import REGION

MAX_PAGE = 1000


@dataclass(frozen=True)
class Reply:
    """A handler's response. `body` is serialized as JSON; None means no content."""

    body: Any
    status: int = 200
    headers: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Call:
    """An API request whose signature has been verified.

    `endpoint` is the request's base URL. The values of a repeated query parameter are joined by commas.
    `all_fields` is true while that effect of lab.cloud.faults is on.
    """

    cloud: Cloud
    principal: Principal
    operation: str
    path: Mapping[str, str]
    query: Mapping[str, str]
    headers: Mapping[str, str]
    raw_body: bytes
    endpoint: str
    all_fields: bool

    def require(self, compartment_id: str, *permissions: str) -> None:
        """Raise ApiError 404 unless the caller has all of the permissions in the compartment."""
        if self.principal.is_admin:
            return
        if compartment_id not in (TENANCY_ID, *COMPARTMENTS):
            raise not_found()
        variables = {
            "request.operation": self.operation,
            "request.region": REGION,
            "request.principal.id": self.principal.id,
            "request.principal.type": "user" if self.principal.id == USER_ID else "instance",
            "request.principal.compartment.id": COMPARTMENT_ID,
            "target.compartment.id": compartment_id,
        }
        if compartment_id in COMPARTMENTS:
            variables["target.compartment.name"] = COMPARTMENTS[compartment_id]
        if not all(self.cloud.iam.permitted(self.principal.id, p, compartment_id, variables) for p in permissions):
            raise not_found()

    def needed(self, name: str) -> str:
        """Return a required query parameter. Raises ApiError 400 if it is missing."""
        value = self.query.get(name)
        if not value:
            raise missing(f"The query parameter {name} is missing.")
        return value

    @property
    def if_match(self) -> str | None:
        return self.headers.get("if-match")

    def body(self, *keys: str) -> dict[str, Any]:
        """Return the JSON body without its null values. Raises ApiError 400, also for a key that is not in `keys`.

        The real service may support more keys, but ignoring one would only pretend to emulate it. Defined tags need an
        extra permission, without which this raises ApiError 404.
        """
        try:
            data = json.loads(self.raw_body)
        except ValueError as error:
            raise _unparsable() from error
        if not isinstance(data, dict):
            raise _unparsable()
        if data.get("definedTags"):
            self.require(TENANCY_ID, "TAG_NAMESPACE_USE")
        return self.known(data, *keys)

    def known(self, data: Mapping[str, Any], *keys: str) -> dict[str, Any]:
        """Return a JSON object without its null values. Raises ApiError 400 for a key that is not in `keys`."""
        given = {k: v for k, v in data.items() if v is not None}
        for key in given:
            if key not in keys:
                raise invalid(f"The attribute {key} is not supported for {self.operation}.")
        return given


def _unparsable() -> ApiError:
    message = "Incorrectly formatted request. Please refer to our documentation for help."
    return ApiError(400, "CannotParseRequest", message)


def typed(data: Mapping[str, Any], key: str, kind: type) -> Any:
    """Return data[key], or None if it is absent. Raises ApiError 400 if it has the wrong type."""
    value = data.get(key)
    if value is not None and not isinstance(value, kind):
        raise invalid(f"The attribute {key} must be a {kind.__name__}.")
    return value


def fields(data: Mapping[str, Any], names: Mapping[str, tuple[str, type]]) -> dict[str, Any]:
    """Convert a request's JSON attributes to the fields of a stored object, as `names` maps them.

    Raises ApiError 400.
    """
    return {attribute: typed(data, key, kind) for key, (attribute, kind) in names.items() if key in data}


def single(record: Any, body: dict[str, Any]) -> Reply:
    """Return the reply for a single record, with its ETag."""
    return Reply(body, headers={"etag": record.etag})


def filtered(call: Call, records: Iterable[Any], *filters: tuple[str, Callable[[Any], Any]]) -> list[Any]:
    """Return the records that match the query. Each filter is a query parameter and a getter of the value."""
    wanted = [(call.query[name], read) for name, read in filters if name in call.query]
    return [r for r in records if all(str(read(r)) == value for value, read in wanted)]


def listed_compartment(call: Call, *permissions: str) -> str:
    """Return a list request's compartmentId. Raises ApiError 404 unless the caller has the permissions in it."""
    compartment_id = call.needed("compartmentId")
    call.require(compartment_id, *permissions)
    return compartment_id


def page(call: Call, items: Sequence[Any], *, ends_empty: bool = False) -> Reply:
    """Return the page of `items` that the query's `limit` and `page` select, with opc-next-page if there are more.

    ends_empty: finish with an empty page, as OCI's lists of private IPs and of IAM objects do.
    """
    try:
        limit = int(call.query.get("limit", MAX_PAGE))
        token = call.query.get("page")
        start = int(base64.urlsafe_b64decode(token)) if token else 0
    except (ValueError, binascii.Error) as error:
        raise invalid("The query parameter limit or page is not valid.") from error
    if not 1 <= limit <= MAX_PAGE:
        raise invalid(f"The query parameter limit must be from 1 to {MAX_PAGE}.")
    end = start + limit
    has_next = (start if ends_empty else end) < len(items)
    more = {"opc-next-page": base64.urlsafe_b64encode(str(end).encode()).decode()} if has_next else {}
    return Reply([*items[start:end]], headers=more)


class Operation(NamedTuple):
    """An API operation: its name in policies, its HTTP method and path, its handler, and its format for errors."""

    name: str
    method: str
    path: str
    handler: Callable[[Call], Awaitable[Reply]]
    error_body: Callable[[ApiError], Any] = body
