# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Convert openstacksdk's exceptions to ApiError, classified for retries and with advice for the user."""

from __future__ import annotations

import re
from typing import Any

from .._cloud_errors import ApiError, CloudErrorKind

# Neutron's error types that mean a concurrent request has already made a conflicting change.
_CONCURRENT_CHANGE = frozenset(
    {"IpAddressAlreadyAllocated", "SecurityGroupRuleExists", "FloatingIPPortAlreadyAssociated"}
)
_RETRYABLE_STATUSES = frozenset({429, 502, 503, 504})
_AUTHENTICATION = "Authentication"
# The suffix after the collection name in an access rule's path, by HTTP method. PUT needs `/**` to cover `/ID/tags`.
_RULE_ENDS = {"POST": "", "PUT": "/**", "DELETE": "/*"}
_LOG_IN_AGAIN = (
    "Keystone does not accept the credentials: they are wrong, have expired or were deleted. Put a new application "
    "credential, password or token into clouds.yaml or the OS_ variables, and test it with `openstack token issue`."
)


class OpenStackError(ApiError):
    """A failed OpenStack API call."""

    def _hint(self) -> str:
        if self.status == 429:
            return (
                "The cloud limits the rate of calls. Run again later, or raise openstack_timeout to retry for longer."
            )
        if self.operation == _AUTHENTICATION:
            return _LOG_IN_AGAIN if self.status in (401, 403, 404) else ""
        if self.status == 401:
            return (
                "Keystone accepts the credentials, so it is probably the access rules of the application credential "
                "that do not permit this call. A service without service_type in its [keystone_authtoken] refuses "
                "every credential that has access rules; only the cloud's operator can set that."
            )
        if self.status == 403:
            return "The cloud's policy does not permit this to your role in the project; a reader may change nothing."
        if self.code == "OverQuota":
            return "See `openstack quota show --usage`; an operator can raise it with `openstack quota set`."
        return ""


def classify(operation: str, error: Exception) -> OpenStackError | None:
    """Return the OpenStackError for an exception, or None if it did not come from openstacksdk or keystoneauth.

    :param operation: the name of the failed call, for messages
    """
    # These imports cannot fail: the exception came from an SDK call.
    from keystoneauth1 import exceptions as authentication
    from openstack import exceptions

    if isinstance(error, exceptions.HttpException):
        status = int(error.status_code or 0)
        code = _neutron_type(error.response)
        where = operation if error.response is None else f"{operation} ({error.response.url.partition('?')[0]})"
        message = error.details if isinstance(error.details, str) else str(error)
        remedy = _access_rule(error.response) if status == 401 else ""
        return OpenStackError(where, _kind(status, code), status, code, message, error.request_id, remedy=remedy)
    if isinstance(error, authentication.HttpError):
        status = int(error.http_status)
        return OpenStackError(_AUTHENTICATION, _kind(status, ""), status, "", f"{error.message} ({error.url})")
    if isinstance(error, authentication.SSLError):
        remedy = "Set `cacert` in clouds.yaml, or OS_CACERT, to a file with the certificate of its authority."
        return OpenStackError(operation, "refused", 0, "SSLError", str(error), remedy=remedy)
    if isinstance(error, authentication.ConnectionError):
        return OpenStackError(operation, "retryable", 0, type(error).__name__, str(error))
    if isinstance(error, (exceptions.SDKException, authentication.ClientException)):
        return OpenStackError(operation, "refused", 0, type(error).__name__, str(error))
    return None


def _access_rule(response: Any) -> str:
    """Return a sentence that names the access rule for a denied Neutron request; "" for other services."""
    collection = None if response is None else re.search(r"/v2\.0/([\w-]+)", response.url)
    if collection is None:
        return ""
    method = response.request.method
    path = f"/**/{collection[1]}{_RULE_ENDS[method]}" if method in _RULE_ENDS else "/**"
    return f"The access rule for this call is `{method} {path}`, for the service network."


def _neutron_type(response: Any) -> str:
    """Return the error type from a Neutron response, or "" for any other body, such as a proxy's error page."""
    try:
        return str(response.json()["NeutronError"]["type"])
    except (AttributeError, KeyError, TypeError, ValueError):
        return ""


def _kind(status: int, code: str) -> CloudErrorKind:
    if status in _RETRYABLE_STATUSES:
        return "retryable"
    if status == 404:
        return "absent"
    return "changed" if status == 412 or code in _CONCURRENT_CHANGE else "refused"
