# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Calls of EC2 and IAM through boto3, which are repeated while AWS is busy or has not caught up."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any, TypeVar

from ansible.module_utils.basic import missing_required_lib

from .._cloud_errors import CloudError, ModuleError, PlanError
from .._retry import Patience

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
T = TypeVar("T")

_BUSY = ("RequestLimitExceeded", "EC2ThrottledException", "Throttling", "ConcurrentModification")
_DENIED = ("UnauthorizedOperation", "AccessDenied", "AccessDeniedException")
_LOG_IN = "Log in as for the AWS CLI: with AWS_PROFILE, `aws sso login`, or AWS_ACCESS_KEY_ID and its secret."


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
    """Return the tags of an object."""
    return {tag["Key"]: tag["Value"] for tag in found.get("Tags", found.get("TagSet", ()))}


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
            raise ModuleError(f"{error}. {_LOG_IN}") from error

    def call(self, action: str, parameters: Mapping[str, Any], later: tuple[str, ...] = ()) -> Object:
        """Return the answer to an action as a policy names it, such as `ec2:CreateRoute`. Raises CloudError.

        :param later: further error codes after which the call is repeated
        """
        return self.patience.call(
            lambda: self.send(action, parameters), lambda error: error.kind == "retryable" or error.code in later
        )

    def get(self, action: str, **parameters: Any) -> Object | None:
        """Return the answer to a read of IAM; None if there is no such object."""
        try:
            return self.call(f"iam:{action}", parameters)
        except CloudError as error:
            if error.code != "NoSuchEntity":
                raise
        return None

    def find(self, kind: str, filters: Mapping[str, Iterable[str]], key: str = "") -> list[Object]:
        """Return all objects of EC2 that pass the filters. Unlike IDs, filters do not fail if an object has gone."""
        asked = [{"Name": name, "Values": sorted(set(values))} for name, values in filters.items()]
        if not all(each["Values"] for each in asked):
            return []
        return list(self.call(f"ec2:Describe{kind}", {"Filters": asked}).get(key or kind, ()))

    def instances(self, filters: Mapping[str, Iterable[str]]) -> list[Object]:
        """Return the instances that pass the filters."""
        return [each for launch in self.find("Instances", filters, "Reservations") for each in launch["Instances"]]

    def send(self, action: str, parameters: Mapping[str, Any]) -> Object:
        """Make a call once, and return all pages of the answer. Raises CloudError."""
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
        except botocore.exceptions.ClientError as error:
            said, meta = error.response.get("Error", {}), error.response["ResponseMetadata"]
            status, code = meta["HTTPStatusCode"], said.get("Code", "")
            message = said.get("Message", "").partition(" Encoded authorization")[0]
            is_busy = code in _BUSY or status == 429 or status >= 500
            way_out = {401: _LOG_IN, 403: "docs/aws.md lists what the controller must be allowed."}.get(status, "")
            kind: Any = "retryable" if is_busy else "refused"
            raise CloudError(action, kind, status, code, message, meta.get("RequestId"), way_out=way_out) from error
        except (botocore.exceptions.ConnectionError, botocore.exceptions.HTTPClientError) as error:
            kind = "refused" if isinstance(error, botocore.exceptions.SSLError) else "retryable"
            raise CloudError(action, kind, 0, type(error).__name__, str(error)) from error
        except botocore.exceptions.BotoCoreError as error:
            raise CloudError(action, "refused", 0, type(error).__name__, str(error), way_out=_LOG_IN) from error
        return answer
