# SPDX-License-Identifier: GPL-3.0-or-later
"""Maintenance with keepalived, which has no standby mode and is therefore stopped and disabled."""

from cloudvip.base.config import Config
from cloudvip.base.systemd import RUNNING, systemctl
from cloudvip.core.mover import Mover
from cloudvip.core.services import service_states
from cloudvip.engines.engine import unit_property
from cloudvip.engines.withdrawal import UNIT_SECONDS, PendingHandover, Withdrawal

_UNIT = "keepalived.service"


class VrrpWithdrawal(Withdrawal):
    """Stops keepalived for maintenance. The consumer keeps running, to stop the services of the groups that left."""

    units = ("cloudvip-vrrp.service", _UNIT)
    advice = "keepalived is stopped, and does not start before then."

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config

    def is_running(self) -> bool:
        """Return whether keepalived is running, or systemd is restarting it."""
        return unit_property("ActiveState", _UNIT) not in (["inactive"], ["failed"])

    def is_withdrawn(self) -> bool:
        return not self.is_running()

    def withdraw(self) -> None:
        systemctl(["disable", "--now", _UNIT], UNIT_SECONDS)

    def remaining(self) -> PendingHandover:
        """Return the first group or service that is still active on this node."""
        for group in self._config.groups:
            if self._mover.state.has_claim(group):
                return PendingHandover(f"group {group} is still on this node")
            for unit, state in service_states(self._config.file, group).items():
                if state in (*RUNNING, "deactivating"):
                    return PendingHandover(f"service {unit} still runs on this node", state == "deactivating")
        return PendingHandover()
