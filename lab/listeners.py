# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the lab's HTTP servers, such as the cloud's API, inside the network namespace of the emulated network."""

from __future__ import annotations

import socket
from functools import partial

from lab import paths
from lab.cloud.http import Server
from lab.fabric import ns
from lab.site import Service


def listen(address: str, port: int) -> socket.socket:
    """Return a TCP socket that listens on an address in the emulated network's namespace."""
    listener = ns.socket_in(paths.VCN_NETNS, socket.AF_INET, socket.SOCK_STREAM)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((address, port))
    listener.listen(512)
    return listener


def served(name: str, server: Server, listener: socket.socket) -> Service:
    """Wrap a server and its socket as a Service of the lab's daemon."""
    return Service(name, server.serve([listener]), partial(setattr, server, "should_exit", True))


def web(name: str, server: Server, address: str, port: int) -> Service:
    """Return a Service of the lab's daemon that runs an HTTP server in the emulated network's namespace."""
    return served(name, server, listen(address, port))
