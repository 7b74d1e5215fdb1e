# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes' health with keepalived, whose backups are silent: each node sends it in every round, and when asked.

The messages are VRRP packets for the virtual router 0, which cannot exist. So they pass wherever adverts do, and
keepalived ignores them.
"""

import contextlib
import errno
import select
import socket
from typing import Collection, Dict, Iterable, Iterator, Optional, Set, Tuple

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import Exchange, Health, decode
from cloudvip.engines.keepalived.adverts import connect, has_socket
from cloudvip.engines.keepalived.verdicts import VerdictMessages
from cloudvip.engines.keepalived.worker import NEUTRAL, last_state
from cloudvip.engines.peers import peers
from cloudvip.engines.reply import VerdictChannel

_QUESTION, _ANSWER = b"\x30\x00cloudvip?", b"\x30\x00cloudvip!"
# keepalived adds the number in this file to the priority of a group's instance. The playbook's are from 40 to 240.
_WEIGHT, _LAST_CHOICE = "unhealthy-", -201
# Seconds. A node may be busy examining itself.
_PATIENCE = 2.0
# Seconds after which a peer that has sent nothing is unknown.
_SILENCE = 7.0
# Bytes. A longer message may be fragmented, and then does not fit into the buffer of the peer's keepalived.
_ONE_PACKET = 1200


def _send(channels: Iterable[socket.socket], message: bytes) -> None:
    for channel in channels:
        # A peer may be unreachable, and must not hold up the others.
        with contextlib.suppress(OSError):
            channel.send(message, socket.MSG_DONTWAIT)


class Messages(Exchange):
    """See Exchange."""

    def __init__(self, mover: Mover, config: Config) -> None:
        super().__init__(mover, config)
        self._channels: Dict[socket.socket, str] = {}
        self._last_choice: Optional[Set[str]] = None
        self._heard: Dict[str, Tuple[float, Health]] = {}

    def tell(self, health: Health, last_choice: Collection[str], seconds: float) -> None:
        """Send the health and answer questions, as long as keepalived runs."""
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
        answer = _ANSWER + health.encode()
        # Only a peer that has missed a change reads the addresses of the groups.
        is_needed = any(peer.generation.lacks(health.generation) for peer in self.heard().values())
        is_whole = is_needed or len(answer) <= _ONE_PACKET
        _send(self._channels, answer if is_whole else _ANSWER + health._replace(groups=None).encode())
        for channel, message in self._receive(seconds):
            if message == _QUESTION:
                _send([channel], answer)
            self._store(channel, message)

    def ask(self) -> Dict[str, Health]:
        """Ask all at once."""
        self._open()
        self._heard.clear()
        _send(self._channels, _QUESTION)
        awaited = set(self._channels)
        for channel, message in self._receive(_PATIENCE):
            health = self._store(channel, message) if channel in awaited else None
            # A periodic message without the groups may arrive before the answer. Earlier versions never send them.
            if not message or (health and (health.groups is not None or not health.generation.number)):
                awaited.discard(channel)
            if not awaited:
                break
        return self.heard()

    def heard(self) -> Dict[str, Health]:
        """The latest message of each peer that has not fallen silent."""
        now = self._mover.clock.monotonic()
        return {name: health for name, (at, health) in self._heard.items() if now - at < _SILENCE}

    def verdict_channel(self) -> VerdictChannel:
        """In messages of their own."""
        return VerdictMessages(self._config)

    def _store(self, channel: socket.socket, message: bytes) -> Optional[Health]:
        health = decode(message[len(_ANSWER) :]) if message.startswith(_ANSWER) else None
        if health:
            self._heard[self._channels[channel]] = self._mover.clock.monotonic(), health
        return health

    def close(self) -> None:
        """Close the sockets. By them, the other nodes would think that keepalived still runs."""
        while self._channels:
            self._channels.popitem()[0].close()

    def _open(self) -> None:
        for address, name in peers(self._config).items():
            if name not in self._channels.values():
                # This node may not have its address yet.
                with contextlib.suppress(OSError):
                    self._channels[connect(self._config.site["addresses"][self._config.node], address)] = name

    def _receive(self, seconds: float) -> Iterator[Tuple[socket.socket, bytes]]:
        deadline = Deadline(self._mover.clock, seconds)
        while deadline.remaining() > 0:
            for channel in select.select(list(self._channels), [], [], max(0.0, deadline.remaining()))[0]:
                try:
                    packet = channel.recv(65535, socket.MSG_DONTWAIT)
                except OSError as error:
                    # A node without keepalived answers with this error, which is yielded as an empty message.
                    if error.errno == errno.ENOPROTOOPT:
                        yield channel, b""
                else:
                    yield channel, packet[(packet[0] & 0x0F) * 4 :]
