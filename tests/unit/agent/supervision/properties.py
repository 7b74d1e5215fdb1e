# SPDX-License-Identifier: GPL-3.0-or-later
"""The promises of docs/services.md about services that fail, checked on one simulated case. Times are in seconds."""

import contextlib
import itertools
import math

from cloudvip.base.process import ProcessError

from tests.unit.agent.supervision.cases import BLOCKS, DIES, HANGS, NODES, WORKER_LIFE
from tests.unit.agent.supervision.pair import Pair
from tests.unit.agent.supervision.simulation import Simulation
from tests.unit.agent.supervision.systemd import Systemd

START_PERIOD = 60
# After a claim, clients are served within this time. A node that cannot serve loses the group within the second one,
# counted from the service's start or fault.
SERVED_WITHIN, MOVED_WITHIN = 90, 210
# A crash loop of a running service moves the group within this time, plus the time that one run of it takes.
CRASH_LOOP = 30
_SHOWN = 24


def alone(units, fault=None, seconds=START_PERIOD):
    """Return the model after systemd alone has started the units in their order."""
    simulation = Simulation()
    systemd = Systemd(simulation, "", units, fault)

    def boot():
        for service in systemd.services.values():
            with contextlib.suppress(ProcessError):
                service.start(math.inf)

    simulation.spawn("", boot)
    simulation.run(seconds)
    return systemd


def check(case, engine, monkeypatch, directory):
    """Run a case with an engine, and fail with its units and its history if a promise is broken."""
    with monkeypatch.context() as patch:
        pair = Pair(case, patch, directory)
        engine(pair)
        pair.simulation.run((600 if case.faults else 200) + 300 * _has_misleading_check(case))
    assert pair.holders[0][0] < 1, "no node has got the group"
    for at, problem in _broken_promises(pair):
        raise AssertionError(f"{problem}\n{case}\n{_history(pair, at)}")


def _broken_promises(pair):
    case = pair.case
    comes_up = alone(case.units).changes[-1][1]
    broken = {node for node in NODES if _cannot_stay_up(case, node)}
    # Without a check, nothing notices a hang.
    if comes_up and all(node in broken or fault.kind != HANGS for node, fault in case.faults.items()):
        yield from _service_problems(pair, broken)
    if comes_up and len(broken) == 1:
        yield from _move_problems(pair, *broken)
    for at, node, is_tested in pair.departures:
        if is_tested and node in broken and _starts_since_fault(pair, node, at):
            yield at, f"{node} counts as tested, although {case.faults[node].unit} cannot stay up there"


def _cannot_stay_up(case, node):
    fault = case.faults.get(node)
    if fault is None or fault.kind == BLOCKS:
        return fault is not None
    return fault.after < WORKER_LIFE and (fault.kind != HANGS or case.unit(fault.unit).has_check)


def _has_misleading_check(case):
    """Return whether a program passes its check for so long before it gives up that its first start may fail."""
    return any(unit.has_check and unit.listens_early and unit.gives_up_after >= 10 for unit in case.units)


def _starts_since_fault(pair, node, until):
    fault = pair.case.faults[node]
    return [at for at in pair.systemd[node].services[fault.unit].starts if fault.since <= at < until]


def _service_problems(pair, broken):
    """Check that a node on which the services work serves soon, keeps serving, and keeps the group."""
    excused = set(NODES) if _has_misleading_check(pair.case) else set()
    for (began, node), (ended, _next) in itertools.pairwise([*pair.holders, (math.inf, "")]):
        fault = pair.case.faults.get(node)
        well_until = min(pair.simulation.now, fault.since if node in broken else math.inf)
        if ended < well_until:
            if node not in excused:
                yield ended, f"the group has left {node}, where the services work"
            excused.discard(node)
        elif began + SERVED_WITHIN < well_until:
            yield from _outages(pair, node, began + SERVED_WITHIN, well_until)
            if ended == math.inf and node not in broken and not pair.is_tested(node):
                yield pair.simulation.now, f"{node} serves, and does not count as tested"


def _outages(pair, node, since, until):
    fault = pair.case.faults.get(node)
    unit = fault and pair.case.unit(fault.unit)
    # A worker is away until systemd has restarted it.
    allowed = unit.restart_sec + unit.dependency + unit.ready_after + 1 if fault and fault.since < until else 0
    for (began, serves), (ended, _) in itertools.pairwise([*pair.systemd[node].changes, (until, True)]):
        if not serves and min(ended, until) - max(began, since) > allowed:
            yield max(began, since), f"{node} does not serve, although the services work there"


def _move_problems(pair, node):
    """Check that the group leaves the only node on which the services cannot stay up."""
    fault = pair.case.faults[node]
    unit, starts = pair.case.unit(fault.unit), pair.systemd[node].services[fault.unit].starts
    for (began, holder), (ended, _next) in itertools.pairwise([*pair.holders, (pair.simulation.now, "")]):
        first_start = next((at for at in starts if at >= began), began + SERVED_WITHIN)
        had_run = fault.since > first_start + START_PERIOD + 10
        is_crash_loop = had_run and fault.kind == DIES and unit.restart != "no"
        limit = CRASH_LOOP + unit.dependency + fault.after if is_crash_loop else MOVED_WITHIN
        due = max(first_start, fault.since) + limit
        if holder == node and ended > due:
            yield due, f"the group has not left {node} within {limit} s"


def _history(pair, until):
    """Return the events before a time, with repeated ones counted instead of listed."""
    lines, counts = {}, {}
    turn = 0
    for at, node, text in (event for event in pair.simulation.history if event[0] <= until + 1):
        turn += text.isupper()
        lines.setdefault((turn, node, text), at)
        counts[turn, node, text] = counts.get((turn, node, text), 0) + 1
    shown = [f"{at:.1f} {key[1]} {key[2]}" + f" ({counts[key]} times)" * (counts[key] > 1) for key, at in lines.items()]
    return "; ".join(shown[-_SHOWN:])
