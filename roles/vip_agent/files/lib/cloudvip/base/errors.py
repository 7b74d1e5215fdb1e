# SPDX-License-Identifier: GPL-3.0-or-later
"""The errors of the cloud, by what can be done about them."""

import enum
from typing import Any, Optional

THROTTLED = (
    "the cloud throttles the calls of this account: wait, move nothing, and look for whoever else calls it a lot"
)
_INCOMPLETE = "look again; if the field is still missing, report it: see docs/diagnosis.md#report-a-bug"


class ErrorKind(enum.Enum):
    """RETRYABLE: unreachable, throttled or broken for now. AUTH: the token was not accepted. PERMISSION: not allowed,
    or no such object (the API does not tell which). CONFLICT: something else is changing the object. FATAL: the same
    call will never work."""

    RETRYABLE = "retryable"
    AUTH = "auth"
    PERMISSION = "permission"
    CONFLICT = "conflict"
    FATAL = "fatal"


class CloudError(Exception):
    """A call to the cloud that did not work. `retry_after` is in seconds, where the server gave one.

    remedy: for `cloudvip doctor`, if the error itself shows what to do.
    """

    def __init__(
        self,
        kind: ErrorKind,
        message: str,
        retry_after: Optional[float] = None,
        remedy: str = "",
    ) -> None:
        super().__init__(message)
        self.kind = kind
        self.retry_after = retry_after
        self.remedy = remedy


class MissingFieldError(CloudError):
    """A field of a response is null, absent or unusable, so its value is unknown."""

    def __init__(self, call: str, field: str) -> None:
        super().__init__(ErrorKind.RETRYABLE, f"the response to {call} has no {field}", remedy=_INCOMPLETE)


def required(data: Any, call: str, path: str, kind: type = str) -> Any:
    """Return a field of a JSON response by its dotted path. Raises MissingFieldError, also for an empty string."""
    for key in path.split("."):
        data = data.get(key) if isinstance(data, dict) else None
    if not isinstance(data, kind) or data == "":
        raise MissingFieldError(call, path)
    return data


def with_request_id(text: str, request_id: str) -> str:
    """Append the ID that the cloud's support asks for. playbooks/report.yml finds failed calls by this suffix."""
    return f"{text} (request-id {request_id})" if request_id else text


def classify(status: int, code: str) -> ErrorKind:
    """The kind of an HTTP error answer. `code` is the API's own word for it, which may be empty."""
    if status == 401:
        return ErrorKind.AUTH
    if status in (403, 404):
        return ErrorKind.PERMISSION
    if (status == 409 and code != "IncorrectState") or status == 412:
        return ErrorKind.CONFLICT
    if status in (408, 409, 425, 429) or (status >= 500 and status != 501):
        return ErrorKind.RETRYABLE
    return ErrorKind.FATAL
