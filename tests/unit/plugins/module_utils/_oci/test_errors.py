# SPDX-License-Identifier: GPL-3.0-or-later
"""The classification of the OCI SDK's exceptions, and their messages."""

from __future__ import annotations

import oci
import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud_errors import CloudErrorKind
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import (
    PERMISSIONS,
    OciError,
    classify,
)


def refused(status: int, code: str, message: str = "No.") -> Exception:
    error: Exception = oci.exceptions.ServiceError(status, code, {"opc-request-id": "REQ"}, message)
    return error


@pytest.mark.parametrize(
    ("error", "kind"),
    [
        (refused(400, "InvalidParameter"), "refused"),
        (refused(401, "NotAuthenticated"), "refused"),
        (refused(403, "NotAllowed"), "refused"),
        (refused(404, "NotAuthorizedOrNotFound"), "absent"),
        (refused(409, "IncorrectState"), "retryable"),
        (refused(409, "Conflict", "The instance is currently being modified, try again later"), "retryable"),
        (refused(409, "LockConflict"), "retryable"),
        (refused(409, "Conflict"), "refused"),
        (refused(412, "NoEtagMatch"), "changed"),
        (refused(429, "TooManyRequests"), "retryable"),
        (refused(500, "InternalServerError"), "retryable"),
        (refused(501, "MethodNotImplemented"), "refused"),
        (refused(503, "ServiceUnavailable"), "retryable"),
        (oci.exceptions.RequestException("refused"), "retryable"),
        (oci.exceptions.ConnectTimeout("slow"), "retryable"),
    ],
)
def test_each_sdk_error_is_classified_as_refused_absent_changed_or_retryable(
    error: Exception, kind: CloudErrorKind
) -> None:
    known = classify(oci, "GetVnic", error)

    assert known is not None
    assert known.kind == kind


def test_a_programming_error_is_not_taken_for_a_failure_of_the_cloud() -> None:
    assert classify(oci, "GetVnic", TypeError("no such argument")) is None


def test_the_message_has_the_operation_the_response_and_the_request_id() -> None:
    known = classify(oci, "CreatePrivateIp", refused(400, "InvalidParameter", "Not in the subnet."))

    assert str(known) == "CreatePrivateIp failed: 400 InvalidParameter: Not in the subnet. Request ID: REQ"
    assert known is not None
    assert known.request_id == "REQ"


def test_the_message_for_a_connection_error_names_the_exception_instead_of_a_status() -> None:
    known = classify(oci, "GetVnic", oci.exceptions.RequestException("Connection refused"))

    assert str(known) == "GetVnic failed: RequestException: Connection refused."


@pytest.mark.parametrize("operation", PERMISSIONS)
def test_not_found_names_the_permissions_that_may_be_missing(operation: str) -> None:
    known = classify(oci, operation, refused(404, "NotAuthorizedOrNotFound"))

    assert f"Permissions that this call needs: {PERMISSIONS[operation]}." in str(known)


@pytest.mark.parametrize(
    ("error", "hint"),
    [
        (OciError("CreatePolicy", "refused", 403, "NotAllowed", "Go home"), "home region: set `identity_endpoint`"),
        (OciError("GetVnic", "refused", 401, "NotAuthenticated", "Who?"), "clock is more than 5 minutes off"),
        (OciError("UpdatePolicy", "changed", 412, "NoEtagMatch", "Stale"), "run again"),
        (OciError("GetVnic", "retryable", 429, "TooManyRequests", "Slow down"), "raise cloudvip_oci_timeout"),
        (OciError("CreatePrivateIp", "refused", 400, "LimitExceeded", "Full"), "request an increase"),
        (OciError("CreatePublicIp", "refused", 400, "QuotaExceeded", "Full"), "raise the quota"),
    ],
)
def test_the_message_of_a_known_error_includes_a_remedy(error: OciError, hint: str) -> None:
    assert hint in str(error)
