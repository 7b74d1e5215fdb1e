# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the services that repair the interfaces and renew the token when they have work.

Their timers are only a safety net, because each start of a service costs a Python process and lines in the journal.
"""

import contextlib
import math
from typing import List, Optional

from cloudvip.base import interfaces
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.errors import CloudError
from cloudvip.base.mtu import Mtus
from cloudvip.base.netdev import NetdevError
from cloudvip.base.netlink import NetlinkWatcher
from cloudvip.base.process import ProcessError
from cloudvip.base.systemd import systemctl
from cloudvip.core.event_filter import filter_events
from cloudvip.core.mover import Mover

# Seconds between two checks that no event prompts. It is also the longest back-off of a repair that does not last.
POLL = 30.0
_FIRST_BACK_OFF = 2.0
_SYSTEMD_SECONDS = 5.0


class Upkeep:
    """The part of the health service that decides when cloudvip-interfaces.service and cloudvip-token.service run."""

    def __init__(self, mover: Mover, changes: NetlinkWatcher) -> None:
        self._mover = mover
        self._changes = changes
        if changes.problem:
            mover.log.warning(f"health: {changes.problem}; checking the interfaces every {POLL:g} s instead")
        self._token_at = self._check_at = self._repair_at = -math.inf
        self._drift: List[str] = []
        self._back_off = _FIRST_BACK_OFF
        self._config: Optional[Config] = None

    def step(self, config: Config, has_changed: bool) -> None:
        """Start what is due; doctor reports whatever cannot be read here. has_changed: a netlink event has arrived."""
        now = self._mover.clock.monotonic()
        if has_changed or now >= self._check_at or config is not self._config:
            self._check_at = now + POLL
            self._config = config
            with contextlib.suppress(ConfigError, NetdevError, ProcessError):
                filter_events(self._changes, config)
                self._check_interfaces(config, now)
        if now >= self._token_at:
            self._token_at = now + POLL
            with contextlib.suppress(ConfigError, CloudError):
                if self._mover.cloud(config).is_renewal_due():
                    _start("cloudvip-token")

    def _check_interfaces(self, config: Config, now: float) -> None:
        before = self._drift
        self._drift = _drift(self._mover, config)
        if self._drift != before:
            self._repair_at = now
            self._back_off = _FIRST_BACK_OFF
        if not self._drift:
            self._check_at = now + POLL if self._changes.problem else math.inf
            return
        if now >= self._repair_at:
            self._repair_at = now + self._back_off
            self._back_off = min(POLL, 2 * self._back_off)
            if not self._mover.maintenance.in_force():
                _start("cloudvip-interfaces")
        self._check_at = self._repair_at


def _drift(mover: Mover, config: Config) -> List[str]:
    """Return what `cloudvip interfaces apply` would change. Raises ConfigError, NetdevError and ProcessError."""
    kernel = interfaces.InterfaceConfigurator(mover.clock)
    desired = interfaces.vip_interfaces(config.file)
    current = kernel.read(desired)
    vips = {vip.address for group in config.groups.values() for vip in group.vips}
    return [
        *interfaces.plan(desired, current),
        *interfaces.reply_table_differences(desired, current),
        *Mtus(config.file, mover.state).differences(current),
        *(kernel.oci_utils_rules(vips) if config.router else ()),
    ]


def _start(name: str) -> None:
    """Start a timer's service, unless a person or a teardown has stopped the timer."""
    with contextlib.suppress(ProcessError):
        systemctl(["is-active", "--quiet", name + ".timer"], _SYSTEMD_SECONDS)
        systemctl(["start", "--no-block", name + ".service"], _SYSTEMD_SECONDS)
