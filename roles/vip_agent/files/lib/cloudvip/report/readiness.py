# SPDX-License-Identifier: GPL-3.0-or-later
"""The preferred node's part in a failback: report since when it has been ready for each group that it waits for.

While it waits, the node runs doctor's checks at intervals, except for those that call the cloud. As in responder.py,
they run in a transient systemd unit.
"""

import contextlib
from typing import Collection, Dict, Mapping

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.base.systemd import start_transient
from cloudvip.core.checks import PROGRAM
from cloudvip.core.failback import failback_reason
from cloudvip.core.mover import FAILING_BACK, MOVING, Mover
from cloudvip.core.pins import Pin
from cloudvip.engines.exchange import HealthMessage
from cloudvip.report.doctor import local_verdict
from cloudvip.report.responder import EXAMINATION_TIMEOUT

_FILE = "readiness"
# Seconds between two examinations, and for which a result is valid.
_EVERY = 10.0
_VALID = _EVERY + EXAMINATION_TIMEOUT


def write_readiness(mover: Mover) -> None:
    """Examine this node, and store the groups that it could take over. Raises ConfigError and OSError."""
    config = mover.config()
    reasons = local_verdict(mover, config).objections()
    ready = [group for group in config.groups if not any(reason.concerns(group) for reason in reasons)]
    mover.state.write(_FILE, {"groups": ready, "until": mover.clock.monotonic() + _VALID})


class Readiness:
    """Tracks, within the health service, the periods in which this node could take back the groups that prefer it."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config
        self._groups = [group for group, node in config.preferred_nodes.items() if node == config.node]
        self._since: Dict[str, int] = {}
        self._pause = Deadline(mover.clock, 0.0)

    def step(self, own: HealthMessage, others: Mapping[str, HealthMessage], avoided: Collection[str]) -> Dict[str, int]:
        """Return the `ready_since` of this node's health message. Raises OSError.

        avoided: the groups for which this node is the engine's last choice.
        """
        state, clock = self._mover.state, self._mover.clock
        self._store_reasons({group for health in others.values() for group in health.failing_back})
        awaited = [
            group
            for group in self._groups
            if own.is_stable(group)
            and group not in (*own.held, *avoided)
            and not own.pins.get(group, Pin()).node
            # An administrator's move pins the group only at its end, after the group's services have started.
            and not state.is_locked(MOVING + group)
        ]
        if not awaited:
            state.remove(_FILE)
        elif self._pause.remaining() <= 0:
            self._pause = Deadline(clock, _EVERY)
            # systemd refuses the unit while the previous examination is still running.
            with contextlib.suppress(ProcessError):
                start_transient("cloudvip-readiness", [PROGRAM, "health", "--readiness"], EXAMINATION_TIMEOUT)
        result = state.read(_FILE) or {}
        ready = result["groups"] if clock.monotonic() < result.get("until", 0.0) else ()
        self._since = {group: self._since.get(group, int(clock.now())) for group in awaited if group in ready}
        return self._since

    def _store_reasons(self, failing_back: Collection[str]) -> None:
        """Store the reason that the claims of these groups are to record: the engine's request carries none."""
        for group in self._groups:
            if group in failing_back:
                self._mover.state.write(FAILING_BACK + group, {"reason": failback_reason(self._config, group)})
            else:
                self._mover.state.remove(FAILING_BACK + group)
