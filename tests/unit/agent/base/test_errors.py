# SPDX-License-Identifier: GPL-3.0-or-later
"""The classification of cloud errors, and the back-off before the next attempt."""

from __future__ import annotations

import pytest
from cloudvip.base.errors import CloudError, ErrorKind, classify
from cloudvip.base.retry import backoff


@pytest.mark.parametrize(
    ("status", "code", "kind"),
    [
        (400, "InvalidParameter", ErrorKind.FATAL),
        (401, "NotAuthenticated", ErrorKind.AUTH),
        (403, "NotAllowed", ErrorKind.PERMISSION),
        (404, "NotAuthorizedOrNotFound", ErrorKind.PERMISSION),
        (405, "MethodNotAllowed", ErrorKind.FATAL),
        (409, "IncorrectState", ErrorKind.RETRYABLE),
        (409, "Conflict", ErrorKind.CONFLICT),
        (412, "NoEtagMatch", ErrorKind.CONFLICT),
        (429, "TooManyRequests", ErrorKind.RETRYABLE),
        (500, "InternalServerError", ErrorKind.RETRYABLE),
        (501, "MethodNotImplemented", ErrorKind.FATAL),
        (503, "", ErrorKind.RETRYABLE),
    ],
)
def test_http_status_and_error_code_determine_the_error_kind(status: int, code: str, kind: ErrorKind) -> None:
    assert classify(status, code) is kind


def highest(low: float, high: float) -> float:
    assert low <= high
    return high


@pytest.mark.parametrize(
    ("kind", "expected"),
    [
        (ErrorKind.RETRYABLE, [0.4, 0.8, 1.6, 3.2, 5.0, 5.0]),
        (ErrorKind.PERMISSION, [0.4, 0.8, 1.6, None, None, None]),
        (ErrorKind.CONFLICT, [0.4, 0.8, 1.6, 3.2, 5.0, None]),
        (ErrorKind.AUTH, [None] * 6),
        (ErrorKind.FATAL, [None] * 6),
    ],
)
def test_the_backoff_and_the_number_of_attempts_depend_on_the_error_kind(
    kind: ErrorKind, expected: list[float | None]
) -> None:
    error = CloudError(kind, "x")

    assert [backoff(error, attempt, 50, highest) for attempt in range(1, 7)] == expected


def test_retry_after_can_lengthen_the_backoff_but_not_shorten_it() -> None:
    assert backoff(CloudError(ErrorKind.RETRYABLE, "x", 9.0), 1, 1, highest) == 9.0
    assert backoff(CloudError(ErrorKind.RETRYABLE, "x", 0.1), 1, 1, highest) == 0.4


def test_the_backoff_is_capped_however_many_attempts_failed() -> None:
    assert backoff(CloudError(ErrorKind.RETRYABLE, "x"), 1000, 500, highest) == 5.0


def test_the_backoff_cap_shrinks_with_the_number_of_pending_calls() -> None:
    throttled = CloudError(ErrorKind.RETRYABLE, "x")

    assert [backoff(throttled, 9, calls, highest) for calls in (500, 50, 20, 10, 1)] == [5.0, 5.0, 2.0, 1.0, 1.0]


@pytest.mark.parametrize("kind", [ErrorKind.CONFLICT, ErrorKind.PERMISSION])
def test_errors_with_limited_attempts_keep_the_full_backoff_for_a_single_call(kind: ErrorKind) -> None:
    assert backoff(CloudError(kind, "x"), 3, 1, highest) == 1.6
