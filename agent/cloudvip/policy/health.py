# SPDX-License-Identifier: GPL-3.0-or-later
"""The health service's process: start a HealthLoop for each configuration and engine, and tell the peers of the end."""

import contextlib
import os
from typing import NoReturn, Optional

from cloudvip.base import systemd
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.generation import generation_of
from cloudvip.base.interfaces import InterfaceConfigurator, as_command, vip_interfaces
from cloudvip.base.mtu import Mtus
from cloudvip.base.netdev import NetdevError
from cloudvip.base.netlink import WITH_IPV6, NetlinkWatcher
from cloudvip.base.state import HANDING_OVER
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthMessage
from cloudvip.engines.registry import active_engine
from cloudvip.engines.steering import MoveError
from cloudvip.policy.health_loop import ROUND, HealthLoop
from cloudvip.policy.outdated import GenerationCheck
from cloudvip.policy.upkeep import Upkeep
from cloudvip.report.doctor.generation import missed_change

# Without this message, systemd restarts the service after its `WatchdogSec`.
_ALIVE = "WATCHDOG=1"


def compare_once(mover: Mover) -> None:
    """Check with the peers whether this node's configuration is out of date, before its engine can win an election.

    Raises ConfigError, MoveError, ProcessError and OSError.
    """
    # Do not delay the start of the engine on a node that already holds a group.
    if mover.state.claimed_groups():
        return
    config = mover.config()
    with contextlib.closing(active_engine(config).exchange(mover, config)) as exchange:
        GenerationCheck(mover, config, exchange).update(exchange.query())
        if missed_change(mover, config):
            exchange.publish(HealthMessage("", {}, generation=generation_of(config)), config.groups, 0.0)


def withdraw(mover: Mover) -> None:
    """Tell the peers that the health service has ended. Raises ProcessError and OSError."""
    # A teardown may have removed the configuration or the engine.
    with contextlib.suppress(ConfigError, MoveError):
        config = mover.config()
        active_engine(config).withdraw_health(mover, config)


def watch(mover: Mover) -> NoReturn:
    """Run the health service forever. Raises ConfigError and OSError, after which systemd restarts it."""
    try:
        _watch(mover)
    except (ConfigError, OSError):
        # Without the file, the restart would fail the unit's condition, and systemd would never try again.
        while not os.path.exists(mover.config_file):
            systemd.notify(_ALIVE)
            mover.clock.sleep(ROUND)
        raise


def _watch(mover: Mover) -> NoReturn:
    for group in mover.config().groups:
        mover.state.remove(HANDING_OVER + group)
    changes = NetlinkWatcher(WITH_IPV6)
    upkeep = Upkeep(mover, changes)
    while True:
        written = os.stat(mover.config_file).st_mtime_ns
        config = mover.config()
        engine = _engine(config)
        if engine is None:
            systemd.notify(_ALIVE)
            upkeep.step(config, changes.wait(0))
            mover.clock.sleep(ROUND)
            continue
        with contextlib.closing(engine.exchange(mover, config)) as exchange:
            exchange.interrupt = changes
            loop = HealthLoop(mover, config, engine, exchange)
            while os.stat(mover.config_file).st_mtime_ns == written and _engine(config) is engine:
                systemd.notify(_ALIVE)
                has_changed = changes.wait(0)
                upkeep.step(config, has_changed)
                loop.step(has_changed)
        _configure_interfaces(mover)


def _configure_interfaces(mover: Mover) -> None:
    """Apply a new config.json to the interfaces before this node is checked against it. Raises ConfigError.

    A run does the same one step later. If it ended in between, the node would be unfit until the next repair.
    """
    if mover.maintenance.in_force():
        return
    file = mover.config().file
    try:
        for line in InterfaceConfigurator(mover.clock).apply(
            vip_interfaces(file), 0.0, Mtus(file, mover.state).prepare
        ):
            mover.log.info(f"health: {as_command(line)}")
    except NetdevError as error:
        mover.log.warning(f"health: the interfaces are not as the new configuration says: {error}")


def _engine(config: Config) -> Optional[Engine]:
    with contextlib.suppress(MoveError):
        return active_engine(config)
    return None
