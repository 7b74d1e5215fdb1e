# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Convert boto3's exceptions to ApiError, with advice for the user."""

from __future__ import annotations

from typing import Any

from .._cloud_errors import ApiError

LOG_IN = "Log in as for the AWS CLI: with AWS_PROFILE, `aws sso login`, or AWS_ACCESS_KEY_ID and its secret."
_LOG_IN_AGAIN = (
    "The controller's AWS login has expired. Renew it with `aws sso login` or `aws login`, or export new temporary "
    "credentials, and run again."
)
_CLOCK = "If the login is fresh, check the controller's clock: AWS refuses a request that is some minutes off."
_SLOW_DOWN = (
    "AWS throttles this call, and all software in the account shares the limit. Run again later, or raise aws_timeout "
    "to retry for longer."
)
_PERMISSIONS = (
    "Allow this action in the IAM policy of the controller's user or role, and run again. docs/aws.md lists what the "
    "controller must be allowed."
)

_THROTTLED = ("RequestLimitExceeded", "EC2ThrottledException", "Throttling", "ThrottlingException")
# Advice by error code. The HTTP status is not enough: IAM returns 403 for both bad credentials and a missing
# permission.
_REMEDIES = {
    **dict.fromkeys(_THROTTLED, _SLOW_DOWN),
    **dict.fromkeys(("ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired"), _LOG_IN_AGAIN),
    # EC2 has one code for expired credentials and for a wrong clock.
    "RequestExpired": f"{_LOG_IN_AGAIN} {_CLOCK}",
    **dict.fromkeys(("AuthFailure", "SignatureDoesNotMatch"), f"{LOG_IN} {_CLOCK}"),
    **dict.fromkeys(("InvalidClientTokenId", "UnrecognizedClientException"), LOG_IN),
}
# Exceptions for an expired login. They are matched by name, because older botocore releases lack some of them.
_EXPIRED = ("TokenRetrievalError", "UnauthorizedSSOTokenError", "SSOTokenLoadError", "LoginRefreshRequired")


def classify(action: str, error: Exception) -> ApiError | None:
    """Return the ApiError for an exception, or None if it is not an API, credential or network error."""
    # This import cannot fail: the exception came from a botocore call.
    from botocore import exceptions

    name = type(error).__name__
    if isinstance(error, exceptions.ClientError):
        return _answered(action, error)
    if isinstance(error, (exceptions.ConnectionError, exceptions.HTTPClientError)):
        is_untrusted = isinstance(error, exceptions.SSLError)
        return ApiError(action, "refused" if is_untrusted else "retryable", 0, name, str(error))
    # botocore raises a plain RuntimeError for expired credentials from the environment or a credential_process.
    if name in _EXPIRED or (isinstance(error, RuntimeError) and "still expired" in str(error)):
        return ApiError(action, "refused", 0, name, str(error), remedy=_LOG_IN_AGAIN)
    if isinstance(error, exceptions.BotoCoreError):
        return ApiError(action, "refused", 0, name, str(error), remedy=LOG_IN)
    return None


def _answered(action: str, error: Any) -> ApiError:
    body = error.response.get("Error", {})
    meta = error.response.get("ResponseMetadata", {})
    status = meta.get("HTTPStatusCode", 0)
    code = body.get("Code") or ""
    message = (body.get("Message") or "").partition(" Encoded authorization")[0]
    is_busy = code in (*_THROTTLED, "ConcurrentModification") or status == 429 or status >= 500
    remedy = _REMEDIES.get(code) or {401: LOG_IN, 403: _PERMISSIONS, 429: _SLOW_DOWN}.get(status, "")
    if error.operation_name != action.partition(":")[2]:
        # The failed call is not the action itself, but botocore's call to STS or SSO to get credentials.
        action = f"The login's {error.operation_name}"
        remedy = _REMEDIES.get(code, LOG_IN)
    kind: Any = "retryable" if is_busy else "refused"
    return ApiError(action, kind, status, code, message, meta.get("RequestId"), remedy=remedy)
