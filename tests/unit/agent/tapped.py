# SPDX-License-Identifier: GPL-3.0-or-later
"""Intercept the node vr1's calls to the emulated OCI, to record them and to inject responses."""

from __future__ import annotations

import json
import shutil
import threading
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from ipaddress import ip_address
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from cloudvip.base.clock import Clock
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.transport import Endpoint, Response

from lab.cloud.auth import Request
from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.cloud.state.objects import Ipv6, PrivateIp
from lab.cloud.testing import Running
from lab.topology import ocid
from tests.unit.agent.fakes import OTHER_VNIC, POD1, POD1_V6, TRANSIT

_SEND = Endpoint.call


@dataclass
class Call:
    """A request that the node has sent to the API."""

    method: str
    path: str
    query: dict[str, list[str]]
    body: Any
    request: Request


@dataclass
class Fault:
    """A response that replaces the real one for the next `count` matching calls.

    If `token` is set, only calls that are signed with that token match.
    """

    method: str
    path: str
    status: int
    body: Any = None
    headers: dict[str, str] = field(default_factory=dict)
    count: int = 1
    token: str = ""


class TappedCloud:
    """The emulated OCI, in which vr1 may manage the network. At first, another node has TRANSIT, POD1 and POD1_V6.

    The cloud's time is that of `clock` plus `ahead` seconds.
    """

    def __init__(self, lab: Running, directory: Path) -> None:
        self.lab = lab
        self.url = lab.url
        self.ca_file = Path(shutil.copy(lab.pki.ca_file, directory / "ca.pem"))
        self.clock = Clock()
        self.ahead = 0.0
        self.calls: list[Call] = []
        self.metadata_calls: list[str] = []
        self.faults: list[Fault] = []
        self.down = self.metadata_down = False
        self._lock = threading.Lock()
        lab.reset()
        lab.call(lab.cloud.iam.create_dynamic_group, "vr1", f"instance.id = '{ocid('instance', 'vr1')}'", "vr1")
        statement = f"allow dynamic-group vr1 to manage virtual-network-family in compartment id {COMPARTMENT_ID}"
        lab.call(lab.cloud.iam.create_policy, COMPARTMENT_ID, "vr1", "vr1", [statement])
        for vip in (TRANSIT, POD1, POD1_V6):
            self.create(vip, OTHER_VNIC)

    def now(self) -> float:
        return self.clock.now() + self.ahead

    def settings(self) -> dict[str, Any]:
        """The `oci` part of the node's configuration."""
        return {
            "tenancy_id": TENANCY_ID,
            "instance_id": ocid("instance", "vr1"),
            "endpoint": self.url,
            "federation_endpoint": self.lab.federation_endpoint,
            "ca_bundle": str(self.ca_file),
            "metadata_url": self.lab.metadata_url("vr1"),
        }

    def of(self, method: str, path: str) -> list[Call]:
        """Return the recorded calls with this method whose path contains `path`."""
        return [call for call in self.calls if call.method == method and path in call.path]

    def vnic_of(self, vip: dict[str, Any]) -> str | None:
        """The VNIC that has a VIP."""
        return self._object(vip).vnic_id

    def create(self, vip: dict[str, Any], vnic_id: str | None = None, is_primary: bool = False) -> None:
        """Create a VIP's private IP or IPv6 object, with the OCID that the VIP names."""
        kind = Ipv6 if ":" in vip["address"] else PrivateIp
        place = {"address": ip_address(vip["address"]), "subnet_id": vip["subnet_id"], "vnic_id": vnic_id}
        names = {"id": vip["private_ip_id"], "display_name": vip["name"]}
        if is_primary:
            place["is_primary"] = True
        self._store(vip, kind(**place, **names, lifetime="RESERVED", time_created="2026-01-01T00:00:00.000Z"))

    def move(self, vip: dict[str, Any], vnic_id: str | None) -> None:
        """Assign a VIP to a VNIC directly in the cloud, without the node's knowledge."""
        self._store(vip, replace(self._object(vip), vnic_id=vnic_id))

    def delete(self, vip: dict[str, Any]) -> None:
        self._store(vip, None)

    def _object(self, vip: dict[str, Any]) -> PrivateIp | Ipv6:
        return {**self.lab.cloud.private_ips, **self.lab.cloud.ipv6s}[vip["private_ip_id"]]

    def _store(self, vip: dict[str, Any], record: PrivateIp | Ipv6 | None) -> None:
        """Write the cloud's state directly: the API would choose the OCID, and the lab's subnets are too small."""
        table = "ipv6s" if ":" in vip["address"] else "private_ips"

        def store() -> None:
            records = {**getattr(self.lab.cloud, table), vip["private_ip_id"]: record}
            parts = vars(self.lab.cloud)
            parts["_state"] = replace(parts["_state"], **{table: {k: v for k, v in records.items() if v}})

        self.lab.call(store)

    def send(
        self,
        endpoint: Endpoint,
        method: str,
        target: str,
        headers: dict[str, str],
        body: bytes,
        timeout: float,
        abort_reason: Callable[[], str] = str,
    ) -> Response:
        """Replacement for Endpoint.call that records the call and applies the faults."""
        if endpoint.netloc == urlsplit(self.lab.metadata_url("vr1")).netloc:
            self.metadata_calls.append(target)
            if self.metadata_down or self.down:
                return Response(404, {}, b"")
        # Threads left over from an earlier test call the same cloud. Their different CA path identifies them.
        if vars(endpoint)["_ca_bundle"] != str(self.ca_file):
            return _SEND(endpoint, method, target, headers, body, timeout, abort_reason)
        if self.down:
            raise CloudError(ErrorKind.RETRYABLE, f"{endpoint.netloc}: Connection refused")
        url, request = urlsplit(target), Request(method, target, headers, body)
        call = Call(method, url.path, parse_qs(url.query), json.loads(body or "null"), request)

        def record() -> str:
            refusal = abort_reason()
            if not refusal:
                self.calls.append(call)
            return refusal

        with self._lock:
            faults = (f for f in self.faults if f.token in str(headers))
            fault = next((f for f in faults if f.count and f.method == method and f.path in target), None)
            if fault:
                fault.count -= 1
        if fault is None:
            return _SEND(endpoint, method, target, headers, body, timeout, record)
        if refusal := record():
            raise CloudError(ErrorKind.FATAL, refusal)
        return Response(fault.status, fault.headers, json.dumps(fault.body).encode())
