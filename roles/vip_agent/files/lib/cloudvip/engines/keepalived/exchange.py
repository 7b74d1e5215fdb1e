# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes' health with keepalived, whose backups are silent: a node asks them before it gives a group away.

The messages are VRRP packets for the virtual router 0, which cannot exist. So they pass wherever adverts do, and
keepalived ignores them.
"""

import contextlib
import select
import socket
from typing import Collection, Dict, Iterator, Optional, Set, Tuple

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import Exchange, Health, decode
from cloudvip.engines.keepalived.adverts import VRRP, has_socket
from cloudvip.engines.keepalived.worker import NEUTRAL, last_state
from cloudvip.engines.peers import peers

_QUESTION, _ANSWER = b"\x30\x00cloudvip?", b"\x30\x00cloudvip!"
# keepalived adds the number in this file to the priority of a group's instance. The playbook's are from 40 to 240.
_WEIGHT, _LAST_CHOICE = "unhealthy-", -201
# Seconds. A node may be busy examining itself.
_PATIENCE = 2.0


class Messages(Exchange):
    """See Exchange."""

    def __init__(self, mover: Mover, config: Config) -> None:
        super().__init__(mover, config)
        self._channels: Dict[socket.socket, str] = {}
        self._last_choice: Optional[Set[str]] = None

    def tell(self, health: Health, last_choice: Collection[str], seconds: float) -> None:
        """Answer questions, as long as keepalived runs."""
        state = self._mover.state
        if self._last_choice != set(last_choice):
            for group in self._config.vrrp:
                state.write(_WEIGHT + group, _LAST_CHOICE if group in last_choice else NEUTRAL)
            self._last_choice = set(last_choice)
        if has_socket():
            self._open()
        else:
            self.close()
        for channel, message in self._receive(seconds):
            if message == _QUESTION:
                faults = [group for group in self._config.vrrp if last_state(state, group) == "FAULT"]
                with contextlib.suppress(OSError):
                    channel.send(_ANSWER + health._replace(ineligible=faults).encode())

    def ask(self) -> Dict[str, Health]:
        """Ask all at once."""
        self._open()
        for channel in self._channels:
            with contextlib.suppress(OSError):
                channel.send(_QUESTION)
        found = {}
        for channel, message in self._receive(_PATIENCE):
            health = decode(message[len(_ANSWER) :]) if message.startswith(_ANSWER) else None
            if health:
                found[self._channels[channel]] = health
            if len(found) == len(self._channels):
                break
        return found

    def close(self) -> None:
        """Close the sockets. By them, the other nodes would think that keepalived still runs."""
        while self._channels:
            self._channels.popitem()[0].close()

    def _open(self) -> None:
        for address, name in peers(self._config).items():
            if name not in self._channels.values():
                channel = socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP)
                try:
                    channel.bind((self._config.site["addresses"][self._config.node], 0))
                    channel.connect((address, 0))
                    self._channels[channel] = name
                except OSError:
                    # The node has no address yet.
                    channel.close()

    def _receive(self, seconds: float) -> Iterator[Tuple[socket.socket, bytes]]:
        deadline = Deadline(self._mover.clock, seconds)
        while deadline.remaining() > 0:
            for channel in select.select(list(self._channels), [], [], max(0.0, deadline.remaining()))[0]:
                # A node without keepalived answers with an error.
                with contextlib.suppress(OSError):
                    packet = channel.recv(65535, socket.MSG_DONTWAIT)
                    yield channel, packet[(packet[0] & 0x0F) * 4 :]
