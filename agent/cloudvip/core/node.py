# SPDX-License-Identifier: GPL-3.0-or-later
"""This node as the operations on its VIP groups see it: its configuration, state, interfaces, cloud and log."""

import contextlib
from typing import TYPE_CHECKING, Any, Callable, Dict, List, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.comparison import Situation
from cloudvip.base.config import CHECKS_FILE, CONFIG_FILE, Config, ConfigError, decode, read_bytes, stamp_of
from cloudvip.base.fitness import Fitness
from cloudvip.base.log import Log
from cloudvip.base.model import Cause, Group, Operation, Presence, Result
from cloudvip.base.netdev import Interface, Netdev, NetdevError, link_faults
from cloudvip.base.state import CLAIMS, DURABLE_DIRECTORY, MONITORED, State
from cloudvip.core.evidence import Evidence, latest_evidence
from cloudvip.core.failures import Failures
from cloudvip.core.linger import Lingering
from cloudvip.core.losses import failed_claims
from cloudvip.core.maintenance import Maintenance
from cloudvip.core.record_file import RecordFile
from cloudvip.core.withheld import Withheld

if TYPE_CHECKING:
    from cloudvip.clouds.driver import Driver

# Timeout of a probe for other holders.
PROBE_SECONDS = 10.0
# How long new VIPs are announced to the neighbours.
ANNOUNCE_SECONDS = 5.0


class _ReadConfig(NamedTuple):
    stamp: Tuple[int, ...]
    content: bytes
    config: Config


class LocalNode:
    """The context of the operations. connect: creates the cloud's driver, only when an operation needs the cloud."""

    def __init__(
        self,
        config_file: str = CONFIG_FILE,
        state: Optional[State] = None,
        netdev: Optional[Netdev] = None,
        log: Optional[Log] = None,
        clock: Optional[Clock] = None,
        connect: Optional[Callable[[Config, State, Clock], "Driver"]] = None,
        checks_file: str = CHECKS_FILE,
    ) -> None:
        self.config_file = config_file
        self.checks_file = checks_file
        self.state = state or State()
        self.durable = State(DURABLE_DIRECTORY, durable=True)
        self.netdev = netdev or Netdev(state=self.state)
        self.netdev.is_guest = self.is_guest
        self.log = log or Log()
        self.clock = clock or Clock()
        self.lingering = Lingering(self.state, self.clock, self.netdev)
        self.maintenance = Maintenance(self.state, self.durable)
        self.withheld = Withheld(self.state, self.clock)
        self._connect = connect
        self._config: Optional[_ReadConfig] = None
        # Seconds for which this node may freeze before an operation stops sending requests: see StallGuard.
        self.stall_limit = 1.0
        # The reason that the history records for claims and releases, if the caller knows one.
        self.reason = ""
        # See engines/asking.py. The default suits an engine that cannot be asked to choose another node.
        self.ask_peers: Callable[[str, Situation], Optional[Dict[str, Fitness]]] = lambda _group, _situation: {}
        # Returns whether the engine lets this node keep its groups although it must not claim any; None if unknown.
        self.is_frozen: Callable[[], Optional[bool]] = lambda: False
        # Returns a text that changes whenever a node joins or leaves this node's part of the cluster.
        self.membership: Callable[[], str] = lambda: ""

    def config(self) -> Config:
        """Read the configuration file. It is only parsed again if its content has changed. Raises ConfigError."""
        # Lazy import, here and in cloud(): the monitor of a held group runs every few seconds, and needs no cloud.
        from cloudvip.core.config_file import parse

        # The services call this many times a second, and a router's file may have megabytes.
        stamp = stamp_of(self.config_file)
        known = self._config
        if known and stamp and known.stamp == stamp:
            return known.config
        content = read_bytes(self.config_file)
        if known and known.content == content:
            config = known.config
        else:
            config = parse(decode(content, self.config_file), self.config_file)
        self._config = _ReadConfig(stamp, content, config)
        return config

    def readable_config(self) -> Optional[Config]:
        """Return config(), or None if the configuration is missing or broken."""
        try:
            return self.config()
        except ConfigError:
            return None

    def group(self, name: str) -> Optional[Group]:
        """Return the configured group; None if it does not exist or the configuration cannot be read."""
        config = self.readable_config()
        return config.groups.get(name) if config else None

    def is_guest(self) -> bool:
        """Return whether the user has built the cluster. False if the configuration cannot be read."""
        config = self.readable_config()
        return bool(config and config.has_foreign_engine)

    def awaits_resource(self, name: str) -> bool:
        """Return whether this is a guest whose cluster does not run the group here. Another resource may serve it."""
        return self.is_guest() and not self.state.read(MONITORED + name)

    def pace(self, name: str, least: float) -> float:
        """Return Config.pace(), or `least` if the configuration cannot be read."""
        try:
            return self.config().pace(name, least)
        except ConfigError:
            return least

    def cloud(self, config: Config) -> "Driver":
        """Create the driver for the configured cloud. Raises ConfigError."""
        from cloudvip.clouds import CLOUDS

        return (self._connect or CLOUDS[config.cloud].driver)(config, self.state, self.clock)

    def interfaces(self) -> Optional[List[Interface]]:
        """Return the interfaces, or None after logging why they cannot be read."""
        try:
            return self.netdev.read()
        except NetdevError as error:
            self.log.warning(f"the interfaces cannot be read: {error}")
            return None

    def remember(self, name: str, data: Any) -> None:
        """Write a state file to /run and to the disk. With a full disk, it lasts until a reboot. Raises OSError."""
        self.state.write(name, data)
        with contextlib.suppress(OSError):
            self.durable.write(name, data)

    def failures(self, name: str) -> Failures:
        return Failures(self.state, self.clock, name, self.record(name))

    def record(self, name: str) -> RecordFile:
        return RecordFile(self.state, self.durable, self.clock, name)

    def left_out(self, group: Group, interfaces: Optional[Sequence[Interface]]) -> Set[str]:
        """Return the addresses of a group that this node does not serve as its holder, or could not as a standby."""
        claim = self.state.held(group.name)
        failed = failed_claims(claim, self.record(group.name).read()).union(link_faults(interfaces, group.vips))
        pending = claim.pending.items() if claim else ()
        gone = {address for address, each in pending if each.is_gone}
        new = {address for address, each in pending if each.cause is Cause.NEW}
        return (failed - gone) | new

    def evidence(self, name: str) -> Optional[Evidence]:
        """Return the result of this node's latest start of a service, also from before a reboot."""
        return latest_evidence(name, self.state, self.durable)

    def exclusive(self) -> bool:
        """Return whether the cloud delivers an address to one node only. True if the configuration is unreadable."""
        return self.non_exclusive_config() is None

    def non_exclusive_config(self) -> Optional[Config]:
        """Return the configuration if two nodes can both answer for an address in this network; otherwise None."""
        config = self.readable_config()
        return config if config and not config.exclusive else None

    def taken_by(self, name: str) -> str:
        """Probe the network, and return the comma-separated names of the other nodes that answer for a group's VIPs.

        Empty in a cloud that delivers an address to one node only, because there the last claim wins.
        """
        config = self.non_exclusive_config()
        if config is None or name not in config.groups:
            return ""
        places = self.cloud(config).locate(config.groups[name].vips, Deadline(self.clock, PROBE_SECONDS)).values()
        return ", ".join(sorted({config.node_name(p.owner) for p in places if p.presence is Presence.ELSEWHERE}))

    def announce(self, name: str, seconds: float = 0.0) -> None:
        """Announce a claimed group's VIPs to the neighbours (gratuitous ARP), unless the cloud routes them itself.

        seconds: how long to repeat the announcement in the background.
        """

        def served() -> List[str]:
            now = self.state.claim(name)
            return [vip.address for vip in now.assigned()] if now else []

        config = self.non_exclusive_config()
        claim = self.state.held(name)
        try:
            if config and claim:
                self.cloud(config).announce(claim.assigned(), served, seconds)
        except OSError as error:
            self.log.warning(f"{name} is served, but its VIPs cannot be announced: {error}")

    def milliseconds(self, began: float) -> int:
        return round((self.clock.monotonic() - began) * 1000)

    def log_result(
        self, operation: Operation, name: str, result: Result, began: float, fields: Dict[str, Any]
    ) -> Result:
        """Log an operation's result, and return it. A claim is also counted in the statistics since the boot."""
        fields = dict({"vips": "", "total_ms": self.milliseconds(began), "problem": result.reason}, **fields)
        # The first error has had a line of its own.
        fields.pop("first_error", None)
        outcome = result.outcome.name.lower()
        self.log.decision(operation.value, name, outcome, **fields)
        if operation is Operation.CLAIM:
            counted = self.state.read(CLAIMS + name) or {}
            number, total = counted.get(outcome, (0, 0.0))
            with contextlib.suppress(OSError):
                self.state.write(CLAIMS + name, {**counted, outcome: (number + 1, total + fields["total_ms"] / 1000)})
        return result
