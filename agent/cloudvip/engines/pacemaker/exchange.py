# SPDX-License-Identifier: GPL-3.0-or-later
"""Exchange the nodes' health messages through Pacemaker's transient node attributes."""

import contextlib
import math
import os
import re
from typing import Callable, Collection, Dict, Iterable, Iterator, List, Optional, Set, Tuple

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.base.fitness import BANNED, BARRED, SILENT_PEER, Fitness
from cloudvip.base.generation import generation_of
from cloudvip.core.mover import Mover
from cloudvip.core.services import starting_groups
from cloudvip.engines.engine import Obstacle
from cloudvip.engines.exchange import HealthExchange, HealthMessage, decode
from cloudvip.engines.pacemaker.frozen import is_frozen
from cloudvip.engines.pacemaker.quorum import restore_device
from cloudvip.engines.peers import peers

# The attribute with the health message. It is private, so that changing it does not run Pacemaker's scheduler.
_HEALTH = "cloudvip-health"
# The private attribute with a node's latest request: the token and the names of the nodes, separated by commas.
_REQUEST = "cloudvip-examine"
# Prefix of the attribute that makes a node the last choice for a group, through a location constraint.
_UNHEALTHY = "cloudvip-unhealthy-"
# Seconds between renewals of the health attribute.
_RENEW_INTERVAL = 20.0
# The age in seconds at which a peer's attribute is stale. Pacemaker drops the attributes of a node that leaves, but
# keeps them if only the health service has stopped.
_MAX_AGE = 45.0
# The state file with each peer's latest timestamp, and the monotonic time at which this node first saw it. Only a
# change of the timestamp counts, because the clocks may differ.
_STAMPS = "health-stamps"
# Timeout of one of Pacemaker's commands, in seconds.
_TIMEOUT = 5.0
# Timeout of such a command while a VIP waits for it.
_QUICK_TIMEOUT = 1.0
# Stands for the timestamp in a calm cluster, because every node logs each new value of an attribute. Such a value does
# not expire. Instead, systemd restarts a health service that hangs, and calls withdraw() whenever the service ends.
_NO_EXPIRY = 0
# Seconds between queries of the peers' health.
_INTERVAL = 4.0
# Seconds between those queries in a calm cluster. Each query starts a process.
_CALM_INTERVAL = 10.0
# Seconds after a request, or a change of this node's health, until the cluster counts as calm again.
_SETTLING = 30.0
# Seconds that a peer needs to publish the loss of a link, which it may have had at the same moment as this node.
_PUBLISHING = 0.1
# Seconds within which a peer has seen a request, which it looks for in each round of its health service.
_REACTION = 2.5
# Seconds after the return of its quorum in which a frozen holder stays the last choice: the nodes first elect a DC.
_REJOINING = 30.0
# Seconds between two warnings of a cleanup that keeps failing.
_WARNING_INTERVAL = 60.0
_HEALTH_VALUE = re.compile(r'host="([^"]+)" value="(\d+)-((?:[0-9a-f]{2})+)"')


def _attribute(name: str, *arguments: str, seconds: float = _TIMEOUT) -> str:
    return process.run(["attrd_updater", "--name", name, *arguments], timeout=seconds).decode("utf-8", "replace")


def _values(name: str, seconds: float = _TIMEOUT) -> str:
    # The command fails if no node has the attribute, or if Pacemaker is stopped.
    with contextlib.suppress(process.ProcessError):
        return _attribute(name, "--query", "--all", seconds=seconds)
    return ""


def withdraw(node: str, groups: Iterable[str]) -> None:
    """Delete the attributes of this node that would not expire. Raises ProcessError."""
    stamps = [int(stamp) for name, stamp, _rest in _HEALTH_VALUE.findall(_values(_HEALTH)) if name == node]
    if _NO_EXPIRY in stamps:
        _attribute(_HEALTH, "--private", "--delete")
    elif stamps:
        for group in groups:
            _attribute(_UNHEALTHY + group, "--delete")


class AttributeHealthExchange(HealthExchange):
    """Exchanges the nodes' health through Pacemaker's node attributes."""

    def __init__(self, mover: Mover, config: Config) -> None:
        super().__init__(mover, config)
        self._published: Optional[Tuple[HealthMessage, Set[str]]] = None
        self._due = self._queried_at = self._active_at = self._warned_at = self._frozen_at = -math.inf
        self._received: Dict[str, HealthMessage] = {}
        self._tokens: Set[str] = set()
        self._expires = True
        self._cleanup: Optional[Callable[[str], None]] = None

    def publish(self, health: HealthMessage, last_choice: Collection[str], seconds: float) -> None:
        """Update this node's attributes if they have changed or are due for renewal, and then sleep for `seconds`."""
        restore_device(self._mover.state)
        self._clear_failures()
        clock = self._mover.clock
        # When a split ends, Pacemaker stops a group that runs on both sides, and has to start it on the majority's.
        if health.held and is_frozen(self._mover):
            self._frozen_at = clock.monotonic()
        if clock.monotonic() < self._frozen_at + _REJOINING:
            last_choice = self._config.groups
        if self._published != (health, set(last_choice)):
            self._due = self._active_at = clock.monotonic()
        expires = self._has_to_expire(health)
        if clock.monotonic() >= self._due or expires != self._expires:
            stamp = round(clock.now()) if expires else _NO_EXPIRY
            # attrd_updater fails while Pacemaker is stopped. The next round tries again.
            with contextlib.suppress(process.ProcessError):
                for group in {*last_choice, *(self._published[1] if self._published else self._config.groups)}:
                    _attribute(_UNHEALTHY + group, "--update=1" if group in last_choice else "--delete")
                _attribute(_HEALTH, "--private", f"--update={stamp}-{health.encode(self._config.groups).hex()}")
                self._published = (health, set(last_choice))
                self._due = clock.monotonic() + _RENEW_INTERVAL
                self._expires = expires
        super().publish(health, last_choice, seconds)

    def _has_to_expire(self, health: HealthMessage) -> bool:
        # Only the same program is sure to accept a value without a timestamp, and a run restarts the service.
        is_uniform = all(peer.revision == health.revision for peer in self._received.values())
        return health.in_run or not (is_uniform and self._is_calm() and "WATCHDOG_USEC" in os.environ)

    def _known_fitness(self) -> List[Fitness]:
        known = [*self._received.values(), *(self._published[:1] if self._published else ())]
        return [each for health in known for each in health.fitness.values()]

    def _is_calm(self) -> bool:
        """Return whether all nodes report no flaw, and nothing has happened here for a while."""
        has_all = self._published is not None and len(self._received) >= len(peers(self._config))
        is_well = has_all and not any(each.flaws for each in self._known_fitness())
        return is_well and self._mover.clock.monotonic() >= self._active_at + _SETTLING

    def _clear_failures(self) -> None:
        site = self._config.site
        if site.get("units") or site.get("agents"):
            # Lazy import, so that a claim, and a cluster without services, do not load an XML parser.
            from cloudvip.engines.pacemaker.retries import FailureCleanup

            self._cleanup = self._cleanup or FailureCleanup(self._mover.clock).step
            try:
                self._cleanup(self._config.node)
            except process.ProcessError as error:
                # crm_mon fails whenever Pacemaker is stopped, which doctor reports.
                now = self._mover.clock.monotonic()
                if not str(error).startswith("crm_mon") and now >= self._warned_at + _WARNING_INTERVAL:
                    self._warned_at = now
                    self._mover.log.warning(f"health: cannot clear a failure that bars this node: {error}")

    def query(self, seconds: float = _TIMEOUT) -> Dict[str, HealthMessage]:
        """Return the peers' health from their node attributes, without those that a peer has stopped renewing."""
        state = self._mover.state
        now = self._mover.clock.monotonic()
        found = {}
        stamps = state.read(_STAMPS) or {}
        for node, stamp, message in _HEALTH_VALUE.findall(_values(_HEALTH, seconds)):
            health = decode(bytes.fromhex(message), self._config.groups) if node != self._config.node else None
            if health and stamps.get(node, [""])[0] != stamp:
                stamps[node] = [stamp, now]
            if health and (int(stamp) == _NO_EXPIRY or now < stamps[node][1] + _MAX_AGE):
                found[node] = health
        with contextlib.suppress(OSError):
            state.update(_STAMPS, stamps)
        return found

    def answers(self, group: str, is_urgent: bool) -> Iterator[Dict[str, Fitness]]:
        """Ask Pacemaker too, because a failed monitor stops the group even if no other node can start it."""
        found = self._published_fitness(group)
        # The query takes a tenth of a second, and a group that serves nothing can lose nothing by a needless stop.
        is_needless = is_urgent and any(each is not SILENT_PEER and not each.flaws for each in found.values())
        obstacles = {} if is_needless else self._obstacles(group, _QUICK_TIMEOUT if is_urgent else _TIMEOUT)
        while True:
            for node, obstacle in obstacles.items():
                # A failure, which has no kind, bars a node only for a while.
                flaw = BARRED if obstacle.kind else BANNED
                found[node] = found[node].with_flaw(flaw, obstacle.text.replace("this node", node))
            yield found
            found = self._published_fitness(group)

    def _published_fitness(self, group: str) -> Dict[str, Fitness]:
        self._mover.clock.sleep(_PUBLISHING)
        received = self.query(_QUICK_TIMEOUT)
        known = generation_of(self._config)
        names = peers(self._config).values()
        return {name: received[name].fitness_for(group, known) if name in received else SILENT_PEER for name in names}

    def _obstacles(self, group: str, seconds: float) -> Dict[str, Obstacle]:
        """Return the first reason why Pacemaker would not start the group, for each peer that has one."""
        from cloudvip.engines.pacemaker import crm_mon

        status = crm_mon.query(seconds)
        found: Dict[str, Obstacle] = {}
        for node in peers(self._config).values():
            for obstacle in crm_mon.find_obstacles(status, node):
                if not obstacle.groups or group in obstacle.groups:
                    found.setdefault(node, obstacle)
        return found

    def reaction_seconds(self, is_urgent: bool, requested_ago: float) -> float:
        return 0.0 if is_urgent else _REACTION - requested_ago

    def starts(self, node: str, group: str) -> bool:
        """Return whether a node has yet to prove the start of a group's units; False if it sends no health."""
        if node == self._config.node:
            return bool(starting_groups(self._config.file, self._mover.state, [group]))
        health = self.query().get(node)
        return health is not None and (group not in health.held or group in health.starting)

    def cached(self) -> Dict[str, HealthMessage]:
        """Return the peers' health, cached for some seconds unless some node cannot serve a group."""
        now = self._mover.clock.monotonic()
        interval = _CALM_INTERVAL if self._is_calm() else _INTERVAL
        if now >= self._queried_at + interval or any(each.defects for each in self._known_fitness()):
            self._received = self.query()
            self._queried_at = now
        return self._received

    def request(self, token: str, nodes: Collection[str]) -> None:
        self._active_at = self._mover.clock.monotonic()
        _attribute(_REQUEST, "--private", "--update=" + ",".join([token, *nodes]))

    def requests(self) -> Set[str]:
        """Return the tokens that are new since the last call, because a request stays in its attribute."""
        requests = (value.split(",") for value in re.findall('value="([^"]+)"', _values(_REQUEST)))
        before, self._tokens = self._tokens, {token for token, *nodes in requests if self._config.node in nodes}
        if self._tokens != before:
            self._active_at = self._mover.clock.monotonic()
            self._queried_at = -math.inf
        return self._tokens - before
