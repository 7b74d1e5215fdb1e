# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip maintenance off`: verify that a takeover would work, before and again after starting the engine."""

import contextlib
from typing import List, Set

from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Finding
from cloudvip.base.interfaces import InterfaceConfigurator, vip_interfaces
from cloudvip.base.mtu import Mtus
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import ProcessError
from cloudvip.cli.maintenance.transition import UNCHANGED, MaintenanceTransition
from cloudvip.core.events import MAINTENANCE_OFF
from cloudvip.core.maintenance import LEAVE_COMMAND, MaintenancePeriod
from cloudvip.core.router.watch import repair
from cloudvip.engines.steering import MoveError
from cloudvip.policy.fitness import without_link
from cloudvip.report.doctor import doctor
from cloudvip.report.verdict import ENGINE, NodeVerdict

# How long to wait for temporary failures to end, such as Pacemaker's record of a failed start.
_WAIT_SECONDS = 75.0
# Seconds between polls.
_PAUSE = 1.0
_BY_HAND = "taken out of service by hand"
_LAST_RESORT = "As a last resort, stop the engine and run: cloudvip claim GROUP"
_RISK = (
    "--force has not checked that this node can take over (run cloudvip doctor), and needs no quorum. If a missing "
    "node is only cut off, both serve (split brain) or one is fenced: make sure that it is off. A group with a disk "
    "still waits for fencing."
)


class LeaveMaintenance(MaintenanceTransition):
    """Returns this node to service. The maintenance state is deleted last, so after a crash it is still in force."""

    def run(self) -> int:
        mover = self._mover
        withdrawal = self._withdrawal
        force = self._options.force
        is_withdrawn = self._before or withdrawal.is_withdrawn()
        if not is_withdrawn and withdrawal.is_restored() and not (force and withdrawal.lacks_quorum()):
            return self._done(f"is in service. {UNCHANGED}")
        if self._options.check:
            return self._done("would return to service" + ("" if force else ", if this node is able to take over"))
        period = self._before or MaintenancePeriod(_BY_HAND, int(mover.clock.now()))
        if is_withdrawn:
            mover.maintenance.enter(period)
        with mover.maintenance.suspended():
            try:
                verdict = self._resume(bool(is_withdrawn) and not force)
            except (MoveError, ProcessError) as error:
                return self._stay_in_maintenance(str(error), period) if is_withdrawn else self._failed(str(error))
            mover.maintenance.leave()
        if is_withdrawn:
            self._record(MAINTENANCE_OFF, period.reason)
        self._done(
            "is back in service, and takes any group that no other node serves." + (f"\n{_RISK}" if force else "")
        )
        if verdict.findings:
            self._foreground.print_line(
                "\n".join([*_lines(verdict.defects + verdict.untested), verdict.summary()]), False
            )
        return 0

    def _resume(self, must_prove: bool) -> NodeVerdict:
        """Start the engine, and return the node's verdict. With `must_prove`, raises MoveError if doctor fails."""
        if self._before:
            self._repair()
        if must_prove:
            self._prove(with_engine=False)
        self._withdrawal.resume(self._options.force)
        return self._prove(with_engine=True) if must_prove else NodeVerdict([])

    def _repair(self) -> None:
        """Run the interface and router repairs that maintenance has paused. Doctor later reports what they miss."""
        mtus = Mtus(self._config.file, self._mover.state)
        with contextlib.suppress(NetdevError):
            InterfaceConfigurator(self._mover.clock).apply(vip_interfaces(self._config.file), 0.0, mtus.prepare)
        if self._config.site.get("routing"):
            repair(self._mover)

    def _prove(self, with_engine: bool) -> NodeVerdict:
        deadline = Deadline(self._mover.clock, _WAIT_SECONDS)
        while True:
            verdict = NodeVerdict(doctor(self._mover))
            excused = self._lacked_by_holders(with_engine) if verdict.failures else set()
            found = (each for each in verdict.failures if not (each.vips and excused.issuperset(each.vips)))
            failures = [finding for finding in found if with_engine or finding.subject != ENGINE]
            if not failures:
                return verdict
            if deadline.remaining() < 0 or not all(finding.temporary for finding in failures):
                raise MoveError("\n".join(["a takeover would not work:", *_lines(failures)]))
            self._mover.clock.sleep(_PAUSE)

    def _lacked_by_holders(self, with_engine: bool) -> Set[str]:
        """Return the addresses whose links this node lacks, unless a holder serves them. Only the engine can tell."""
        mover = self._mover
        config = self._config
        lacked = set(without_link(config, mover.interfaces()))
        if lacked and with_engine:
            with contextlib.closing(self._engine.exchange(mover, config)) as exchange:
                for peer in exchange.query().values():
                    for name in config.groups.keys() & peer.fitness.keys() & set(peer.held):
                        lacked -= {vip.address for vip in config.groups[name].vips} - peer.fitness[name].down
        return lacked

    def _stay_in_maintenance(self, cause: str, period: MaintenancePeriod) -> int:
        held = self._mover.state.claimed_groups()
        if self._options.force or (held and not self._withdrawal.is_withdrawn()):
            # A faulty holder is better than none. After --force, `cloudvip claim` must work even without an engine.
            self._mover.maintenance.leave()
            self._record(MAINTENANCE_OFF, period.reason)
            why = f"it holds {', '.join(held)}" if held else f"of --force. {_LAST_RESORT}"
            return self._failed(f"{cause}\nThis node has left maintenance all the same, because {why}")
        # Errors can be ignored: the stored maintenance state blocks claims, and doctor reports an engine that still has
        # this node in service.
        with contextlib.suppress(ProcessError):
            self._withdrawal.announce(True)
        with contextlib.suppress(ProcessError):
            self._withdrawal.withdraw()
        return self._failed(
            f"{cause}\nThis node stays {period}. Remove the cause, and run {LEAVE_COMMAND} again. --force skips the "
            "takeover check and needs no quorum, so first make sure that missing nodes are off, or they may serve too"
        )


def _lines(findings: List[Finding]) -> List[str]:
    return [f"  {finding.subject}: {finding.text}\n  -> {finding.remedy}" for finding in findings]
