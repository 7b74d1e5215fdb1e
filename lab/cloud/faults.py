# SPDX-License-Identifier: GPL-3.0-or-later
"""Fault injection for the emulated cloud APIs: the list of active faults, and the middleware that applies them.

A fault is a JSON object, in which only `effect` is required:

    {"effect": "latency|status|drop|hang|apply_then_fail",
     "service": "api|imds|federation|dns", "method": "PUT", "path": "<regular expression, searched in the path>",
     "node": "<instance name, or 'user' for any other caller>",
     "latency_ms": 0, "jitter_ms": 0,          a delay that precedes any effect
     "status": 500, "code": "InternalServerError", "message": "…",
     "count": 3, "probability": 0.5}

`status` responds with the status and the code. `drop` closes the connection without a response, and `hang` never
responds. `apply_then_fail` executes the request, and then acts like `status` if a status is given, or else like `drop`.
`count` ends the fault after that many hits.

A fault without `service` applies to all services except `dns`. For `dns`, the method is QUERY and the path is the
queried name. `status` responds with SERVFAIL, or with REFUSED or NXDOMAIN if `code` says so; the other failures leave
the query unanswered.

The following effects do not fail single requests. They change the cloud's behaviour until they are cleared.

    {"effect": "clock", "shift_s": 3600, "node": "vr1"}

puts the services' clock ahead, for one node or for all. The skew shows in the Date header of every response, and
applies to the age of signatures, the expiry of tokens and the dates of new tokens.

    {"effect": "iam_lag", "lag_s": 30}

delays IAM changes. A changed dynamic group or policy can be read back at once, but only takes effect after the lag.
Until then, a policy cannot refer to a new group.

    {"effect": "slow_power", "delay_s": 60, "node": "vr1"}

delays the power actions of one instance or of all. An action is accepted at once, but the instance stays STOPPING or
STARTING, and its machine is unaffected. The maximum delay emulates an action that never ends. Clearing the fault ends
the delay.

    {"effect": "slow_turn", "delay_s": 0.5}

delays the data plane. The API reports a private IP's move at once, but its packets still go to the old VNIC.

    {"effect": "stale_reads", "delay_s": 300}

makes every EC2 read return the account as it was that many seconds ago. It only applies to AWS.

    {"effect": "listed_rules"}

makes ListDynamicGroups return each group's rule, as some tenancies do. cloudvip 0.3.0 and older need that.

    {"effect": "all_fields"}

makes OCI's network API send null fields, and the VNIC in its response to a move. cloudvip 0.3.0 and older need both.

    {"effect": "no_bystanders"}

hides the unrelated objects of lab.aws.bystanders, whose missing fields make older cloudvip releases fail.
"""

from __future__ import annotations

import asyncio
import json
import random
import re
import secrets
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import asdict, dataclass, fields, replace
from email.utils import formatdate
from typing import Any, Literal, get_args

from starlette.types import ASGIApp, Message, Receive, Scope, Send

from lab.cloud.http import CALLER, HANG_UP
from lab.cloud.iam import MAX_LAG

Effect = Literal[
    "latency", "status", "drop", "hang", "apply_then_fail", "clock", "iam_lag", "slow_power", "slow_turn",
    "stale_reads", "listed_rules", "all_fields", "no_bystanders",
]  # fmt: skip
Service = Literal["api", "imds", "federation", "dns"]

SHIFT = "lab.shift"
"""Key in the ASGI scope's state: the seconds by which the services' clock is ahead for this caller."""
_MAX_SHIFT = 10 * 365 * 86400.0
# The effects that change the cloud's behaviour rather than single requests, and the keys that each accepts.
_LASTING = {
    "clock": ("shift_s", "node"),
    "iam_lag": ("lag_s",),
    "slow_power": ("delay_s", "node"),
    "slow_turn": ("delay_s",),
    "stale_reads": ("delay_s",),
    "listed_rules": (),
    "all_fields": (),
    "no_bystanders": (),
}
_CODES = {
    400: "InvalidParameter",
    401: "NotAuthenticated",
    404: "NotAuthorizedOrNotFound",
    409: "IncorrectState",
    412: "NoEtagMatch",
    429: "TooManyRequests",
    500: "InternalServerError",
    503: "ServiceUnavailable",
}


@dataclass(frozen=True)
class Fault:
    effect: Effect
    service: Service | None = None
    method: str | None = None
    path: str | None = None
    node: str | None = None
    latency_ms: float = 0.0
    jitter_ms: float = 0.0
    status: int | None = None
    code: str | None = None
    message: str | None = None
    count: int | None = None
    probability: float = 1.0
    shift_s: float = 0.0
    lag_s: float = 0.0
    delay_s: float = 0.0
    id: str = ""
    hits: int = 0

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Fault:
        """Parse and validate a fault. Raises ValueError, which names the key, the value and what was expected."""
        known = {f.name for f in fields(cls)} - {"id", "hits"}
        for key in data:
            if key not in known:
                raise ValueError(f"fault: unknown key {key!r}, expected some of {sorted(known)}")
        if data.get("effect") not in get_args(Effect):
            raise ValueError(f"fault: effect is {data.get('effect')!r}, expected one of {get_args(Effect)}")
        if data.get("service") not in (None, *get_args(Service)):
            raise ValueError(f"fault: service is {data['service']!r}, expected one of {get_args(Service)}")
        try:
            fault = cls(**data)
            re.compile(fault.path or "")
            numbers_fit = (
                fault.latency_ms >= 0
                and fault.jitter_ms >= 0
                and 0 <= fault.probability <= 1
                and (fault.count is None or fault.count > 0)
                and (fault.status is None or 200 <= fault.status <= 599)
                and abs(fault.shift_s) < _MAX_SHIFT
                and 0 <= fault.lag_s <= MAX_LAG
                and 0 <= fault.delay_s <= MAX_LAG
            )
        except (TypeError, re.error) as error:
            raise ValueError(f"fault: {error}") from error
        if not numbers_fit:
            raise ValueError(
                "fault: expected latency_ms and jitter_ms from 0, probability from 0 to 1, count from 1, "
                "status from 200 to 599, shift_s of less than ten years, "
                f"lag_s from 0 to {MAX_LAG:.0f}, delay_s from 0 to {MAX_LAG:.0f}: {dict(data)}"
            )
        given = {f.name for f in fields(cls) if getattr(fault, f.name) != f.default}
        own = _LASTING.get(fault.effect)
        if own is not None and not given <= {"effect", *own}:
            takes = f"only {' and '.join(own)}" if own else "no other key"
            raise ValueError(f"fault: the effect {fault.effect!r} takes {takes}: {dict(data)}")
        for effect, keys in _LASTING.items():
            if own is None and keys and keys[0] in given:
                raise ValueError(f"fault: {keys[0]} is for the effect {effect!r} alone: {dict(data)}")
        return fault

    def to_json(self) -> dict[str, Any]:
        return asdict(self)

    @property
    def spent(self) -> bool:
        return self.count is not None and self.hits >= self.count

    def matches(self, service: str, method: str, path: str, caller: str) -> bool:
        return (
            not self.spent
            and self.effect not in _LASTING
            and (self.service == service or (self.service is None and service != "dns"))
            and (self.method is None or self.method.upper() == method)
            and (self.path is None or re.search(self.path, path) is not None)
            and self.node in (None, caller)
        )


class Faults:
    """The injected faults. Tests replace `chance`, which returns random numbers from 0 to 1, and `sleep`."""

    def __init__(
        self,
        chance: Callable[[], float] = random.random,
        sleep: Callable[[float], Awaitable[None]] = asyncio.sleep,
    ) -> None:
        self._chance = chance
        self.sleep = sleep
        self._faults: dict[str, Fault] = {}

    def add(self, fault: Fault) -> Fault:
        """Append a fault to the list, and return it with a new ID."""
        fault = replace(fault, id=secrets.token_hex(4), hits=0)
        self._faults[fault.id] = fault
        return fault

    def items(self) -> list[Fault]:
        """Return all faults with their hit counts, including those whose `count` is used up."""
        return [*self._faults.values()]

    def clear(self, fault_id: str | None = None) -> int:
        """Remove the fault with this ID, or all faults. Return how many were removed."""
        gone = [k for k in self._faults if fault_id in (None, k)]
        for key in gone:
            del self._faults[key]
        return len(gone)

    def shift(self, caller: str) -> float:
        """Return the seconds by which the services' clock is ahead for this caller."""
        return sum(f.shift_s for f in self.items() if f.node in (None, caller))

    def lag(self) -> float:
        """Return the seconds until a change of a dynamic group or a policy takes effect."""
        return max((f.lag_s for f in self.items()), default=0.0)

    def lists_rules(self) -> bool:
        """Return whether ListDynamicGroups includes the groups' matching rules."""
        return any(f.effect == "listed_rules" for f in self.items())

    def sends_all_fields(self) -> bool:
        """Return whether the network API's responses have the fields that Oracle omits."""
        return any(f.effect == "all_fields" for f in self.items())

    def hides_bystanders(self) -> bool:
        """Return whether EC2 omits the unrelated objects of lab.aws.bystanders."""
        return any(f.effect == "no_bystanders" for f in self.items())

    def power_delay(self, instance: str) -> float:
        """Return the seconds between accepting a power action of this instance and carrying it out."""
        return max(
            (f.delay_s for f in self.items() if f.effect == "slow_power" and f.node in (None, instance)), default=0.0
        )

    def turn_delay(self) -> float:
        """Return the seconds for which a moved private IP's packets still go to its old VNIC."""
        return max((f.delay_s for f in self.items() if f.effect == "slow_turn"), default=0.0)

    def read_delay(self) -> float:
        """Return the seconds by which EC2's reads lag behind its writes."""
        return max((f.delay_s for f in self.items() if f.effect == "stale_reads"), default=0.0)

    def take(self, service: str, method: str, path: str, caller: str) -> tuple[float, Fault | None]:
        """Match a request against the injected faults.

        Return its delay in seconds, and the fault that fails it, if any.

        The latencies of the matching faults add up, until one has an effect other than `latency`. The hit count of each
        of these faults is incremented.
        """
        wait = 0.0
        for fault in self.items():
            if not fault.matches(service, method, path, caller) or self._chance() >= fault.probability:
                continue
            self._faults[fault.id] = replace(fault, hits=fault.hits + 1)
            wait += (fault.latency_ms + fault.jitter_ms * self._chance()) / 1000
            if fault.effect != "latency":
                return wait, fault
        return wait, None


async def _nothing(_message: Message) -> None:
    """Discard an ASGI message, so that the client never gets the response."""


def _json_error(status: int, code: str | None, message: str) -> tuple[bytes, bytes]:
    return b"application/json", json.dumps(
        {"code": code or _CODES.get(status, "UnknownError"), "message": message}
    ).encode()


class FaultMiddleware:
    """Injects faults into an ASGI application and adds the Date header. Needs CALLER in the scope's state.

    `error_body` builds the content type and the body of an error response from its status, code and message.
    """

    def __init__(
        self,
        app: ASGIApp,
        faults: Faults,
        service_of: Callable[[str], str],
        clock: Callable[[], float] = time.time,
        error_body: Callable[[int, str | None, str], tuple[bytes, bytes]] = _json_error,
    ) -> None:
        self._error_body = error_body
        self._app = app
        self._faults = faults
        self._service_of = service_of
        self._clock = clock

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        shift = scope["state"][SHIFT] = self._faults.shift(scope["state"][CALLER])

        async def dated(message: Message) -> None:
            if message["type"] == "http.response.start":
                date = formatdate(self._clock() + shift, usegmt=True)
                message = {**message, "headers": [*message["headers"], (b"date", date.encode())]}
            await send(message)

        await self._inject(scope, receive, dated)

    async def _inject(self, scope: Scope, receive: Receive, send: Send) -> None:
        path = scope["path"]
        wait, fault = self._faults.take(self._service_of(path), scope["method"], path, scope["state"][CALLER])
        if wait > 0:
            await self._faults.sleep(wait)
        if fault is None:
            await self._app(scope, receive, send)
            return
        if fault.effect == "apply_then_fail":
            await self._app(scope, receive, _nothing)
        if fault.effect == "hang":
            while (await receive())["type"] != "http.disconnect":
                pass
        elif fault.effect == "drop" or (fault.effect == "apply_then_fail" and fault.status is None):
            scope["extensions"][HANG_UP]["call"]()
            # Wait for the disconnect: otherwise uvicorn would report that the application sent no response.
            while (await receive())["type"] != "http.disconnect":
                pass
        else:
            await self._answer(fault, send)

    async def _answer(self, fault: Fault, send: Send) -> None:
        status = fault.status or 500
        kind, body = self._error_body(status, fault.code, fault.message or f"Injected by the lab ({fault.id}).")
        headers = [(b"content-type", kind), (b"content-length", str(len(body)).encode())]
        await send({"type": "http.response.start", "status": status, "headers": headers})
        await send({"type": "http.response.body", "body": body})
