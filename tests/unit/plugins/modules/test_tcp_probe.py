# SPDX-License-Identifier: GPL-3.0-or-later
"""The module tcp_probe on a controller that is a Mac, or far from the server."""

import resource
import socket
import threading

from ansible_collections.cloudvip.ha.plugins.modules import tcp_probe


def test_macos_gets_the_highest_limit_of_open_files_that_it_accepts(monkeypatch):
    limits = [(256, 2**63 - 1)]

    def setrlimit(_kind, wanted):
        if wanted[0] > 10240:
            raise ValueError("current limit exceeds maximum limit")
        limits.append(wanted)

    monkeypatch.setattr(resource, "getrlimit", lambda _: limits[-1])
    monkeypatch.setattr(resource, "setrlimit", setrlimit)

    tcp_probe.allow_many_files()

    assert limits[-1][0] == 10240


def test_connections_are_opened_concurrently(monkeypatch):
    together, opened = threading.Barrier(50, timeout=20), []

    def create_connection(where, _timeout):
        opened.append(where)
        return together.wait() if len(opened) > 1 else None

    monkeypatch.setattr(socket, "create_connection", create_connection)

    assert len(tcp_probe.connect(("192.0.2.10", 7007), 51)) == 51
