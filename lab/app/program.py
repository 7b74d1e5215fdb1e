"""A test web server that can be made to hang, crash or be slow. It runs on the nodes, and answers with their name.

Each file in the directory FAULTS switches one misbehaviour on, and contains a number of seconds.
"""

import os
import signal
import socket
import sys
import time
from contextlib import suppress
from pathlib import Path

FAULTS = Path("/run/app-faults")
PORT = 8088
_TICK = 0.05


def _seconds(behaviour: str, default: float) -> float:
    try:
        return float((FAULTS / behaviour).read_text())
    except (OSError, ValueError):
        return default


def _delay(behaviour: str) -> None:
    """Sleep if the fault `behaviour` (a slow start or stop) is on.

    Creates the file `delaying`, for which tests wait.
    """
    if seconds := _seconds(behaviour, 0):
        (FAULTS / "delaying").touch()
        time.sleep(seconds)


def _stop(*_: object) -> None:
    _delay("slow-stop")
    sys.exit(0)


def main() -> None:
    signal.signal(signal.SIGTERM, _stop)
    _delay("slow-start")
    while (FAULTS / "never-ready").exists():
        time.sleep(_TICK)
    server = socket.create_server(("", PORT))
    server.settimeout(_TICK)
    if address := os.environ.get("NOTIFY_SOCKET"):
        socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"READY=1", address)
    ready = time.monotonic()
    while (uptime := time.monotonic() - ready) <= _seconds("crash-loop", uptime):
        if uptime > _seconds("hang", uptime):
            time.sleep(_TICK)
            continue
        with suppress(OSError), server.accept()[0] as client:
            client.settimeout(1)
            client.recv(4096)
            client.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + socket.gethostname().encode())
    sys.exit(1)


if __name__ == "__main__":
    main()
