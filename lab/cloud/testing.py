# SPDX-License-Identifier: GPL-3.0-or-later
"""Serve the emulated OCI on loopback in a thread, for tests of its clients.

with running(load("vrouters"), tmp_path) as lab:
    client = oci.core.VirtualNetworkClient(lab.sdk_config, service_endpoint=lab.url)
    os.environ["OCI_METADATA_BASE_URL"] = lab.metadata_url("vr1")
"""

from __future__ import annotations

import asyncio
import contextlib
import socket
import threading
from collections.abc import Callable, Coroutine, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

from lab.cloud.api import create_api
from lab.cloud.auth import TOKEN_TTL, Authenticator
from lab.cloud.faults import Fault, Faults
from lab.cloud.http import Server, server
from lab.cloud.imds import create_imds
from lab.cloud.names import ADMINISTRATOR_ID, TENANCY_ID
from lab.cloud.pki import Pki, ensure
from lab.cloud.state import Cloud, Effects, NullEffects
from lab.topology import REGION, Topology

_T = TypeVar("_T")


@dataclass
class Running:
    """A test's handle on a running emulated OCI.

    `url` is the base URL of all services, and `events` the request log (see lab.cloud.http.Events). `sdk_config`
    authenticates as the administrator. In `sdk_config_file`, the default profile is the controller, and `admin` the
    administrator. With TLS, clients must trust `pki.ca_file` (REQUESTS_CA_BUNDLE). `plain_port` serves the same API
    without TLS.
    """

    url: str
    plain_port: int
    cloud: Cloud
    pki: Pki
    authenticator: Authenticator
    effects: Effects
    events: list[dict[str, Any]]
    sdk_config: dict[str, str]
    sdk_config_file: Path
    faults: Faults
    _metadata_urls: dict[str, str]
    _loop: asyncio.AbstractEventLoop
    _servers: list[Server]

    @property
    def federation_endpoint(self) -> str:
        return f"{self.url}/v1/x509"

    def metadata_url(self, instance: str) -> str:
        """Return the base URL (…/opc/v2) of an instance's metadata service. Raises KeyError."""
        return self._metadata_urls[instance]

    def do(self, change: Coroutine[Any, Any, _T]) -> _T:
        """Run one of the cloud's coroutines from the test's thread and give its result."""
        return asyncio.run_coroutine_threadsafe(change, self._loop).result(timeout=10)

    def call(self, function: Callable[..., _T], *args: Any) -> _T:
        """Run a plain function in the cloud's thread, such as cloud.set_instance_state."""

        async def run() -> _T:
            return function(*args)

        return self.do(run())

    def fault(self, **fault: Any) -> Fault:
        """Inject a fault. The keywords are the JSON keys described in lab.cloud.faults."""
        return self.call(self.faults.add, Fault.from_json(fault))

    def hang_up(self) -> None:
        """Clear the faults, abort all connections, and wait until their requests have ended and are in `events`."""

        async def abort() -> None:
            self.faults.clear()
            states = [each.server_state for each in self._servers]
            for connection in [each for state in states for each in state.connections]:
                connection.transport.abort()
            await asyncio.gather(*(task for state in states for task in state.tasks))

        self.do(abort())

    def reset(self) -> None:
        """Restore the cloud's initial state, and clear the faults and the events."""
        self.do(self.cloud.reset())
        for instance in self.cloud.topology.instances:
            self.call(self.cloud.set_instance_state, instance.name, "RUNNING")
        self.call(self.faults.clear)
        self.call(self.events.clear)

    def remember(self) -> Callable[[], None]:
        """Take a snapshot of the cloud, and return a function that restores it any number of times."""
        parts = (self.cloud, self.cloud.iam)
        kept = [_copy(vars(part)) for part in parts]

        def restore() -> None:
            for part, attributes in zip(parts, kept, strict=True):
                vars(part).update(_copy(attributes))

        return lambda: self.call(restore)


def _copy(attributes: dict[str, Any]) -> dict[str, Any]:
    """Copy an object's attributes. A shallow copy of each dictionary suffices, because the records are immutable."""
    return {name: dict(value) if isinstance(value, dict) else value for name, value in attributes.items()}


def _always(name: str) -> Callable[[str], str]:
    return lambda _address: name


def _listener() -> socket.socket:
    listener = socket.create_server(("127.0.0.1", 0))
    listener.setblocking(False)
    return listener


@contextlib.contextmanager
def running(
    topology: Topology,
    base: Path,
    *,
    tls: bool = False,
    effects: Effects | None = None,
    token_ttl: float = TOKEN_TTL,
) -> Iterator[Running]:
    """Serve the topology's cloud on 127.0.0.1: the API on one port, the metadata service of each instance on its own.

    Keys and the SDK's configuration are written below `base`. Tests that share it avoid generating the keys again.
    """
    pki = ensure(base, topology)
    effects = effects or NullEffects()
    events: list[dict[str, Any]] = []
    loop = asyncio.new_event_loop()
    cloud = Cloud(topology, effects, events.append)
    authenticator = Authenticator(cloud, pki, token_ttl=token_ttl)
    faults = Faults()
    certificate = (pki.server_certificate_file, pki.server_key_file) if tls else (None, None)
    listeners = {name: _listener() for name in ("", "plain", *(i.name for i in topology.instances))}
    api = create_api(cloud, authenticator, faults)
    servers = {"": server(api, *certificate), "plain": server(api)}
    for instance in topology.instances:
        imds = create_imds(cloud, pki, faults, _always(instance.name))
        servers[instance.name] = server(imds)
    urls = {name: f"127.0.0.1:{listener.getsockname()[1]}" for name, listener in listeners.items()}
    lab = Running(
        url=f"{'https' if tls else 'http'}://{urls['']}",
        plain_port=listeners["plain"].getsockname()[1],
        cloud=cloud,
        pki=pki,
        authenticator=authenticator,
        effects=effects,
        events=events,
        sdk_config={
            "user": ADMINISTRATOR_ID,
            "fingerprint": pki.user_fingerprint,
            "tenancy": TENANCY_ID,
            "region": REGION,
            "key_file": str(pki.sdk_config_file.parent / "api_key.pem"),
        },
        sdk_config_file=pki.sdk_config_file,
        faults=faults,
        _metadata_urls={i.name: f"http://{urls[i.name]}/opc/v2" for i in topology.instances},
        _loop=loop,
        _servers=[*servers.values()],
    )

    async def serve() -> None:
        await asyncio.gather(*(s.serve(sockets=[listeners[name]]) for name, s in servers.items()))

    thread = threading.Thread(target=loop.run_until_complete, args=(serve(),), name="lab-cloud")
    thread.start()
    try:
        # No need to wait for the servers: the sockets already listen, so an early connection is queued.
        yield lab
    finally:
        for each in servers.values():
            each.should_exit = True
        thread.join()
        loop.close()
