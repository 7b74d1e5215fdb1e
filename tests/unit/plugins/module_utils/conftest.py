# SPDX-License-Identifier: GPL-3.0-or-later
"""A metadata service on the loopback interface."""

import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest


class Service:
    """A fake metadata service that serves `bodies`, and records the requests in `asked`."""

    def __init__(self) -> None:
        self.bodies: dict[str, str] = {}
        self.failures: list[int] = []
        self.asked: list[tuple[str, str | None]] = []
        service = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                service.asked.append((self.path, self.headers.get("Authorization")))
                status = service.failures.pop(0) if service.failures else 200
                body = service.bodies.get(self.path)
                self.send_response(404 if body is None else status)
                self.end_headers()
                if body is not None and status == 200:
                    self.wfile.write(body.encode())

            def log_message(self, *_: object) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.origin = f"http://127.0.0.1:{self.server.server_port}"


@pytest.fixture
def service() -> Iterator[Service]:
    service = Service()
    threading.Thread(target=service.server.serve_forever, args=(0.01,), daemon=True).start()
    yield service
    service.server.shutdown()
    service.server.server_close()
