# SPDX-License-Identifier: GPL-3.0-or-later
"""A service for the nodes, and a web hook on the lab's client that receives their notifications."""

from __future__ import annotations

import contextlib
import json
import socket
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

from lab import paths
from lab.fabric import ns

# The subnet's security list lets this port through.
HOOK = ("10.10.1.100", 22)
UNIT = "[Service]\\nExecStart=/usr/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n"
# The path of a web hook is a secret.
SECRET = "canary-7f3a"
SERVICE = {"cloudvip_services": [{"name": "site", "unit": "web"}]}
WEB_HOOK = {"cloudvip_notify": [{"url": f"http://{HOOK[0]}:{HOOK[1]}/{SECRET}"}]}


class Hook(HTTPServer):
    """A web hook on the lab's client. It collects the events that it receives."""

    def __init__(self) -> None:
        super().__init__(HOOK, Request, bind_and_activate=False)
        self.socket.close()
        self.socket = ns.socket_in(paths.client_netns("client"), socket.AF_INET, socket.SOCK_STREAM)
        self.server_bind()
        self.server_activate()
        self.events: list[dict[str, Any]] = []

    def summaries(self, since: float = 0) -> list[str]:
        events = [event for event in self.events if event["at"] >= since]
        return sorted(f"{event['event']} {event.get('peer') or event['node']}" for event in events)


class Request(BaseHTTPRequestHandler):
    server: Hook

    def do_POST(self) -> None:
        self.server.events.append(json.loads(self.rfile.read(int(self.headers["content-length"]))))
        self.send_response(204)
        self.end_headers()


@contextlib.contextmanager
def listening() -> Iterator[Hook]:
    with Hook() as hook:
        threading.Thread(target=hook.serve_forever, daemon=True).start()
        yield hook
        hook.shutdown()


def install_service(cluster, node: str) -> None:
    """Give a node the service, which runs there as after the installation of a package."""
    cluster.sh(node, f"printf '{UNIT}' >/etc/systemd/system/web.service && systemctl enable --now web")


def pid(cluster, node: str) -> int:
    """Return the PID of the service on a node, or 0 if it does not run there."""
    return int(cluster.sh(node, "systemctl show --property=MainPID --value web"))
