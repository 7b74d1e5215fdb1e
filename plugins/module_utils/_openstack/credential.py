# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Check that an entry of clouds.yaml has an application credential that the nodes can use to fence each other."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, TypeVar
from urllib.parse import urlsplit

from .._cloud_errors import ApiError, PlanError
from .._retry import RetryPolicy
from .access_rules import how_to_create, reaches_any_server
from .errors import classify

T = TypeVar("T")

_EXPECTED = "expected an application credential that may only read servers and switch them off and on"
_WITHOUT_RULES = (
    "If the cloud accepts no access rules, use a credential without any, in a project that has only this cluster, and "
    "set cloudvip_openstack_access_rules: false"
)


class FencingCredential:
    """The credential of an OpenStack connection. The methods raise ModuleError.

    :param connection: an openstacksdk Connection
    :param servers: the server ID of each node, by the node's name
    """

    def __init__(self, connection: Any, retry: RetryPolicy, servers: Mapping[str, str]) -> None:
        self._connection = connection
        self._retry = retry
        self._servers = servers
        self._create = how_to_create(servers.values())

    def _call(self, operation: str, function: Callable[[], T]) -> T:
        def once() -> T:
            try:
                return function()
            except Exception as error:
                known = classify(operation, error)
                if known is None:
                    raise
                raise known from error

        return self._retry.call(once, lambda error: error.kind == "retryable")

    def read(self, require_access_rules: bool, only_named_servers: bool) -> dict[str, Any]:
        """Return the URLs, ID, secret and CA file that a node needs for fencing.

        Raises PlanError for a password login, for disabled TLS verification and, if `require_access_rules`, for a
        credential without access rules or, with `only_named_servers`, with rules for all servers.
        """
        region = self._connection.config
        session = self._connection.session
        access = self._call("Authentication", lambda: session.auth.get_access(session))
        auth = region.config["auth"]
        if not access.application_credential_id:
            text = "it is not an application credential, and the nodes would get a password"
            raise PlanError([f"{text}: {_EXPECTED}. {self._create}"])
        if require_access_rules and not access.application_credential_access_rules:
            text = "the credential has no access rules, so the nodes may do all that its user may"
            raise PlanError([f"{text}: {_EXPECTED}. {self._create}. {_WITHOUT_RULES}"])
        found = access.application_credential_access_rules if require_access_rules and only_named_servers else ()
        if wide := next(filter(reaches_any_server, found), None):
            raise PlanError(
                [
                    f"its rule {wide['method']} {wide['path']} lets root on a node act on every server of the project: "
                    f"expected rules that name the nodes. {self._create}. Or, if the project is the cluster's alone or "
                    "you accept this, write cloudvip_fencing_scope: project"
                ]
            )
        verify, _certificate = region.get_requests_verify_args()
        if not verify:
            raise PlanError(
                ["verify = false: expected cacert, a file with the certificate that the nodes are to trust"]
            )
        endpoint = self._call("Find the compute service", lambda: self._connection.endpoint_for("compute"))
        if not endpoint:
            raise PlanError([f"the catalogue of region {region.region_name!r} has no compute service"])
        auth_url = str(auth["auth_url"]).rstrip("/")
        return {
            "auth_url": auth_url if auth_url.endswith("/v3") else f"{auth_url}/v3",
            "endpoint": self._versioned(str(endpoint)).rstrip("/"),
            "id": access.application_credential_id,
            "secret": auth["application_credential_secret"],
            "ca_file": verify if isinstance(verify, str) else None,
        }

    def _versioned(self, endpoint: str) -> str:
        """Return the URL of Nova's API v2. The service catalogue may list only the unversioned discovery endpoint."""
        # These imports cannot fail: the connection already comes from the SDK.
        from keystoneauth1.discover import Discover
        from keystoneauth1.exceptions import ClientException

        if re.search(r"/v\d[\d.]*(/|$)", urlsplit(endpoint).path):
            return endpoint
        try:
            return str(Discover(self._connection.session, endpoint).url_for("2") or endpoint)
        except ClientException:
            # Discovery failed, but a proxy may serve the API directly at this URL. `check` tests that.
            return endpoint

    def check(self, endpoint: str) -> None:
        """Raise PlanError unless the credential can read every server."""
        # This import cannot fail: the connection already comes from the SDK.
        from openstack.exceptions import raise_from_response

        def show(server_id: str) -> None:
            # Pass raise_exc=False: the session's own exceptions would be classified as Keystone authentication errors.
            answer = self._connection.session.get(f"{endpoint}/servers/{server_id}", raise_exc=False)
            raise_from_response(answer)

        problems = []
        is_refused = False
        for name, server_id in self._servers.items():
            try:
                self._call("Show server", partial(show, server_id))
            except ApiError as error:
                cause = f"it is not in the credential's project, or does not exist any more. {error}"
                problems.append(f"{name}: {cause if error.status == 404 else error}")
                is_refused |= error.status == 401
        if is_refused:
            problems.append(f"The credential needs access rules for each node, and for Neutron. {self._create}")
            problems.append(_WITHOUT_RULES)
        if problems:
            raise PlanError(problems)
