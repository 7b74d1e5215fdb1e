# SPDX-License-Identifier: GPL-3.0-or-later
"""Health messages with keepalived, whose backups send no adverts. Each node sends its own each round and on request.

The messages are VRRP packets for the virtual router 0, which cannot exist. So they pass every firewall that adverts
pass, and keepalived ignores them.
"""

import contextlib
import errno
import select
import socket
import threading
from typing import Collection, Dict, Iterable, Iterator, List, Optional, Sequence, Set, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.fitness import BANNED, BARRED, MAY_BE_OFF, SILENT_PEER, UNFIT, Fitness
from cloudvip.base.generation import generation_of
from cloudvip.base.process import leave
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthExchange, HealthMessage, decode
from cloudvip.engines.keepalived.adverts import connect, has_socket
from cloudvip.engines.keepalived.config import router_ids
from cloudvip.engines.keepalived.fault import NEUTRAL, has_stepped_down
from cloudvip.engines.keepalived.states import last_state
from cloudvip.engines.peers import peers

# A request that ends with a token is one of HealthExchange.request().
_REQUEST = b"\x30\x00cloudvip?"
_REPLY = b"\x30\x00cloudvip!"
# The consumer's answer to a request, before the groups that it has claimed. It needs no health service.
_ALIVE = b"\x30\x00cloudvip."
# Prefix of the track file whose number keepalived adds to an instance's priority.
_WEIGHT = "unhealthy-"
# The weight that makes this node the last choice. The playbook assigns priorities from 40 to 240.
_LAST_CHOICE = -201
# Seconds to wait for the peers' replies.
_REPLY_TIMEOUT = 2.0
# Seconds to wait for the replies while a VIP waits for the result. A peer that is later counts as silent.
_QUICK_TIMEOUT = 0.7
# Seconds to wait for the replies while a whole group waits for the result.
_URGENT_TIMEOUT = 0.3
# Seconds after which a request that a VIP waits for is repeated.
_REPEAT = 0.1
_UNHEARD = SILENT_PEER.with_flaw(MAY_BE_OFF)
_STOPPED = Fitness((BARRED, UNFIT), "keepalived is stopped")
# Seconds after which a peer's last health message expires.
SILENCE = 7.0
# Size limit of a periodic message, in bytes. A longer one may be fragmented, and overflow keepalived's receive buffer.
_ONE_PACKET = 1200


def _send(channels: Iterable[socket.socket], message: bytes) -> None:
    for channel in channels:
        # A peer may be unreachable, and must not hold up the others.
        with contextlib.suppress(OSError):
            channel.send(message, socket.MSG_DONTWAIT)


def set_last_choice(mover: Mover, config: Config, groups: Collection[str]) -> None:
    """Lower this node's priority for these groups, and restore it for the others. Raises OSError."""
    for group in config.vrrp:
        mover.state.overwrite(_WEIGHT + group, _LAST_CHOICE if group in groups else NEUTRAL)


class VrrpHealthExchange(HealthExchange):
    """Exchanges the nodes' health in VRRP packets that keepalived ignores.

    claims: the claimed groups of each peer whose consumer has answered a request.
    """

    answers_on_request = True

    def __init__(self, mover: Mover, config: Config) -> None:
        super().__init__(mover, config)
        self._channels: Dict[socket.socket, str] = {}
        self._last_choice: Optional[Set[str]] = None
        self._received: Dict[str, Tuple[float, HealthMessage]] = {}
        self._lasting: Dict[str, object] = {}
        self._tokens: List[str] = []
        self.claims: Dict[str, Sequence[str]] = {}
        self._health: Optional[HealthMessage] = None
        self._thread: Optional[threading.Thread] = None

    def publish(self, health: HealthMessage, last_choice: Collection[str], seconds: float) -> None:
        """Set the last-choice weights, and send this node's health. A thread answers the peers' requests."""
        if self._last_choice != set(last_choice):
            # A weight is only advice, so the peers must get the message all the same.
            with contextlib.suppress(OSError):
                set_last_choice(self._mover, self._config, last_choice)
                self._last_choice = set(last_choice)
        is_running = has_socket()
        groups = self._config.groups
        self._health = health._replace(answered=health.answered if is_running else None)
        self._open()
        health = self._with_engine(self._health, is_running)
        message = _REPLY + health.encode(groups)
        # A long message may omit the groups' addresses, unless a peer has missed a configuration change and needs them.
        is_needed = any(peer.generation.has_missed(health.generation) for peer in self.cached().values())
        if not is_needed and len(message) > _ONE_PACKET:
            message = _REPLY + health._replace(groups=None).encode(groups)
        _send(list(self._channels), message)
        if not is_running:
            self._close_channels()
        if self.renew and not self._thread:
            self._thread = crash.start_thread(self._answer, lambda _: leave(1))
        super().publish(health, last_choice, seconds)

    def _with_engine(self, health: HealthMessage, is_running: bool = True) -> HealthMessage:
        fitness = dict(health.fitness)
        for group, each in health.fitness.items():
            is_in_fault = last_state(self._mover.state, group) == "FAULT"
            if is_running and is_in_fault and has_stepped_down(self._mover, group):
                fitness[group] = each.with_flaw(UNFIT, "keepalived has just stepped down there").with_flaw(BANNED)
            elif is_in_fault or not is_running:
                reason = "" if each.has(UNFIT) else "keepalived is stopped or in FAULT (see cloudvip doctor there)"
                fitness[group] = each.with_flaw(UNFIT, reason).with_flaw(BARRED)
        return health._replace(fitness=fitness)

    def _answer(self) -> None:
        """Store the peers' messages and answer their requests until close(), however busy the health service is."""
        while self.renew is not None:
            # publish() may close a socket at any time.
            with contextlib.suppress(OSError, ValueError):
                for channel, message in self._receive(_REPLY_TIMEOUT):
                    renew = self.renew
                    if message == _REQUEST and renew is not None and self._health:
                        _send([channel], _REPLY + self._with_engine(renew(self._health)).encode(self._config.groups))
                    elif message.startswith(_REQUEST):
                        self._tokens.append(message[len(_REQUEST) :].decode("ascii", "replace"))
                        if self.interrupt:
                            self.interrupt.wake()
                    self._store(channel, message, needs_repeat=True)

    def query(self) -> Dict[str, HealthMessage]:
        """Request the health of all peers at once, and wait up to _REPLY_TIMEOUT seconds for the replies."""
        self._open()
        self._received.clear()
        _send(self._channels, _REQUEST)
        awaited = set(self._channels)
        for channel, message in self._receive(_REPLY_TIMEOUT if awaited else 0.0):
            health = self._store(channel, message) if channel in awaited else None
            # Keep waiting if this is a periodic message without the groups, unless the peer's version never sends them.
            if not message or (health and (health.groups is not None or not health.generation.number)):
                awaited.discard(channel)
            if not awaited:
                break
        return self.cached()

    def answers(self, group: str, is_urgent: bool) -> Iterator[Dict[str, Fitness]]:
        del is_urgent
        self._open()
        found = dict.fromkeys(peers(self._config).values(), _UNHEARD)
        yield found
        while self._channels:
            _send((channel for channel, name in self._channels.items() if found[name] is _UNHEARD), _REQUEST)
            for channel, message in self._receive(_REPEAT):
                health = self._store(channel, message)
                name = self._channels[channel]
                if health:
                    found[name] = health.fitness_for(group, generation_of(self._config))
                elif not message:
                    found[name] = _STOPPED
                elif found[name] is _UNHEARD:
                    found[name] = SILENT_PEER
                yield found
            yield found

    def reaction_seconds(self, is_urgent: bool, requested_ago: float) -> float:
        del requested_ago
        return _URGENT_TIMEOUT if is_urgent else _QUICK_TIMEOUT

    def confirm_life(self) -> Set[str]:
        """Answer the peers' requests with _ALIVE for some seconds, if keepalived runs. Return the peers heard."""
        if has_socket():
            self._open()
        heard = set()
        for channel, message in self._receive(_REPLY_TIMEOUT):
            if message:
                heard.add(self._channels[channel])
            if message == _REQUEST:
                _send([channel], _ALIVE + " ".join(self._mover.state.claimed_groups()).encode("ascii"))
        return heard

    def cached(self) -> Dict[str, HealthMessage]:
        """Return the latest health message of each peer, except for messages older than SILENCE seconds."""
        now = self._mover.clock.monotonic()
        return {name: health for name, (at, health) in list(self._received.items()) if now - at < SILENCE}

    def listen(self, seconds: float) -> Dict[str, HealthMessage]:
        for channel, message in self._receive(seconds):
            self._store(channel, message)
        return self.cached()

    def request(self, token: str, nodes: Collection[str]) -> None:
        self._open()
        _send((channel for channel, name in self._channels.items() if name in nodes), _REQUEST + token.encode("ascii"))

    def requests(self) -> Set[str]:
        return {self._tokens.pop() for _token in list(self._tokens)}

    def routers(self) -> Dict[str, int]:
        return router_ids()

    def _store(self, channel: socket.socket, message: bytes, needs_repeat: bool = False) -> Optional[HealthMessage]:
        """Keep a peer's health message. needs_repeat: skip it once if the fields that nodes save on disk have changed.

        Like adverts, the messages are not authenticated, and a single stray or forged one must have no lasting effect.
        """
        health = decode(message[len(_REPLY) :], self._config.groups) if message.startswith(_REPLY) else None
        name = self._channels.get(channel)
        if name and message.startswith(_ALIVE):
            self.claims[name] = message[len(_ALIVE) :].decode("ascii", "replace").split()
        if health and name:
            lasting = health.generation, health.pins, [move.key for move in health.moves]
            if not needs_repeat or self._lasting.get(name) == lasting:
                self._received[name] = self._mover.clock.monotonic(), health
            self._lasting[name] = lasting
        return health

    def close(self) -> None:
        self.renew = None
        self._close_channels()

    def _close_channels(self) -> None:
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
                    # A peer without keepalived replies with ICMP "protocol unreachable". That is an empty message.
                    if error.errno == errno.ENOPROTOOPT:
                        yield channel, b""
                else:
                    yield channel, packet[(packet[0] & 0x0F) * 4 :]
