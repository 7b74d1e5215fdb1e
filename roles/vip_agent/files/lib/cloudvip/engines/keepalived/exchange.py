# SPDX-License-Identifier: GPL-3.0-or-later
"""Health messages with keepalived, whose backups send no adverts. Each node sends its own each round and on request.

The messages are VRRP packets for the virtual router 0, which cannot exist. So they pass every firewall that adverts
pass, and keepalived ignores them.
"""

import contextlib
import errno
import select
import socket
from typing import Collection, Dict, Iterable, Iterator, Optional, Set, Tuple

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthExchange, HealthMessage, decode
from cloudvip.engines.keepalived.adverts import connect, has_socket
from cloudvip.engines.keepalived.verdicts import VerdictMessages
from cloudvip.engines.keepalived.worker import NEUTRAL, last_state
from cloudvip.engines.peers import peers
from cloudvip.engines.reply import VerdictChannel

_REQUEST, _REPLY = b"\x30\x00cloudvip?", b"\x30\x00cloudvip!"
# Prefix of the track file whose number keepalived adds to an instance's priority, and the weight that makes this node
# the last choice. The playbook assigns priorities from 40 to 240.
_WEIGHT, _LAST_CHOICE = "unhealthy-", -201
# Seconds to wait for the peers' replies. A peer may be busy with its own health probes.
_REPLY_TIMEOUT = 2.0
# Seconds after which a peer's last health message expires.
_SILENCE = 7.0
# Size limit of a periodic message, in bytes. A longer one may be fragmented, and overflow keepalived's receive buffer.
_ONE_PACKET = 1200


def _send(channels: Iterable[socket.socket], message: bytes) -> None:
    for channel in channels:
        # A peer may be unreachable, and must not hold up the others.
        with contextlib.suppress(OSError):
            channel.send(message, socket.MSG_DONTWAIT)


class VrrpHealthExchange(HealthExchange):
    """Exchanges the nodes' health in VRRP packets that keepalived ignores."""

    def __init__(self, mover: Mover, config: Config) -> None:
        super().__init__(mover, config)
        self._channels: Dict[socket.socket, str] = {}
        self._last_choice: Optional[Set[str]] = None
        self._received: Dict[str, Tuple[float, HealthMessage]] = {}

    def publish(self, health: HealthMessage, last_choice: Collection[str], seconds: float) -> None:
        """Set the last-choice weights. If keepalived runs, send this node's health and reply for `seconds`."""
        state = self._mover.state
        if self._last_choice != set(last_choice):
            for group in self._config.vrrp:
                state.write(_WEIGHT + group, _LAST_CHOICE if group in last_choice else NEUTRAL)
            self._last_choice = set(last_choice)
        if has_socket():
            self._open()
        else:
            self.close()
        faults = [group for group in self._config.vrrp if last_state(state, group) == "FAULT"]
        health = health._replace(ineligible=[*health.ineligible, *faults])
        reply = _REPLY + health.encode()
        # A long message may omit the groups' addresses, unless a peer has missed a configuration change and needs them.
        is_needed = any(peer.generation.has_missed(health.generation) for peer in self.cached().values())
        includes_groups = is_needed or len(reply) <= _ONE_PACKET
        _send(self._channels, reply if includes_groups else _REPLY + health._replace(groups=None).encode())
        for channel, message in self._receive(seconds):
            if message == _REQUEST:
                _send([channel], reply)
            self._store(channel, message)

    def query(self) -> Dict[str, HealthMessage]:
        """Request the health of all peers at once, and wait up to _REPLY_TIMEOUT seconds for the replies."""
        self._open()
        self._received.clear()
        _send(self._channels, _REQUEST)
        awaited = set(self._channels)
        for channel, message in self._receive(_REPLY_TIMEOUT):
            health = self._store(channel, message) if channel in awaited else None
            # Keep waiting if this is a periodic message without the groups, unless the peer's version never sends them.
            if not message or (health and (health.groups is not None or not health.generation.number)):
                awaited.discard(channel)
            if not awaited:
                break
        return self.cached()

    def cached(self) -> Dict[str, HealthMessage]:
        """Return the latest health message of each peer, except for messages older than _SILENCE seconds."""
        now = self._mover.clock.monotonic()
        return {name: health for name, (at, health) in self._received.items() if now - at < _SILENCE}

    def verdict_channel(self) -> VerdictChannel:
        return VerdictMessages(self._config)

    def _store(self, channel: socket.socket, message: bytes) -> Optional[HealthMessage]:
        health = decode(message[len(_REPLY) :]) if message.startswith(_REPLY) else None
        if health:
            self._received[self._channels[channel]] = self._mover.clock.monotonic(), health
        return health

    def close(self) -> None:
        """Close the VRRP sockets. While they are open, the peers would conclude that keepalived still runs here."""
        while self._channels:
            self._channels.popitem()[0].close()

    def _open(self) -> None:
        for address, name in peers(self._config).items():
            if name not in self._channels.values():
                # Binding fails while this node lacks its own address. The next call tries again.
                with contextlib.suppress(OSError):
                    self._channels[connect(self._config.site["addresses"][self._config.node], address)] = name

    def _receive(self, seconds: float) -> Iterator[Tuple[socket.socket, bytes]]:
        deadline = Deadline(self._mover.clock, seconds)
        while deadline.remaining() > 0:
            for channel in select.select(list(self._channels), [], [], max(0.0, deadline.remaining()))[0]:
                try:
                    packet = channel.recv(65535, socket.MSG_DONTWAIT)
                except OSError as error:
                    # A peer without keepalived replies with ICMP "protocol unreachable". Yield that as an empty
                    # message.
                    if error.errno == errno.ENOPROTOOPT:
                        yield channel, b""
                else:
                    yield channel, packet[(packet[0] & 0x0F) * 4 :]
