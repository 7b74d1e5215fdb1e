# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal Nova client that reads, stops and starts servers for fencing. Moving a VIP never needs it.

It authenticates with an application credential, whose access rules normally permit only these calls.
"""

import json
from typing import Any, Dict, Optional, Set

from cloudvip.base import crash
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config, Reader, read
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind, MissingFieldError, required, with_request_id
from cloudvip.base.findings import Finding, failure
from cloudvip.base.retry import call_timeout
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, Response, raise_for_status
from cloudvip.clouds.power import InstancePower, PowerGoal
from cloudvip.clouds.timed_tie_breaker import TimedFenceDriver

# Only root may read this file, because it contains the application credential's secret.
FILE = "/etc/cloudvip/fencing.json"
# Timeout of one call, in seconds.
_TIMEOUT = 5.0
# Statuses in which Nova refuses to stop a server, each with the `openstack server` subcommand that ends it.
_UNSTOPPABLE = {"PAUSED": "unpause", "SUSPENDED": "resume", "RESCUE": "unrescue", "VERIFY_RESIZE": "resize confirm"}
# These statuses prove that a server is off. A deleted server usually returns 404 instead, which proves nothing.
_GONE = ("DELETED", "SHELVED", "SHELVED_OFFLOADED")
_OFF = PowerGoal("os-stop", ("SHUTOFF", *_GONE), ("powering-off",), tuple(_UNSTOPPABLE))
_ON = PowerGoal("os-start", ("ACTIVE",), ("powering-on", "powering-off"), _GONE)
# The other statuses of Nova's API reference, except UNKNOWN.
_OTHERS = ("ACTIVE", "BUILD", "ERROR", "HARD_REBOOT", "MIGRATING", "PASSWORD", "REBOOT", "REBUILD", "RESIZE")
_STATUSES = (*_OFF.done, *_UNSTOPPABLE, *_OTHERS, "REVERT_RESIZE", "SOFT_DELETED")
_SHOW = "GET /servers"
_TASK = "OS-EXT-STS:task_state"
_ACCESS_RULES_HINT = (
    "Keystone accepts the credential, and Nova does not: its access rules do not permit this call, or Nova or Neutron "
    "has no service_type in [keystone_authtoken] and so refuses all access rules"
)


class Nova(InstancePower):
    """Power control of Nova servers. A server's state is its current task, such as powering-off, or else its status."""

    def __init__(self, state: State, clock: Clock, file: str = FILE) -> None:
        """Read the endpoints and the application credential from `file`. Raises ConfigError."""
        super().__init__(clock, _OFF, _ON, "powering-on")
        settings = Reader(read(file), file)
        ca_bundle = settings.optional_text("ca")
        self._keystone = Endpoint(settings.text("auth_url", _is_url, "a URL"), ca_bundle, state)
        self._nova = Endpoint(settings.text("endpoint", _is_url, "a URL"), ca_bundle, state)
        self.endpoints = (self._keystone, self._nova)
        self._credential = {key: settings.text(key, bool, "a text") for key in ("id", "secret")}
        crash.register_secrets(self._credential["secret"])
        self._token = ""
        self._tasks: Set[str] = set()

    def state(self, instance_id: str, deadline: Deadline) -> str:
        """Return the server's task state if it has one, or else its status."""
        answer: Any = self._send("GET", instance_id, "", b"", deadline).json()
        if required(answer, _SHOW, "server.id") != instance_id:
            raise CloudError(ErrorKind.RETRYABLE, f"{_SHOW}: the answer is about another server")
        # Null means no task, but a missing field is an error: a starting server would look switched off.
        if _TASK not in answer["server"]:
            raise MissingFieldError(_SHOW, "server." + _TASK)
        task = answer["server"][_TASK]
        if task:
            self._tasks.add(str(task))
        return str(task or required(answer, _SHOW, "server.status"))

    def unrecognised(self, state: str) -> str:
        """Return the response field that `state` came from if it is an unknown status, or else "".

        Every task state counts as known, because any task means that the server is not off.
        """
        return "" if state in _STATUSES or state in self._tasks else f"server.status in the response to {_SHOW}"

    def act(self, instance_id: str, action: str, deadline: Deadline, abort_reason: AbortReason = str) -> str:
        """Send a power action, and return "accepted", because Nova's response contains no state."""
        self._send("POST", instance_id, "/action", json.dumps({action: None}).encode("ascii"), deadline, abort_reason)
        return "accepted"

    def check_may_stop(self, instance_id: str, deadline: Deadline) -> None:
        """Test the permission to stop the server by sending a start, which has no effect on a running server."""
        try:
            self.act(instance_id, "os-start", deadline)
        except CloudError as error:
            if error.kind is not ErrorKind.CONFLICT:
                raise
            if "locked" in str(error):
                text = f"{error}; only an administrator can stop it: openstack server unlock {instance_id}"
                raise CloudError(ErrorKind.FATAL, text) from error

    def denial_finding(self, subject: str, error: CloudError) -> Optional[Finding]:
        if error.kind in (ErrorKind.RETRYABLE, ErrorKind.CONFLICT):
            return None
        if _ACCESS_RULES_HINT in str(error):
            remedy = (
                "the access rules have to permit GET /**/servers/ID and POST /**/servers/ID/action for each node, "
                "and Neutron's GET /**/ports and GET /**/security-groups. If they do, have the operator set "
                "service_type, or use a credential without rules and set cloudvip_openstack_access_rules: false"
            )
            return failure(subject, str(error), remedy)
        return failure(
            subject,
            str(error),
            "create a new application credential with access rules for each node (docs/fencing.md lists them), put "
            "it into the entry of clouds.yaml that cloudvip_fencing_cloud names, and run the playbook",
        )

    def advice(self, instance_id: str, state: str) -> str:
        confirm = "make sure that the server is off, and then: stonith_admin --confirm NODE"
        if state in _UNSTOPPABLE:
            return f"Nova only stops it after: openstack server {_UNSTOPPABLE[state]} {instance_id}"
        if state == "powering-off":
            return f"if that lasts for minutes, its hypervisor may be down: have the operator evacuate it, or {confirm}"
        return ""

    def _send(
        self, method: str, instance_id: str, path: str, body: bytes, deadline: Deadline, abort_reason: AbortReason = str
    ) -> Response:
        """Call Nova, and retry with a new token if the cached one is rejected. Raises CloudError."""
        what = f"{method} /servers/{instance_id}{path}"
        target = f"/servers/{instance_id}{path}"
        for is_new in (not self._token, True):
            if is_new:
                self._token = self._authenticate(deadline)
            sent_at = self.clock.uptime()
            headers = {"x-auth-token": self._token}
            response = self._call(self._nova, method, target, headers, body, deadline, abort_reason)
            if response.status != 401 or is_new:
                break
        if response.status == 401:
            raise CloudError(ErrorKind.AUTH, with_request_id(f"{what}: 401 {_ACCESS_RULES_HINT}", response.request_id))
        _checked(response, what)
        if response.date is None:
            raise MissingFieldError(what, "date")
        self.queried_uptime = sent_at
        self.response_time = response.date
        return response

    def _authenticate(self, deadline: Deadline) -> str:
        """Return a new token from Keystone. Raises CloudError."""
        identity = {"methods": ["application_credential"], "application_credential": self._credential}
        body = json.dumps({"auth": {"identity": identity}}).encode("ascii")
        response = self._call(self._keystone, "POST", "/auth/tokens?nocatalog", {}, body, deadline)
        if response.status in (401, 404):
            reason = "Keystone does not accept the credential: it has expired or was deleted"
            text = f"POST /auth/tokens: {response.status} {reason}"
            raise CloudError(ErrorKind.AUTH, with_request_id(text, response.request_id))
        return str(required(_checked(response, "POST /auth/tokens").headers, "POST /auth/tokens", "x-subject-token"))

    def _call(
        self,
        endpoint: Endpoint,
        method: str,
        target: str,
        headers: Dict[str, str],
        body: bytes,
        deadline: Deadline,
        abort_reason: AbortReason = str,
    ) -> Response:
        headers = {"host": endpoint.netloc, "accept": "application/json", **headers}
        if body:
            headers.update({"content-type": "application/json", "content-length": str(len(body))})
        return endpoint.call(
            method, endpoint.path + target, headers, body, call_timeout(_TIMEOUT, deadline), abort_reason
        )


class OpenStackFenceDriver(TimedFenceDriver):
    """Fences the cluster's nodes through the Nova API."""

    def __init__(self, config: Config, state: State, clock: Clock, file: str = FILE) -> None:
        nova = Nova(state, clock, file)
        nodes = config.settings.object("instances")
        own = nodes.text(config.node, bool, "the ID of this server")
        super().__init__(nova, own, nodes.values(), config.node, state)


def _is_url(value: str) -> bool:
    return value.startswith(("https://", "http://"))


def _checked(response: Response, what: str) -> Response:
    """Return a successful response, or raise CloudError with the message that OpenStack nests under a single key."""
    try:
        (reason,) = response.json().values()
        text = json.dumps({"message": reason["message"]})
    except (CloudError, AttributeError, KeyError, TypeError, ValueError):
        return raise_for_status(response, what)
    return raise_for_status(response._replace(body=text.encode("ascii")), what)
