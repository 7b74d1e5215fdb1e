# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Calls of EC2 and IAM through boto3, which are repeated while AWS is busy or has not caught up."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any, TypeVar

from ansible.module_utils.basic import missing_required_lib

from .._cloud_errors import CloudError, ModuleError, PlanError
from .._response import Response
from .._retry import Patience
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
# An object also has the IDs of the objects that it belongs to, so the more specific keys come first.
_ID_KEYS = (
    *("AllocationId", "SubnetCidrReservationId", "RouteTableId", "NetworkInterfaceId", "GroupId", "VolumeId"),
    *("InstanceId", "SubnetId", "VpcId"),
)
OWN_TAGS = "cloudvip-*"


def argument_spec(**own: Any) -> dict[str, Any]:
    """Return a module's options, with those of the documentation fragment."""
    return {
        "profile": {"type": "str"},
        "config_file": {"type": "path"},
        "ca_bundle": {"type": "path"},
        "region": {"type": "str"},
        "timeout": {"type": "int", "default": 60},
        **own,
    }


def tags_of(found: Mapping[str, Any]) -> dict[str, str]:
    """Return the tags of an object. Only the values of the tags that a plan reads are required."""
    return {
        tag["Key"]: tag["Value"] if tag["Key"].startswith(("cloudvip-", "Name")) else tag.get("Value", "")
        for tag in found.get("Tags", found.get("TagSet", ()))
    }


def with_tags(
    find: Callable[[Filters], list[Response]],
    filters: Filters,
    field: str = "Tags",
    keys: Collection[str] = (OWN_TAGS,),
) -> list[Response]:
    """Return what `find` does, after checking that no object has lost its tags. Raises MissingFieldError.

    EC2 omits an empty list of tags, so only a second call, in which EC2 itself filters by tag, can tell an untagged
    object from an incomplete response.

    :param keys: patterns of the tags on which the caller's decisions depend
    """
    found = find(filters)
    if any(field not in each for each in found):
        for each in find({**filters, "tag-key": keys}):
            each.require(field)
    return found


def as_filters(filters: Filters) -> list[Object]:
    """Return filters as a parameter."""
    return [{"Name": name, "Values": sorted(set(values))} for name, values in filters.items()]


def as_tags(tags: Mapping[str, str]) -> list[dict[str, str]]:
    """Return tags as a parameter."""
    return [{"Key": key, "Value": value} for key, value in tags.items()]


def permitted(read: Callable[[], T]) -> T | None:
    """Return the result of a read that a controller can do without; None if it is not permitted."""
    try:
        return read()
    except CloudError as error:
        if error.code not in _DENIED:
            raise
    return None


def require(wanted: Iterable[str], found: Iterable[str]) -> None:
    """Raise PlanError unless all of these IDs were found."""
    if missing := ", ".join(sorted(set(wanted) - set(found))):
        raise PlanError([f"{missing}: expected in the account and region that the controller has logged in to"])


class Aws:
    """One account in one region. Raises ModuleError."""

    def __init__(self, params: Mapping[str, Any]) -> None:
        if not HAS_BOTO3:
            raise ModuleError(missing_required_lib("boto3"))
        self.patience = Patience(params["timeout"])
        self._ca_bundle = params["ca_bundle"]
        self._clients: dict[str, Any] = {}
        core = botocore.session.Session(profile=params["profile"])
        if params["config_file"]:
            core.set_config_variable("config_file", params["config_file"])
        try:
            self._session = boto3.Session(botocore_session=core, region_name=params["region"])
        except botocore.exceptions.BotoCoreError as error:
            raise ModuleError(f"{error}. {LOG_IN}") from error

    def call(self, action: str, parameters: Mapping[str, Any], later: tuple[str, ...] = ()) -> Response:
        """Return the answer to an action as a policy names it, such as `ec2:CreateRoute`. Raises CloudError.

        :param later: further error codes after which the call is repeated
        """
        return self.patience.call(
            lambda: self.send(action, parameters), lambda error: error.kind == "retryable" or error.code in later
        )

    def get(self, action: str, **parameters: Any) -> Response | None:
        """Return the answer to a read of IAM; None if there is no such object."""
        try:
            return self.call(f"iam:{action}", parameters)
        except CloudError as error:
            if error.code != "NoSuchEntity":
                raise
        return None

    def find(self, kind: str, filters: Filters, key: str = "") -> list[Response]:
        """Return all objects of EC2 that pass the filters. Unlike IDs, filters do not fail if an object has gone."""
        if not all(filters.values()):
            return []
        return list(self.call(f"ec2:Describe{kind}", {"Filters": as_filters(filters)})[key or kind])

    def instances(self, filters: Filters) -> list[Response]:
        """Return the instances that pass the filters."""
        return [each for launch in self.find("Instances", filters, "Reservations") for each in launch["Instances"]]

    def send(self, action: str, parameters: Mapping[str, Any]) -> Response:
        """Make a call once, and return all pages of the answer. Raises CloudError."""
        return Response.of(action, self.fetch(action, parameters), _ID_KEYS)

    def fetch(self, action: str, parameters: Mapping[str, Any]) -> Object:
        """Do the same as `send`, and return boto3's own result."""
        service, name = action.split(":")
        try:
            if service not in self._clients:
                once = botocore.config.Config(retries={"total_max_attempts": 1}, connect_timeout=5, read_timeout=30)
                self._clients[service] = self._session.client(service, verify=self._ca_bundle, config=once)
            client, method = self._clients[service], botocore.xform_name(name)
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
