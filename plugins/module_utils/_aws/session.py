# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Call EC2 and IAM through boto3, with retries for throttling and eventual consistency."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any, TypeVar

from ansible.module_utils.basic import missing_required_lib

from .._cloud_errors import ApiError, ModuleError, PlanError
from .._response import ApiResponse
from .._retry import RetryPolicy
from .errors import LOG_IN, classify

try:
    import boto3
    import botocore.config
    import botocore.exceptions
    import botocore.session
except ImportError:
    HAS_BOTO3 = False
else:
    HAS_BOTO3 = True

Object = dict[str, Any]
Filters = Mapping[str, Collection[str]]
T = TypeVar("T")

_DENIED = ("UnauthorizedOperation", "AccessDenied", "AccessDeniedException")
# The keys that identify an object in error messages. An object also has its parents' IDs, so specific keys come first.
_ID_KEYS = (
    "AllocationId",
    "SubnetCidrReservationId",
    "RouteTableId",
    "NetworkInterfaceId",
    "GroupId",
    "VolumeId",
    "InstanceId",
    "SubnetId",
    "VpcId",
)
OWN_TAGS = "cloudvip-*"


def argument_spec(**own: Any) -> dict[str, Any]:
    """Return the argument spec that all AWS modules share, extended by `own`."""
    return {
        "profile": {"type": "str"},
        "config_file": {"type": "path"},
        "ca_bundle": {"type": "path"},
        "region": {"type": "str"},
        "timeout": {"type": "int", "default": 60},
        **own,
    }


def tags_of(found: Mapping[str, Any]) -> dict[str, str]:
    """Return an object's tags as a dict. A missing value is an error only for `cloudvip-*` and `Name` tags."""
    return {
        tag["Key"]: tag["Value"] if tag["Key"].startswith(("cloudvip-", "Name")) else tag.get("Value", "")
        for tag in found.get("Tags", found.get("TagSet", ()))
    }


def with_tags(
    find: Callable[[Filters], list[ApiResponse]],
    filters: Filters,
    field: str = "Tags",
    keys: Collection[str] = (OWN_TAGS,),
) -> list[ApiResponse]:
    """Return `find(filters)`, after checking that the response did not omit any object's tags.

    Raises ResponseFieldError.

    EC2 omits an empty tag list. Only a second call, filtered by tag key, can distinguish an untagged object from an
    incomplete response.

    :param keys: wildcard patterns for the tag keys that the caller depends on
    """
    found = find(filters)
    if any(field not in each for each in found):
        for each in find({**filters, "tag-key": keys}):
            each.require(field)
    return found


def as_filters(filters: Filters) -> list[Object]:
    """Convert a mapping to the format of EC2's `Filters` parameter."""
    return [{"Name": name, "Values": sorted(set(values))} for name, values in filters.items()]


def as_tags(tags: Mapping[str, str]) -> list[dict[str, str]]:
    """Convert a mapping to the format of AWS's `Tags` parameter."""
    return [{"Key": key, "Value": value} for key, value in tags.items()]


def none_if_denied(read: Callable[[], T]) -> T | None:
    """Return the result of an optional read, or None if AWS denies access."""
    try:
        return read()
    except ApiError as error:
        if error.code not in _DENIED:
            raise
    return None


def require(wanted: Iterable[str], found: Iterable[str]) -> None:
    """Raise PlanError if any ID in `wanted` is not in `found`."""
    if missing := ", ".join(sorted(set(wanted) - set(found))):
        raise PlanError(
            [
                f"{missing}: expected in the account and region that the controller has logged in to. Check the "
                "profile and the region"
            ]
        )


class AwsSession:
    """The API client for one AWS account and region. The constructor and the methods raise ModuleError."""

    def __init__(self, params: Mapping[str, Any]) -> None:
        if not HAS_BOTO3:
            raise ModuleError(missing_required_lib("boto3"))
        self.retry = RetryPolicy(params["timeout"])
        self._ca_bundle = params["ca_bundle"]
        self._clients: dict[str, Any] = {}
        core = botocore.session.Session(profile=params["profile"])
        if params["config_file"]:
            core.set_config_variable("config_file", params["config_file"])
        try:
            self._session = boto3.Session(botocore_session=core, region_name=params["region"])
        except botocore.exceptions.BotoCoreError as error:
            raise ModuleError(f"{error}. {LOG_IN}") from error

    def call(self, action: str, parameters: Mapping[str, Any], retry_codes: tuple[str, ...] = ()) -> ApiResponse:
        """Call an action such as `ec2:CreateRoute`, retry transient errors, and return the response. Raises ApiError.

        :param retry_codes: additional error codes to retry
        """
        return self.retry.call(
            lambda: self.send(action, parameters), lambda error: error.kind == "retryable" or error.code in retry_codes
        )

    def get(self, action: str, **parameters: Any) -> ApiResponse | None:
        """Call a read-only IAM action, and return the response, or None if the entity does not exist."""
        try:
            return self.call(f"iam:{action}", parameters)
        except ApiError as error:
            if error.code != "NoSuchEntity":
                raise
        return None

    def find(self, kind: str, filters: Filters, key: str = "") -> list[ApiResponse]:
        """Return the EC2 objects of one kind that match the filters.

        Filters are used instead of ID parameters, which fail if an object no longer exists.
        """
        if not all(filters.values()):
            return []
        return list(self.call(f"ec2:Describe{kind}", {"Filters": as_filters(filters)})[key or kind])

    def instances(self, filters: Filters) -> list[ApiResponse]:
        """Return the instances that match the filters."""
        return [each for launch in self.find("Instances", filters, "Reservations") for each in launch["Instances"]]

    def send(self, action: str, parameters: Mapping[str, Any]) -> ApiResponse:
        """Call an action without retries, and return the response with all pages merged. Raises ApiError."""
        return ApiResponse.of(action, self.fetch(action, parameters), _ID_KEYS)

    def fetch(self, action: str, parameters: Mapping[str, Any]) -> Object:
        """Call an action without retries, and return boto3's raw result with all pages merged. Raises ApiError."""
        service, name = action.split(":")
        try:
            if service not in self._clients:
                once = botocore.config.Config(retries={"total_max_attempts": 1}, connect_timeout=5, read_timeout=30)
                self._clients[service] = self._session.client(service, verify=self._ca_bundle, config=once)
            client = self._clients[service]
            method = botocore.xform_name(name)
            answer: Object = (
                client.get_paginator(method).paginate(**parameters).build_full_result()
                if client.can_paginate(method)
                else getattr(client, method)(**parameters)
            )
        except Exception as error:
            known = classify(action, error)
            if known is None:
                raise
            raise known from error
        return answer
