# SPDX-License-Identifier: GPL-3.0-or-later
"""The Engine for keepalived, with maintenance, and a status from its units, VRRP states and received adverts."""

import contextlib
import os
import re
from typing import Callable, List, Optional

from cloudvip.base import selinux
from cloudvip.base.config import Config, read_text
from cloudvip.base.findings import PLAYBOOK
from cloudvip.base.systemd import RUNNING, systemctl
from cloudvip.core.mover import Mover
from cloudvip.core.services import service_states
from cloudvip.engines.engine import (
    SETUP,
    TRACKED,
    Engine,
    EngineStatus,
    Obstacle,
    disabled_by_hand,
    is_active,
    stopped_units,
    unit_property,
)
from cloudvip.engines.exchange import HealthExchange
from cloudvip.engines.keepalived.adverts import Adverts, has_socket, listen
from cloudvip.engines.keepalived.config import FIFO, KEEPALIVED
from cloudvip.engines.keepalived.exchange import VrrpHealthExchange, set_last_choice
from cloudvip.engines.keepalived.fault import has_stepped_down
from cloudvip.engines.keepalived.states import has_instance, last_state
from cloudvip.engines.keepalived.steering import VrrpSteering, stand_aside
from cloudvip.engines.peers import firewall_remedy, peers
from cloudvip.engines.regrouping import former_groups_of, regrouping_defects
from cloudvip.engines.steering import Steering
from cloudvip.engines.withdrawal import UNIT_SECONDS, PendingHandover, Withdrawal

_KEEPALIVED_UNIT = "keepalived.service"
_CONSUMER_UNIT = "cloudvip-vrrp.service"
UNITS = (_KEEPALIVED_UNIT, _CONSUMER_UNIT)
_MARK = "/etc/systemd/system/" + _CONSUMER_UNIT
_VRRP_TRAFFIC = "VRRP (IP protocol 112)"
# A virtual router id that no advert has.
_NO_ROUTER = -1
_MANAGED = """cloudvip: keepalived decides where group {0} is, and the master takes it back within half a minute.
  To move the group: cloudvip move {0}, on the master. On a backup, run cloudvip release {0}.
"""
_POLICY = "cloudvip_keepalived"


class KeepalivedEngine(Engine):
    """The engine that consists of keepalived and the consumer, cloudvip-vrrp.service, which moves the VIPs."""

    name = "keepalived"
    checks_standbys = True

    def is_set_up(self, config: Config) -> bool:
        """Return whether the consumer's unit file exists. A node has it only while keepalived is its engine."""
        del config
        return os.path.exists(_MARK)

    def engine_status(self, mover: Mover, config: Config) -> EngineStatus:
        stopped = stopped_units(*UNITS)
        unit = _KEEPALIVED_UNIT
        if not stopped:
            confined = _confinement()
            return EngineStatus(self.name, (confined,)) if confined else _instances(mover, config)
        # keepalived has no standby mode, so a stopped and disabled unit counts as standby.
        standby = disabled_by_hand(unit)
        if standby:
            stopped[unit] = standby
        return EngineStatus(self.name, tuple(stopped.values()))

    def manual_move_warning(self, group: str, consequence: str) -> str:
        del consequence
        return _MANAGED.format(group) if is_active(_CONSUMER_UNIT) else ""

    def steering(self, mover: Mover, config: Config, group: str, target: str) -> Steering:
        return VrrpSteering(mover, config, group, target)

    def stand_aside(self, mover: Mover, config: Config, group: str, ready: Callable[[], None]) -> None:
        stand_aside(mover, config, group, ready)

    def preempts(self) -> bool:
        return "preempt_delay " in read_text(KEEPALIVED)

    def withdrawal(self, mover: Mover, config: Config) -> Withdrawal:
        return VrrpWithdrawal(mover, config)

    def exchange(self, mover: Mover, config: Config) -> HealthExchange:
        return VrrpHealthExchange(mover, config)

    def withdraw_health(self, mover: Mover, config: Config) -> None:
        set_last_choice(mover, config, ())


class VrrpWithdrawal(Withdrawal):
    """Stops and disables keepalived, which has no standby mode. The consumer goes on, to stop the groups' services."""

    units = (_CONSUMER_UNIT, _KEEPALIVED_UNIT)
    advice = "keepalived is stopped, and does not start before then."

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover = mover
        self._config = config

    def is_running(self) -> bool:
        """Return whether keepalived is running, or systemd is restarting it."""
        return unit_property("ActiveState", _KEEPALIVED_UNIT) not in (["inactive"], ["failed"])

    def is_withdrawn(self) -> bool:
        return not self.is_running()

    def withdraw(self) -> None:
        systemctl(["disable", "--now", _KEEPALIVED_UNIT], UNIT_SECONDS)

    def remaining(self) -> PendingHandover:
        """Return the first group or service that is still active on this node."""
        for group in self._config.groups:
            if self._mover.state.has_claim(group):
                return PendingHandover(f"group {group} is still on this node")
            for unit, state in service_states(self._config.file, group).items():
                if state in (*RUNNING, "deactivating"):
                    return PendingHandover(f"service {unit} still runs on this node", state == "deactivating")
        return PendingHandover()


def _confinement() -> Optional[Obstacle]:
    """Return an obstacle if SELinux denies the running keepalived to write to the FIFO. Raises ProcessError.

    keepalived is then active, and elected, but never serves.
    """
    # keepalived may have exited meanwhile.
    with contextlib.suppress(OSError):
        if not selinux.is_enforcing():
            return None
        for pid in unit_property("MainPID", _KEEPALIVED_UNIT):
            if not selinux.allows(selinux.process_context(pid), selinux.file_context(FIFO), "fifo_file", "write"):
                return Obstacle(
                    f"SELinux does not let keepalived write to {FIFO}: the policy module {_POLICY} is not loaded",
                    f"run site.yml, which installs it; if it is disabled: semodule --enable={_POLICY} && "
                    "systemctl reload keepalived",
                    SETUP,
                )
    return None


def _instances(mover: Mover, config: Config) -> EngineStatus:
    """Return the engine's status from the VRRP instances of a running keepalived. Raises OSError."""
    text = read_text(KEEPALIVED)
    instances = re.findall(r"^vrrp_instance (\S+)", text, re.MULTILINE)
    interval = max(map(float, re.findall(r"^\s*advert_int (\d*\.?\d+)", text, re.MULTILINE)), default=1.0)

    state = mover.state
    running = [group for group in (*config.vrrp, *config.former_groups) if has_instance(state, group)]
    former_names = former_groups_of(config, dict.fromkeys(running, lambda _old, new: new.name in running))
    routers = {group: router for group, router in config.vrrp.items() if group not in former_names}
    # config.json no longer has the virtual router id of a renamed group. The health messages use the id 0.
    renamed = sorted({name for names in former_names.values() for name in names}.difference(routers))
    other_ids = set(range(1, 256)).difference(routers.values()) if renamed else set()

    found = []
    if any(last_state(state, group) in ("BACKUP", "MASTER") for group in (*routers, *renamed)) and not has_socket():
        text = "keepalived has lost its socket, so it neither hears nor sends adverts"
        found.append(
            Obstacle(text, "cloudvip-vrrp.service reloads it within seconds; if not: systemctl reload keepalived")
        )
    # A master normally receives no adverts, so it listens for only one interval, to detect a second master.
    backups = [*(router for group, router in routers.items() if last_state(state, group) != "MASTER"), *other_ids]
    adverts = listen(backups or list(routers.values()), 1 + 2 * interval if backups else 1.1 * interval)
    from_peers = (router for router in other_ids if adverts.arrived.get(router) in peers(config))
    routers.update(dict.fromkeys(renamed, next(from_peers, _NO_ROUTER)))
    for group, router in routers.items():
        if group in instances or group in renamed:
            concerned = (group, *(name for name, former in former_names.items() if group in former))
            found += [
                o._replace(groups=o.groups and concerned) for o in _instance(mover, config, group, router, adverts)
            ]
        else:
            found.append(Obstacle(f"keepalived has no instance for group {group}", PLAYBOOK, SETUP))
    return EngineStatus(
        KeepalivedEngine.name,
        tuple(dict.fromkeys(found)),
        master_of=tuple(group for group in config.vrrp if last_state(state, group) == "MASTER"),
        firewall_remedy=firewall_remedy(config, _VRRP_TRAFFIC),
        findings=tuple(regrouping_defects(former_names)),
    )


def _instance(mover: Mover, config: Config, group: str, router: int, adverts: Adverts) -> List[Obstacle]:
    """Return the first obstacle, if any, that would keep keepalived from electing this node for a group."""
    vrrp_state = last_state(mover.state, group)
    others = peers(config)
    remedy = firewall_remedy(config, _VRRP_TRAFFIC)
    accepted = router in adverts.accepted
    sender = adverts.arrived.get(router)
    if sender and not accepted:
        text = f"it does not hear {others.get(sender, sender)}: the firewall of this node drops the VRRP adverts"
        return [Obstacle(text, remedy, SETUP)]
    fault = f"keepalived is in FAULT for group {group}: "
    journal = "journalctl -u keepalived -u cloudvip-vrrp"
    if vrrp_state == "FAULT" and not has_stepped_down(mover, group):
        return [Obstacle(fault + "a health check fails, or the heartbeat's link is down", journal, TRACKED, (group,))]
    if not vrrp_state and not accepted:
        return [Obstacle(f"the VRRP state of group {group} is not recorded", "look again in 5 s; see " + journal)]
    if vrrp_state != "MASTER" and others and not accepted:
        text = f"it does not hear {' or '.join(others.values())}: no VRRP advert of group {group} arrives at this node"
        return [Obstacle(text, f"unless the other nodes are down, {remedy}")]
    if vrrp_state == "FAULT":
        text = fault + "this node has given the group up, because it failed to take the VIPs or a service failed"
        return [Obstacle(text, journal, groups=(group,))]
    return []
