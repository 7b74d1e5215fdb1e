# SPDX-License-Identifier: GPL-3.0-or-later
"""Serve an OpenStack WSGI application on an inherited socket until stdin closes: serve.py MODULE DESCRIPTOR."""

from __future__ import annotations

import importlib
import os
import socket
import sys
import threading

import waitress


def _end_with_parent() -> None:
    os.read(sys.stdin.fileno(), 1)
    os._exit(0)


def main() -> None:
    module, descriptor = sys.argv[1:]
    # Remove this script's command-line arguments, because oslo.config would try to parse them.
    del sys.argv[1:]
    threading.Thread(target=_end_with_parent, daemon=True).start()
    application = importlib.import_module(module).application
    waitress.serve(
        application,
        sockets=[socket.socket(fileno=int(descriptor))],
        ident=None,
        # Use one thread: SQLite rejects a second writer, which Neutron reports as HTTP 500.
        threads=1,
        # Raise the connection limit: clients keep their connections open, and one beyond the limit would wait for
        # minutes. select() cannot handle that many, so use poll().
        connection_limit=10_000,
        asyncore_use_poll=True,
    )


if __name__ == "__main__":
    main()
