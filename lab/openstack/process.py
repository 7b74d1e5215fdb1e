# SPDX-License-Identifier: GPL-3.0-or-later
"""Configure and run Keystone and Neutron as child processes."""

from __future__ import annotations

import contextlib
import socket
import subprocess
import time
from importlib import resources
from pathlib import Path
from string import Template

from lab.openstack import installation
from lab.openstack.installation import OpenStackError

_START_SECONDS = 120
_STOP_SECONDS = 10


def listen(address: str = "127.0.0.1", port: int = 0) -> socket.socket:
    """Return a listening TCP socket. Port 0 selects any free port."""
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((address, port))
    listener.listen(128)
    return listener


def url(listener: socket.socket) -> str:
    """Return the HTTP URL of a listening socket."""
    address, port = listener.getsockname()
    return f"http://{address}:{port}"


def configure(directory: Path, seed: Path, identity: str) -> None:
    """Write keystone.conf and neutron.conf, for databases in `directory` and Keystone at the URL `identity`."""
    values = {"directory": directory, "seed": seed, "venv": installation.programs(), "identity": identity}
    (directory / "tmp").mkdir()
    for name in ("keystone.conf", "neutron.conf"):
        template = resources.files("lab.openstack.programs").joinpath(name).read_text(encoding="utf-8")
        (directory / name).write_text(Template(template).substitute(values), encoding="utf-8")


class Process:
    """An OpenStack server process. It takes over `listener`, so early clients wait until the server is ready.

    :param module: the WSGI module to serve; by default `<name>.wsgi.api`
    """

    def __init__(
        self, name: str, directory: Path, seed: Path, listener: socket.socket, module: str = "", **variables: str
    ) -> None:
        self._log = directory / f"{name}.out"
        self._address = listener.getsockname()
        # Neutron writes files to TMPDIR that mark its current start-up, so each Neutron instance needs its own TMPDIR.
        settings = {
            f"OS_{name.upper()}_CONFIG_DIR": str(directory),
            f"OS_{name.upper()}_CONFIG_FILES": f"{name}.conf",
            "TMPDIR": str(directory / "tmp"),
            **variables,
        }
        python = installation.programs() / "bin/python"
        serve = seed / "programs/serve.py"
        with listener, self._log.open("ab") as output:
            self.process = subprocess.Popen(
                [str(python), str(serve), module or f"{name}.wsgi.api", str(listener.fileno())],
                stdin=subprocess.PIPE, stdout=output, stderr=output, pass_fds=[listener.fileno()],
                env={**installation.environment(), **settings},
            )  # fmt: skip

    def wait(self) -> None:
        """Wait until the server responds. Raises OpenStackError with the end of its log."""
        deadline = time.monotonic() + _START_SECONDS
        with contextlib.suppress(OSError), socket.create_connection(self._address, _START_SECONDS) as connection:
            connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
            if connection.recv(1):
                return
        why = "ended" if time.monotonic() < deadline else f"did not answer within {_START_SECONDS} s"
        words = self._log.read_text(encoding="utf-8", errors="replace").strip().splitlines()[-5:]
        raise OpenStackError("\n".join([f"{self._log.stem} {why}:", *words]))

    def stop(self) -> None:
        """Stop the server by closing its standard input, and kill it if it does not exit in time."""
        assert self.process.stdin
        self.process.stdin.close()
        try:
            self.process.wait(_STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
