# SPDX-License-Identifier: GPL-3.0-or-later
"""EC2 and IAM as one ASGI application. Fault injection and the event log see `/<Action>` as a request's path."""

from __future__ import annotations

import json
import time
from collections.abc import Awaitable, Callable
from typing import Any
from urllib.parse import parse_qsl

from starlette.requests import ClientDisconnect, Request
from starlette.responses import JSONResponse, Response
from starlette.types import ASGIApp, Receive, Scope, Send

from lab.aws import addresses, bystanders, iam, instances, reads, wire
from lab.aws.account import Account, History
from lab.aws.keys import CONTROLLER, Keys
from lab.aws.wire import AwsError, Object
from lab.cloud.faults import SHIFT, FaultMiddleware, Faults
from lab.cloud.http import Events, caller_by_address
from lab.cloud.names import USER

# Seconds by which reads lag behind writes (eventual consistency), unless an injected fault sets a longer lag.
STALE = 1.0
_CHANGES = {**addresses.CHANGES, **instances.CHANGES}
# Rate limits: the size of each action's token bucket, and its refill rate per second.
_BUCKETS = {
    "AssignPrivateIpAddresses": (100, 5),
    "CreateSubnetCidrReservation": (5, 1),
    "DeleteSubnetCidrReservation": (5, 1),
}
_OF_READS = (100, 20)
_OF_CHANGES = (50, 5)
_CODES = {
    401: "AuthFailure",
    403: "UnauthorizedOperation",
    429: "RequestLimitExceeded",
    500: "InternalError",
    503: "Unavailable",
}

# Callback for each change. Its arguments are the action, its parameters, its result and the changed account.
OnChange = Callable[[str, Object, Object, Account], Awaitable[None]]


class Ec2:
    def __init__(self, history: History, faults: Faults, on_change: OnChange, stale: float = STALE) -> None:
        self.history = history
        self.keys = Keys()
        self._faults = faults
        self._on_change = on_change
        self._stale = stale
        self._buckets: dict[str, tuple[float, float]] = {}
        # Loading a botocore service model takes a second, so do it before the first request.
        wire.model("ec2"), wire.model("iam")

    def reset(self, history: History) -> None:
        """Replace the emulated account's state, and refill the token buckets of the API's rate limits."""
        self.history = history
        self._buckets.clear()

    def app(self, report: Callable[[dict[str, Any]], None], identify: Callable[[str], str | None]) -> ASGIApp:
        def injected(status: int, code: str | None, message: str) -> tuple[bytes, bytes]:
            return b"text/xml", wire.refusal("ec2", code or _CODES.get(status, "InvalidParameterValue"), message)

        faulty = FaultMiddleware(self._serve, self._faults, lambda _: "api", error_body=injected)
        observed = Events(faulty, report, lambda _: "api", caller_by_address(identify, USER))

        async def by_action(scope: Scope, receive: Receive, send: Send) -> None:
            try:
                body = await Request(scope, receive).body()
            except ClientDisconnect:
                return
            form = dict(parse_qsl(body.decode("utf-8", "replace"), keep_blank_values=True))
            await observed({**scope, "path": f"/{form.get('Action', '')}", "body": body, "form": form}, receive, send)

        return by_action

    async def _serve(self, scope: Scope, receive: Receive, send: Send) -> None:
        if Request(scope).headers.get("x-amz-target") == "TrentService.DescribeKey":
            await self._describe_key(json.loads(scope["body"])["KeyId"])(scope, receive, send)
            return
        action = scope["path"][1:]
        service = "iam" if action in iam.ACTIONS else "ec2"
        try:
            status = 200
            body = wire.answer(service, action, await self._act(service, action, scope))
        except AwsError as error:
            status = error.status
            body = wire.refusal(service, error.code, error.message)
        await Response(body, status, media_type="text/xml")(scope, receive, send)

    def _describe_key(self, key: str) -> Response:
        """Serve DescribeKey, the only emulated KMS action. Every caller has the controller's permissions."""
        account = self.history.now
        if key not in account.keys or not iam.may_controller(account, "kms:DescribeKey"):
            return JSONResponse({"__type": "AccessDeniedException", "message": "Not authorized"}, 400)
        return JSONResponse({"KeyMetadata": {"KeyId": key, "KeyManager": account.keys[key]}})

    async def _act(self, service: str, action: str, scope: Scope) -> Object:
        key = self.keys.check(service, Request(scope).headers, scope["body"], time.time() + scope["state"][SHIFT])
        act = reads.READS.get(action) or _CHANGES.get(action) or iam.ACTIONS.get(action)
        if act is None:
            raise AwsError("InvalidAction", f"The action {action} is not valid for this web service.")
        asked = wire.parse(service, action, scope["form"])
        self._throttle(action)
        if key.role:
            iam.authorize(self.history.ago(self._faults.lag()), key.role, key.instance, f"{service}:{action}", asked)
        elif key == CONTROLLER:
            iam.authorize_controller(self.history.now, f"{service}:{action}", asked)
        if asked.get("DryRun"):
            raise AwsError("DryRunOperation", "Request would have succeeded, but DryRun flag is set.", 412)
        if action in reads.READS:
            answer = act(self.history.ago(max(self._stale, self._faults.read_delay())), asked)
            return bystanders.omitted_from(answer) if self._faults.hides_bystanders() else answer
        if action.startswith(("Get", "List")):
            return act(self.history.now, asked)
        try:
            result = act(self.history.now, asked)
        except AwsError:
            self.history.undo()
            raise
        await self._on_change(action, asked, result, self.history.keep())
        return result

    def _throttle(self, action: str) -> None:
        size, gain = _BUCKETS.get(action, _OF_CHANGES if action in _CHANGES else _OF_READS)
        now = time.monotonic()
        left, at = self._buckets.get(action, (size, now))
        left = min(size, left + gain * (now - at))
        self._buckets[action] = (left - (left >= 1), now)
        if left < 1:
            raise AwsError("RequestLimitExceeded", "Request limit exceeded.", 503)
