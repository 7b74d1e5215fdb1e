# SPDX-License-Identifier: GPL-3.0-or-later
"""The pass/fail rule after each injected fault: if any node is able to serve the VIPs, clients must get answers.

The time limit is the cluster's failover timers plus 60 s.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from lab.campaign.model import Model, Step
from lab.clock import Clock
from lab.probe import NS_PER_S, Measurement, Sample, Target

# The longest back-off that cloudvip may wait before retrying a recovery, in seconds.
_PACING = 60.0
# Seconds to detect a failure with `cloudvip_profile: fast`, rounded up.
_PROFILE = 2.0
# Seconds until the cluster notices a failed service or uplink. With Pacemaker, that takes two runs of the health check
# or one monitor interval.
_DETECTION = 10.0
# Seconds for which clients must get answers without a gap before a step passes. The longer value applies after a node
# has returned, or a partition has begun or ended, because an outage may then start with a delay.
_STEADY = 2.0
_STEADY_AFTER_ELECTION = 6.0
_POLL_SECONDS = 0.5
# The default `start_period` of a service's check, in seconds.
_START_PERIOD = 60.0
# Seconds within which the check passes after a crash.
_FIRST_CHECK = 20.0


def owed_vips(model: Model, vips: Sequence[str]) -> Sequence[str]:
    """Return the VIPs that must answer: those in the configuration of a node that is able to serve.

    `vips` is in the order in which they were added. A node lacks the ones that were added while it was off.
    """
    unknown = min((model.nodes[index].missed.count("add VIP") for index in model.servers()), default=len(vips))
    return vips[: len(vips) - unknown]


def unserved(
    samples: Mapping[Target, Sequence[Sample]], runs_programs: Callable[[str], bool], barred: Collection[str]
) -> Iterator[str]:
    """Yield a message for each VIP that did not answer the probes, and for each node that answered but should not have.

    A node should not answer if its services are down, or if it is in `barred` because its configuration is outdated.
    """
    for target, packets in samples.items():
        if not packets or not all(packet.ok for packet in packets):
            yield f"{target.address} does not answer {target.source}"
    for node in sorted({packet.by for packets in samples.values() for packet in packets if packet.by}):
        if node in barred:
            yield f"clients reach {node}, which is out of date"
        elif not runs_programs(node):
            yield f"clients reach {node}, where the proxy or the service is down"


def disturbed(measured: Mapping[Target, Measurement], holder: str) -> Iterator[str]:
    """Yield a message for each VIP that has lost a packet, or for which another node than `holder` has answered."""
    for target, each in measured.items():
        if each.lost or each.hosts != (holder,):
            hosts = " and ".join(each.hosts) or "nobody"
            yield f"{target.address} has lost {each.lost} of {each.sent} packets, and was served by {hosts}"


def wait_for_service(
    step: Step, since: int, look: Callable[[], list[str]], clock: Clock, crashed_at: int | None = None
) -> tuple[float, list[str]]:
    """Poll `look`, which returns the current problems, until it has returned none for a few seconds or time runs out.

    Return the seconds from `since` (monotonic ns) to the last problem, and the problems that outlasted the time limit.
    crashed_at: when the service has last crashed.
    """
    is_noticed_late = step.action in ("stop proxy", "break service", "cut uplink", "fail over")
    limit = _PACING + _PROFILE + (_DETECTION if is_noticed_late else 0)
    is_restarted = crashed_at is not None and since - crashed_at < _FIRST_CHECK * NS_PER_S
    if step.action == "break service" and (is_restarted or step.during):
        # A service that breaks before it has passed its check looks like one that is slow to start.
        limit += _START_PERIOD
    steady = _STEADY_AFTER_ELECTION if step.action in ("revive", "partition", "reconnect") else _STEADY
    last = (clock.now() - since) / NS_PER_S
    if last > limit:
        return last, [f"the command took {last:.0f} s", *look()]
    while True:
        clock.sleep(_POLL_SECONDS)
        seconds = (clock.now() - since) / NS_PER_S
        if problems := look():
            last = seconds
            if seconds > limit:
                return last, problems
        elif seconds - last >= steady:
            return last, []
