# SPDX-License-Identifier: GPL-3.0-or-later
"""A UDP echo server that identifies its host: a reply is the payload, a space and the host name.

This file runs unchanged on every node (standard library only, Python 3.6) and for every client. It listens on all
addresses, so that it also serves a VIP that is added later. It sets each reply's source to the request's destination,
because the kernel would choose the primary address instead of the VIP.
"""

import argparse
import contextlib
import select
import socket
import struct
import threading

PORT = 7
# The socket module only defines IP_PKTINFO from Python 3.14 on.
_IP_PKTINFO = 8
# struct in_pktinfo: interface index, the local address, the packet's destination address.
_PKTINFO = struct.Struct("=I4s4s")
# struct in6_pktinfo: the packet's destination address, interface index.
_PKTINFO6 = struct.Struct("=16sI")
_MAX_PAYLOAD = 2048
_POLL_SECONDS = 0.5


def bind(sock: socket.socket, address: str = "0.0.0.0", port: int = PORT) -> socket.socket:
    """Make a UDP socket ready for `serve` and return it. Raises OSError when the address or port is taken."""
    if sock.family == socket.AF_INET6:
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
    else:
        sock.setsockopt(socket.IPPROTO_IP, _IP_PKTINFO, 1)
    sock.bind((address, port))
    return sock


def serve(sock: socket.socket, name: str, stop: "threading.Event | None" = None) -> None:
    """Reply with `name` until `stop` is set, which is checked twice a second. Without `stop`, serve forever."""
    suffix = b" " + name.encode()
    while stop is None or not stop.is_set():
        readable, _, _ = select.select([sock], [], [], _POLL_SECONDS)
        if readable:
            _answer(sock, suffix)


def _answer(sock: socket.socket, suffix: bytes) -> None:
    payload, ancillary, _, peer = sock.recvmsg(_MAX_PAYLOAD, socket.CMSG_SPACE(_PKTINFO6.size))
    source = [
        (level, kind, _PKTINFO.pack(0, _PKTINFO.unpack(data)[2], bytes(4)))
        for level, kind, data in ancillary
        if (level, kind) == (socket.IPPROTO_IP, _IP_PKTINFO)
    ]
    source += [
        (level, kind, _PKTINFO6.pack(_PKTINFO6.unpack(data)[0], 0))
        for level, kind, data in ancillary
        if (level, kind) == (socket.IPPROTO_IPV6, socket.IPV6_PKTINFO)
    ]
    # Sending fails if the address has just left the host, the queue is full, or a firewall refuses. The client sees a
    # lost packet, and the server keeps running.
    with contextlib.suppress(OSError):
        sock.sendmsg([payload, suffix], source, 0, peer)


def main() -> None:
    parser = argparse.ArgumentParser(description="UDP echo server that appends its name to the answer")
    parser.add_argument("--name", default=socket.gethostname())
    parser.add_argument("--port", type=int, default=PORT)
    options = parser.parse_args()
    # A kernel may have no IPv6.
    with contextlib.suppress(OSError):
        other = bind(socket.socket(socket.AF_INET6, socket.SOCK_DGRAM), "::", options.port)
        threading.Thread(target=serve, args=(other, options.name), daemon=True).start()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
        serve(bind(sock, port=options.port), options.name)


if __name__ == "__main__":
    main()
