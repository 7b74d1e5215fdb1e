# SPDX-License-Identifier: GPL-3.0-or-later
"""An OpenStack control plane with its own databases: Keystone, Neutron, and authentication for the emulated Nova."""

from __future__ import annotations

import contextlib
import shutil
import socket
import sqlite3
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path

from openstack.connection import Connection

from lab.openstack import clouds
from lab.openstack.compute import VERSION, Gate
from lab.openstack.process import Process, configure, listen, url
from lab.openstack.seed import seed

_DATABASES = ("keystone.sqlite", "neutron.sqlite")


class Plane:
    """A running control plane that keeps its files in the empty `directory`. `clouds` is the path of its clouds.yaml.

    :param identity: the listening socket for Keystone
    :param network: the listening socket for Neutron
    :param compute: the socket that the catalogue lists for Nova; the caller serves it, and authenticates with `gate`
    :param variables: environment variables for Neutron's driver
    """

    def __init__(
        self,
        directory: Path,
        identity: socket.socket,
        network: socket.socket,
        compute: socket.socket,
        **variables: str,
    ) -> None:
        origin = seed()
        endpoints = {"identity": f"{url(identity)}/v3", "network": url(network), "compute": url(compute) + VERSION}
        configure(directory, origin, endpoints["identity"])
        for name in _DATABASES:
            shutil.copy(origin / name, directory)
        _set_endpoints(directory / "keystone.sqlite", endpoints)
        self.clouds = directory / "clouds.yaml"
        clouds.write(self.clouds, url(identity))
        self._neutron_database = directory / "neutron.sqlite"
        self._connections: dict[str, Connection] = {}
        self.compute = compute
        gate = listen()
        self.gate = Gate(gate.getsockname())
        self.processes = {
            "Keystone": Process("keystone", directory, origin, identity),
            "Neutron": Process("neutron", directory, origin, network, **variables),
            "the gate of Nova": Process("gate", directory, origin, gate, "cloudvip_gate"),
        }

    def wait(self) -> None:
        """Wait until all processes respond. Raises OpenStackError."""
        for process in self.processes.values():
            process.wait()

    def stop(self) -> None:
        for process in self.processes.values():
            process.stop()

    def connect(self, cloud: str) -> Connection:
        """Return the cached SDK connection for an entry of clouds.yaml."""
        if cloud not in self._connections:
            self._connections[cloud] = clouds.connect_as(self.clouds, cloud)
        return self._connections[cloud]

    def save(self, name: str = "first") -> None:
        """Save a snapshot of Neutron's database under a name, for `restore`."""
        _copy(self._neutron_database, self._saved(name))

    def restore(self, name: str = "first") -> None:
        """Replace Neutron's database with the snapshot that `save` has stored under this name."""
        _copy(self._saved(name), self._neutron_database)

    def dump(self) -> dict[str, bytes]:
        """The content of Keystone's and Neutron's databases."""
        with tempfile.TemporaryDirectory() as scratch:
            for name in _DATABASES:
                _copy(self._neutron_database.with_name(name), Path(scratch, name))
            return {name: Path(scratch, name).read_bytes() for name in _DATABASES}

    def load(self, dumped: Mapping[str, bytes]) -> None:
        """Replace both databases with the dump of a control plane at the same addresses."""
        with tempfile.TemporaryDirectory() as scratch:
            for name in _DATABASES:
                Path(scratch, name).write_bytes(dumped[name])
                _copy(Path(scratch, name), self._neutron_database.with_name(name))

    def _saved(self, name: str) -> Path:
        return self._neutron_database.with_name(f"neutron.{name}")


def _set_endpoints(database: Path, urls: dict[str, str]) -> None:
    with contextlib.closing(sqlite3.connect(database)) as keystone, keystone:
        for kind, where in urls.items():
            keystone.execute(
                "update endpoint set url = ? where service_id in (select id from service where type = ?)", (where, kind)
            )


def _copy(source: Path, target: Path) -> None:
    """Copy a database while a server uses it."""
    with contextlib.closing(sqlite3.connect(source)) as old, contextlib.closing(sqlite3.connect(target)) as new:
        old.backup(new)


@contextlib.contextmanager
def running(directory: Path) -> Iterator[Plane]:
    """Run a control plane on free loopback ports for the duration of the block."""
    plane = Plane(directory, listen(), listen(), listen())
    try:
        plane.wait()
        yield plane
    finally:
        plane.stop()
