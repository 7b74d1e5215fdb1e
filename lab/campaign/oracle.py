# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule after each step of a history: if a node could serve, clients are served within the timers plus 60 s."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from lab.campaign.model import Model, Step
from lab.drill import Clock
from lab.probe import NS_PER_S, Sample, Target

# In seconds: the longest delay by which cloudvip may pace a recovery, and the timers of the profile `fast`, rounded up.
_PACING, _PROFILE = 60.0, 2.0
# Seconds until a failed program or uplink is noticed: with Pacemaker, two runs of the check or one monitor.
_DETECTION = 10.0
# Seconds for which clients must be served without a gap. After a node returns or is cut off, an outage may begin late.
_STEADY, _STEADY_AFTER_ELECTION = 2.0, 6.0
_POLL_SECONDS = 0.5


def owed_vips(model: Model, vips: Sequence[str]) -> Sequence[str]:
    """Return the VIPs that have to be served: those that an able node knows. `vips` is in the order of addition."""
    unknown = min((model.nodes[index].missed.count("add VIP") for index in model.servers()), default=len(vips))
    return vips[: len(vips) - unknown]


def unserved(
    samples: Mapping[Target, Sequence[Sample]], runs_programs: Callable[[str], bool], barred: Collection[str]
) -> Iterator[str]:
    """Yield the reasons why these packets were not served. `barred` lists outdated nodes that must not serve."""
    for target, packets in samples.items():
        if not packets or not all(packet.ok for packet in packets):
            yield f"{target.address} does not answer {target.source}"
    for node in sorted({packet.by for packets in samples.values() for packet in packets if packet.by}):
        if node in barred:
            yield f"clients reach {node}, which is out of date"
        elif not runs_programs(node):
            yield f"clients reach {node}, where the proxy or the service is down"


def wait_for_service(step: Step, since: int, look: Callable[[], list[str]], clock: Clock) -> tuple[float, list[str]]:
    """Wait until `look` has found no problem for a while, or finds one after the time limit.

    Return the seconds from `since` (monotonic ns) to the last problem, and the problems that outlasted the limit.
    """
    limit = _PACING + _PROFILE + (_DETECTION if step.action in ("stop proxy", "break service", "cut uplink") else 0)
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
