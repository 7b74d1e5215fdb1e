# SPDX-License-Identifier: GPL-3.0-or-later
"""Send verdict requests and replies with keepalived, in the same kind of VRRP packets as the health messages."""

import contextlib
import json
import socket
from typing import Collection, Dict, Iterator, Optional, Set, Tuple

from cloudvip.base.config import Config
from cloudvip.engines.keepalived.adverts import connect, has_socket, packet_socket
from cloudvip.engines.peers import peers
from cloudvip.engines.reply import TOKEN, VerdictChannel, VerdictReply, decode_reply

_REQUEST, _REPLY = b"\x30\x00cloudvip>", b"\x30\x00cloudvip<"
# Maximum number of packets that one call reads from a socket. The adverts of all groups arrive there too.
_BACKLOG = 2000


class VerdictMessages(VerdictChannel):
    """The verdict channel over VRRP packets. A node replies even while its keepalived is stopped, as in maintenance.

    Peers detect a stopped keepalived by the ICMP error that the kernel sends while no VRRP socket is open. So such a
    node receives on a packet socket, and opens a VRRP socket only to send a reply.
    """

    def __init__(self, config: Config) -> None:
        self._config, self._peers = config, peers(config)
        self._sockets: Dict[str, socket.socket] = {}
        self._packet_socket: Optional[socket.socket] = None
        self._requesters: Set[str] = set()

    def request(self, token: str, nodes: Collection[str]) -> Dict[str, VerdictReply]:
        """Send the request on every call, because a packet may be lost, and return the replies that have arrived."""
        self._open()
        self._send(nodes, _REQUEST + token.encode("ascii"))
        replies = ((node, decode_reply(payload)) for node, payload in self._receive(_REPLY))
        return {node: reply for node, reply in replies if reply}

    def requests(self) -> Set[str]:
        """Return the tokens of the requests that have arrived since the last call."""
        is_running = has_socket()
        if is_running == bool(self._packet_socket):
            self.close()
            self._packet_socket = None if is_running else packet_socket()
        if is_running:
            self._open()
        found = {(node, payload.decode("ascii", "replace")) for node, payload in self._receive(_REQUEST)}
        self._requesters = {node for node, _token in found}
        return {token for _node, token in found if TOKEN.fullmatch(token)}

    def publish(self, reply: VerdictReply) -> None:
        """Send the reply to the nodes whose requests the last call of requests() has read."""
        if self._requesters:
            self._open()
            self._send(self._requesters, _REPLY + json.dumps(reply).encode("ascii"))
            if self._packet_socket:
                self._close_sockets()

    def close(self) -> None:
        self._close_sockets()
        if self._packet_socket:
            self._packet_socket.close()
            self._packet_socket = None

    def _close_sockets(self) -> None:
        while self._sockets:
            self._sockets.popitem()[1].close()

    def _open(self) -> None:
        for address, node in self._peers.items():
            if node not in self._sockets:
                # Binding fails while this node lacks its own address. The next call tries again.
                with contextlib.suppress(OSError):
                    self._sockets[node] = connect(self._config.site["addresses"][self._config.node], address)

    def _send(self, nodes: Collection[str], message: bytes) -> None:
        for node in self._sockets.keys() & set(nodes):
            with contextlib.suppress(OSError):
                self._sockets[node].send(message, socket.MSG_DONTWAIT)

    def _receive(self, prefix: bytes) -> Iterator[Tuple[str, bytes]]:
        """Yield the sender's name and the payload of each queued message that starts with `prefix`."""
        for channel in [self._packet_socket] if self._packet_socket else self._sockets.values():
            for _number in range(_BACKLOG):
                try:
                    packet = channel.recv(65535, socket.MSG_DONTWAIT)
                except BlockingIOError:
                    break
                except OSError:
                    # Skip the ICMP error that an earlier message has caused.
                    continue
                node = self._peers.get(".".join(map(str, packet[12:16])))
                payload = packet[(packet[0] & 0x0F) * 4 :]
                if node and payload.startswith(prefix):
                    yield node, payload[len(prefix) :]
