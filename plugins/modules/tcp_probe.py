#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: tcp_probe
short_description: Hold TCP connections open, and count those that survive (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Run it with C(async) on two hosts, first as the server. Each writes C(open) into its O(file) when it is ready, or
    C(failed). Delete the client's file to count the surviving connections, and the server's file to stop the server.
  - Only the server sends data, once a second on each connection. A packet from the client would let a router recreate a
    lost connection-tracking entry, and hide the loss.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  address:
    description: The server's IPv4 address.
    type: str
    required: true
  port:
    description: The server's TCP port.
    type: int
    required: true
  count:
    description: How many connections to open. Without this option, the module runs as the server.
    type: int
  file:
    description: An empty file. The module never creates it.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Hold connections open
  cloudvip.ha.tcp_probe:
    address: 192.0.2.10
    port: 7007
    count: 100
    file: /tmp/holding
  async: 600
  poll: 0
"""

RETURN = r"""
opened:
  description: How many connections were opened.
  returned: with O(count)
  type: int
survived:
  description: How many of the connections still delivered data at the end.
  returned: with O(count)
  type: int
"""

import contextlib
import os
import resource
import select
import selectors
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, List, Sequence, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._unexpected import run_module

# Seconds to wait for the connections to recover. TCP's back-off can delay a retransmission by as long as the outage.
_RECOVERY_TIMEOUT = 60.0
# OPEN_MAX of macOS, which refuses a higher soft limit of open files although its hard limit is infinite.
_OPEN_MAX = 10240
# How many connections to open in parallel, as each takes a round trip. This fits the smallest usual backlog, 128.
_AT_ONCE = 64


def allow_many_files() -> None:
    """Raise the soft limit of open files as far as the system permits."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    try:
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    except (ValueError, OSError):
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, _OPEN_MAX), hard))


def connect(where: Tuple[str, int], count: int) -> List[socket.socket]:
    """Open `count` TCP connections. Raises OSError."""
    # Open the first connection alone, so that a closed port fails at once.
    first = socket.create_connection(where, 10)
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        return [first, *pool.map(lambda _: socket.create_connection(where, 10), range(count - 1))]


def serve(listener: socket.socket, keep_running: Callable[[], bool]) -> None:
    """Accept connections, and send one byte per second on each, as long as `keep_running` returns true."""
    clients: List[socket.socket] = []
    due = time.monotonic()
    while keep_running():
        if select.select([listener], [], [], max(0.0, due - time.monotonic()))[0]:
            clients.append(listener.accept()[0])
        if time.monotonic() >= due:
            due = time.monotonic() + 1
            for client in clients:
                with contextlib.suppress(OSError):
                    client.send(b".", socket.MSG_DONTWAIT)


def survivors(connections: Sequence[socket.socket], seconds: float = _RECOVERY_TIMEOUT) -> int:
    """Return how many connections deliver two new bytes, which proves that they work in both directions.

    The server's TCP sends the second byte only after the first was acknowledged.
    """
    count = 0
    end = time.monotonic() + seconds
    with selectors.DefaultSelector() as waiting:
        for connection in connections:
            # Count down three reads: the first only drains the bytes that were already buffered.
            waiting.register(connection, selectors.EVENT_READ, 3)
        while waiting.get_map() and time.monotonic() < end:
            for key, _events in waiting.select(end - time.monotonic()):
                waiting.unregister(key.fd)
                with contextlib.suppress(OSError):
                    if os.read(key.fd, 65536):
                        count += key.data == 1
                        if key.data > 1:
                            waiting.register(key.fileobj, selectors.EVENT_READ, key.data - 1)
    return count


def _write_state(path: str, state: str) -> None:
    with contextlib.suppress(FileNotFoundError), open(path, "r+", encoding="utf-8") as stream:
        stream.write(state)


def _listen(where: Tuple[str, int]) -> socket.socket:
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(where)
    listener.listen(1024)
    return listener


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "required": True},
            "port": {"type": "int", "required": True},
            "count": {"type": "int"},
            "file": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    where = (module.params["address"], module.params["port"])
    count = module.params["count"]
    path = module.params["file"]
    allow_many_files()
    try:
        sockets = connect(where, count) if count else [_listen(where)]
    except OSError as error:
        _write_state(path, "failed")
        module.fail_json(msg="cannot {} {}:{}: {}".format("connect to" if count else "listen at", *where, error))
    _write_state(path, "open")
    if not count:
        serve(sockets[0], lambda: os.path.exists(path))
        module.exit_json(changed=False)
    while os.path.exists(path):
        time.sleep(0.2)
    module.exit_json(changed=False, opened=count, survived=survivors(sockets))


if __name__ == "__main__":
    run_module(main)
