# SPDX-License-Identifier: GPL-3.0-or-later
"""The group worker for keepalived. A master that cannot serve a group steps down by putting its instance into FAULT."""

import contextlib
import math
import threading
from typing import Dict, Optional, Sequence

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import ConfigError
from cloudvip.base.model import Group
from cloudvip.base.netdev import Interface, link_faults
from cloudvip.base.process import ProcessError
from cloudvip.base.systemd import systemctl
from cloudvip.core import checks
from cloudvip.core.failures import CHECK
from cloudvip.core.mover import Mover
from cloudvip.core.peer_generations import outdated_peers
from cloudvip.core.withheld import HEARD_PEER
from cloudvip.engines.keepalived import adverts, ping
from cloudvip.engines.keepalived.config import election_seconds
from cloudvip.engines.keepalived.exchange import VrrpHealthExchange
from cloudvip.engines.keepalived.fault import WORKER, set_fault
from cloudvip.engines.keepalived.states import has_instance
from cloudvip.engines.peers import peers
from cloudvip.engines.worker import GroupWorker

# Maximum number of probes that a holder still answers while it releases. Probes are sent twice a second.
_RELEASE_PROBES = 4
# The other holder counts as gone after this many unanswered probes at this interval in seconds. A takeover is faster.
_SILENT_PROBES = 3
_PROBE_EVERY = 5.0
# The same in a cloud, where the probes are a second apart.
_SILENT_PINGS = 12
# Seconds to listen for an advert. With every profile, a master sends one within this time.
_LISTEN = 1.1
# Seconds in FAULT after stepping down: enough for a backup to become master, but short, because there may be none.
_FAULT_SECONDS = 2.0
# Seconds until a node without a backup is master again after stepping down, with every profile but the slowest.
_ALONE_SECONDS = 5.0
# State file with the uptime until which the consumer defers releases.
_HANDOVER = "handover"
_DEFERS = (
    "vrrp {}: {} has the group and sends no adverts to this node, which stays in FAULT: "
    "has it been removed from the cluster?"
)


class VrrpWorker(GroupWorker):
    _link_check: Optional[threading.Thread] = None
    # The time until which this node keeps a group for which it has stepped down.
    _offer: Optional[Deadline] = None

    def check_links(self, interfaces: Sequence[Interface]) -> None:
        """Run the monitor at once if a VIP has lost its link. It gets a thread, because an audit may be under way."""
        claim = self._mover.state.held(self._name) if self.schedule.master else None
        is_lost = claim and link_faults(interfaces, claim.vips).items() - claim.pending.items()
        if is_lost and not (self._link_check and self._link_check.is_alive()):
            self._link_check = crash.start_thread(self._monitor)

    def demote(self, delay: float = 0.0, planned: bool = False) -> None:
        """Count an unplanned FAULT of a master as a failed health check: keepalived does not report the cause."""
        with contextlib.suppress(ConfigError):
            if self.schedule.master and not planned and checks.load(self._mover.checks_file, self._name):
                self._mover.failures(self._name).count(CHECK)
        super().demote(max(delay, self._offer.remaining()) if self._offer and planned else delay, planned)

    def promote(self, resumed: bool = False, alone: bool = False) -> None:
        """Go on with the claim if no peer has taken the group that this node has offered."""
        is_back, self._offer = bool(self._offer), None
        super().promote(resumed or is_back, alone)

    def _engine_knows(self, _old: Group, new: Group) -> bool:
        return has_instance(self._mover.state, new.name)

    def _has_no_rival(self) -> bool:
        with contextlib.suppress(ConfigError, OSError):
            config = self._mover.config()
            with contextlib.closing(VrrpHealthExchange(self._mover, config)) as exchange:
                claims = {name: health.held for name, health in exchange.query().items()}
                idle = {name for name, held in {**claims, **exchange.claims}.items() if self._name not in held}
            return bool(idle) and idle.issuperset(peers(config).values())
        return False

    def _defer_to_holder(self) -> bool:
        """Stay in FAULT while another node serves the group but sends this node no adverts. Return whether it deferred.

        This node may have been removed from the cluster. It must then not advertise either, because adverts from an
        unknown peer disturb the election among the other nodes.
        """
        alone, self._alone = self._alone, False
        mover = self._mover
        name = self._name
        if not mover.state.read(HEARD_PEER) and mover.exclusive():
            return self._defer_in_cloud()
        # Probe twice: a holder that has just stepped down may answer once more. If this node went into FAULT for that,
        # the old holder would take the group back.
        others = alone and mover.taken_by(name) and mover.taken_by(name)
        # An out-of-date holder may have an old virtual router ID. It releases the group once this node has claimed it.
        if not others or others in outdated_peers(mover, mover.config()):
            return False
        self._set_fault(math.inf)
        # A holder that is just releasing stops answering within a few probes, and this node then takes over.
        if all(mover.taken_by(name) for _probe in range(_RELEASE_PROBES)):
            mover.log.warning(_DEFERS.format(name, others))
            silent = 0
            while silent < _SILENT_PROBES and not self._receives_adverts():
                mover.clock.sleep(_PROBE_EVERY - _LISTEN)
                silent = 0 if mover.taken_by(name) else silent + 1
        self._set_fault(0.0)
        return True

    def _defer_in_cloud(self) -> bool:
        """Stay in FAULT while one other machine has all VIPs and answers pings, until this node hears a peer."""
        mover = self._mover
        name = self._name
        try:
            config = mover.config()
            addresses = [vip.address for vip in config.group(name).vips]
        except ConfigError:
            return False
        # During a handover, a run has chosen this node. The ping comes first, so a recovery never waits for the API.
        if self._held() or mover.clock.uptime() < held_until(mover) or not ping.answers_elsewhere(addresses):
            return False
        places = self._locate().existing()
        owners = {(config.nodes.get(p.owner or ""), p.free) for p in places.values() if p.owner or p.free}
        if len(owners) > 1 or not ping.answers_elsewhere(places):
            return False
        self._set_fault(math.inf)
        mover.log.warning(_DEFERS.format(name, "another machine"))
        silent = 0
        while silent < _SILENT_PINGS and not mover.state.read(HEARD_PEER):
            mover.clock.sleep(1.0)
            silent = 0 if ping.answers_elsewhere(places) else silent + 1
        self._set_fault(0.0)
        return True

    def _receives_adverts(self, seconds: float = _LISTEN) -> bool:
        """Return whether a peer's adverts for the group now reach this node, as after a firewall has been opened."""
        try:
            config = self._mover.config()
            routers = [config.vrrp[self._name]]
            return adverts.listen(routers, seconds).accepted.get(routers[0]) in peers(config)
        except (ConfigError, KeyError, OSError):
            return False

    def _step_down(self) -> None:
        """Put the instance into FAULT to fail over: the problem may be local to this node, and VRRP cannot see it.

        A holder whose VIPs may linger keeps the group until it hears another master, because there may be none.
        """
        mover = self._mover
        name = self._name
        pause = Deadline(mover.clock, _FAULT_SECONDS)
        election = _FAULT_SECONDS + _ALONE_SECONDS
        with contextlib.suppress(OSError):
            election = _FAULT_SECONDS + election_seconds()
        is_offer = self._held() and mover.record(name).read().release.lingers
        self._offer = Deadline(mover.clock, election) if is_offer else None
        try:
            set_fault(mover, name, WORKER, math.inf)
        except OSError as error:
            mover.log.warning(f"vrrp {name}: restarting keepalived, because its track file cannot be written: {error}")
            with contextlib.suppress(OSError):
                handover(mover, election)
            with contextlib.suppress(ProcessError):
                systemctl(["restart", "--no-block", "keepalived.service"], _FAULT_SECONDS)
        if is_offer and self._receives_adverts(_FAULT_SECONDS):
            self._offer = None
            self.demote(planned=True)
        mover.clock.sleep(max(0.0, pause.remaining()))
        self._set_fault(0.0)

    def _set_fault(self, seconds: float) -> None:
        with contextlib.suppress(OSError):
            set_fault(self._mover, self._name, WORKER, seconds)

    def _step_down_for_service(self) -> None:
        if self._mover.exclusive():
            # The VIPs themselves work, so keep them until another node has taken them over.
            with contextlib.suppress(OSError):
                handover(self._mover, _ALONE_SECONDS)
        self._step_down()


def handover(mover: Mover, seconds: float) -> None:
    """Make the consumer keep its VIPs for at least `seconds`, even if keepalived is not master. Raises OSError.

    This bridges the time until another engine takes over, or until keepalived has finished a new election.
    0 seconds end a handover.
    """
    until = mover.clock.uptime() + seconds
    mover.state.write(_HANDOVER, {"until": max(until, held_until(mover)) if seconds else until})


def held_until(mover: Mover) -> float:
    """Return the uptime until which the consumer defers all releases, as set by handover(); 0 if never set."""
    stored: Dict[str, float] = mover.state.read(_HANDOVER) or {}
    return stored.get("until", 0.0)
