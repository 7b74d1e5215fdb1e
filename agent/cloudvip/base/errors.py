# SPDX-License-Identifier: GPL-3.0-or-later
"""Errors of cloud API calls, classified by how the caller should react."""

import contextlib
import enum
from typing import Any, Callable, Iterator, Optional

THROTTLED = (
    "the cloud throttles the calls of this account: wait, move nothing, and find the clients that use up the limit"
)
_INCOMPLETE = "look again; if the field is still missing, report it: see docs/diagnosis.md#report-a-bug"

# Called just before a request is sent. A non-empty result cancels the request, and is the reason. `str` never does.
AbortReason = Callable[[], str]


class ErrorKind(enum.Enum):
    """The class of a failed cloud call, which determines the retry policy.

    RETRYABLE: the API is unreachable, throttling or temporarily broken.
    AUTH: the token was rejected.
    PERMISSION: access was denied, or the object does not exist; the API does not distinguish the two.
    CONFLICT: another client is changing the object.
    FATAL: the same call will never succeed.
    """

    RETRYABLE = "retryable"
    AUTH = "auth"
    PERMISSION = "permission"
    CONFLICT = "conflict"
    FATAL = "fatal"


class CloudError(Exception):
    """A failed call to the cloud.

    retry_after: the server's Retry-After in seconds, if it sent one.
    remedy: advice for `cloudvip doctor` to print, if the error itself shows what to do.
    """

    def __init__(self, kind: ErrorKind, message: str, retry_after: Optional[float] = None, remedy: str = "") -> None:
        super().__init__(message)
        self.kind = kind
        self.retry_after = retry_after
        self.remedy = remedy


class MissingFieldError(CloudError):
    """A field of a response is null, absent or unusable, so its value is unknown."""

    def __init__(self, call: str, field: str) -> None:
        super().__init__(ErrorKind.RETRYABLE, f"the response to {call} has no {field}", remedy=_INCOMPLETE)


def raise_if_aborted(abort_reason: AbortReason) -> None:
    reason = abort_reason()
    if reason:
        raise CloudError(ErrorKind.FATAL, reason)


@contextlib.contextmanager
def prefixed(subject: str) -> Iterator[None]:
    """Put the name of a call or a node before the message of a CloudError."""
    try:
        yield
    except CloudError as error:
        raise CloudError(error.kind, f"{subject}: {error}") from error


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
    """Map an HTTP error status to an ErrorKind. `code` is the API's own error code, and may be empty."""
    if status == 401:
        return ErrorKind.AUTH
    if status in (403, 404):
        return ErrorKind.PERMISSION
    if (status == 409 and code != "IncorrectState") or status == 412:
        return ErrorKind.CONFLICT
    if status in (408, 409, 425, 429) or (status >= 500 and status != 501):
        return ErrorKind.RETRYABLE
    return ErrorKind.FATAL
