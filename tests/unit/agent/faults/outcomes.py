# SPDX-License-Identifier: GPL-3.0-or-later
"""Play each combination of a holder's failure, a peer's defect and a state of the API, and judge the outcome.

`make outcomes` runs this module, which writes outcomes.txt. With words as arguments, it only prints the rows that have
all of them.
"""

import functools
import itertools
import math
import multiprocessing
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

import pytest
from cloudvip.engines.move import move
from cloudvip.engines.registry import ENGINES

from tests.unit.agent.faults import cases
from tests.unit.agent.faults.cases import EARLIER, Case, Fault, vip
from tests.unit.agent.faults.cluster import Cluster
from tests.unit.agent.faults.controls import always_leave, always_stay
from tests.unit.agent.faults.keepalived import Keepalived
from tests.unit.agent.faults.pacemaker import Pacemaker
from tests.unit.agent.faults.properties import seconds_lost

FILE = Path(__file__).with_name("outcomes.txt")
A, B = VIPS = vip(1), vip(2)
HOLDER, PEER = NODES = "n1", "n2"
# The time of the holder's failure, halfway between two of Pacemaker's monitors, and the seconds that then count.
FAILURE, WINDOW = 34, 150
START_SECONDS, SLOW_SECONDS, TEN_MINUTES = 5, 3, 600
# The seconds from a peer's repair until the health service begins a planned move: its grace period and one round.
GRACE = 12
# The seconds that a question takes if it begins just before a hanging API answers again.
LONGEST_CALL = 20
UNKNOWN, REMEMBERED, ALARM, WORSE = "unknown", "remembered", "alarm", "WORSE"
_IN_MEMORY = "/dev/shm"
_HEADER = f"""\
# What clients lose when the holder of a pair fails. `make outcomes` writes this file: see outcomes.py.
#
# The group has the VIPs A and B, on links of their own. The holder's failure concerns B, or else both, and is never
# repaired. The peer's defect and the state of the API begin earlier. A service starts in {START_SECONDS} s.
#
# An outcome is: the seconds that A has lost / those that B has lost / the number of moves. A VIP counts as lost while
# a port or the customers behind it are. The count ends {WINDOW} s after the failure, or ten minutes later if the
# cloud's refusal ends. Each engine has our outcome, and those of always staying and always leaving. A mark follows if
# ours is worse than either, for A and then for B, by more than one planned move and one question to the API. After the
# peer's repair, that move includes its grace period, in which only B is down.
#
#   {UNKNOWN:10}  no node could know the peer's state before it tried
#   {REMEMBERED:10}  the same, and the cloud's refusal then counts for ten minutes
#   {ALARM:10}  one of a VIP's ports is closed, which raises the alarm and moves nothing, as in a plain cluster
#   {WORSE:10}  there is no such reason

"""


def _of_holder(kind, subject="", status=0):
    return Fault(kind, (HOLDER,), FAILURE, math.inf, subject, status)


def _of_peer(kind, subject="", status=0, since=EARLIER, until=math.inf):
    return Fault(kind, (PEER,), since, until, subject, status)


def _of_api(kind, nodes=NODES, until=math.inf, status=0):
    return Fault(kind, nodes, FAILURE - 5, until, "", status)


FAILURES = {
    "B's link": [_of_holder(cases.NO_CARRIER, B.interface)],
    "both links": [_of_holder(cases.NO_CARRIER, each.interface) for each in VIPS],
    "is refused B": [_of_holder(cases.UNASSIGNED, B.address), _of_holder(cases.REFUSED, B.address, 400)],
    "closes B's port": [_of_holder(cases.CLOSED_PORT, B.address)],
    "closes all of B": [_of_holder(cases.CLOSED_PORTS, B.address)],
    "health check": [_of_holder(cases.CHECK)],
    "power cut": [_of_holder(cases.DEAD)],
}
DEFECTS = {
    "none": [],
    "is off": [_of_peer(cases.DEAD)],
    "fails its check": [_of_peer(cases.CHECK)],
    "lacks A's link": [_of_peer(cases.NO_CARRIER, A.interface)],
    "lacks B's link": [_of_peer(cases.NO_CARRIER, B.interface)],
    "lacks B's link for 40 s": [_of_peer(cases.NO_CARRIER, B.interface, until=FAILURE + 40)],
    "closes A's port": [_of_peer(cases.CLOSED_PORT, A.address)],
    "closes B's port": [_of_peer(cases.CLOSED_PORT, B.address)],
    "cannot forward for A": [_of_peer(cases.NO_FORWARDING, A.address)],
    "has missed the VIP A": [_of_peer(cases.MISSED, A.address, since=0)],
    "has old customers": [_of_peer(cases.MISSED, since=0)],
    "has old customers, is silent": [_of_peer(cases.MISSED, since=0), _of_peer(cases.NO_HEALTH)],
    "is silent": [_of_peer(cases.NO_HEALTH)],
    "has a full /run": [_of_peer(cases.FULL)],
    "fails another step of doctor": [_of_peer(cases.FINDING, "failure")],
    "is refused A": [_of_peer(cases.REFUSED, A.address, 400)],
    "is refused B": [_of_peer(cases.REFUSED, B.address, 400)],
    "is refused both for 90 s": [_of_peer(cases.REFUSED, each.address, 400, until=FAILURE + 90) for each in VIPS],
    "service has failed": [_of_peer(cases.BROKEN_SERVICE), _of_peer(cases.OLD_FAILURE)],
    "service would fail": [_of_peer(cases.BROKEN_SERVICE)],
    "service was repaired": [_of_peer(cases.OLD_FAILURE)],
}
# The defects that only a try shows, or whose end only a try shows. See also Row.excuse.
EXCUSES = {
    "is refused A": UNKNOWN,
    "is refused B": UNKNOWN,
    "is refused both for 90 s": REMEMBERED,
    "service would fail": UNKNOWN,
    "service was repaired": UNKNOWN,
}
APIS = {
    "up": [],
    f"takes {SLOW_SECONDS} s": [_of_api(cases.API_SLOW, status=SLOW_SECONDS)],
    "503 for 60 s": [_of_api(cases.API_DOWN, until=FAILURE + 60)],
    "hangs for 60 s": [_of_api(cases.API_HANGS, until=FAILURE + 60)],
    "503 to the holder": [_of_api(cases.API_DOWN, (HOLDER,))],
    "503 to the peer": [_of_api(cases.API_DOWN, (PEER,))],
}


class Row(NamedTuple):
    failure: str
    defect: str
    api: str
    service: str

    def case(self):
        faults = *FAILURES[self.failure], *APIS[self.api]
        served = ("main",) * (self.service == "service")
        return Case(NODES, VIPS, faults, served, defects=tuple(DEFECTS[self.defect]), start_seconds=START_SECONDS)

    @property
    def excuse(self):
        if self.failure == "closes B's port":
            return ALARM
        # A silent peer cannot say whether it reaches the API, and here the holder's own answer would mislead.
        is_api_unknown = self.defect == "is silent" and self.api.startswith("503 to the")
        # Doctor's failure says that a takeover would fail. That it is wrong here shows only in a try, which closed
        # ports do not get.
        is_false_alarm = self.defect == "fails another step of doctor" and self.failure == "closes all of B"
        return UNKNOWN if is_api_unknown or is_false_alarm else EXCUSES.get(self.defect)

    @property
    def grace(self):
        """The seconds for which a planned move waits first, if the peer is repaired after the holder's failure."""
        return GRACE * any(FAILURE < each.until < math.inf for each in DEFECTS[self.defect])

    @property
    def end(self):
        return FAILURE + WINDOW + TEN_MINUTES * (EXCUSES.get(self.defect) == REMEMBERED)

    def __str__(self):
        return f"{self.failure:15} | {self.defect:28} | {self.api:17} | {self.service:7}"


ROWS = list(itertools.starmap(Row, itertools.product(FAILURES, DEFECTS, APIS, ("-", "service"))))


class Outcome(NamedTuple):
    """The whole seconds that the VIPs A and B have lost, and the number of moves."""

    well: int
    failed: int
    moves: int

    def __str__(self):
        return f"{self.well}/{self.failed}/{self.moves}"


def run(case, engine, end, prepare=None):
    """Return the cluster of a case at the time `end`. prepare: gets the cluster before it starts."""
    with pytest.MonkeyPatch.context() as patch, tempfile.TemporaryDirectory(dir=_IN_MEMORY) as directory:
        cluster = Cluster(case, engine, patch, Path(directory))
        if prepare:
            prepare(cluster)
        cluster.simulation.run(end)
    return cluster


def outcome_of(cluster, end):
    def lost(vip):
        return round(max(seconds_lost(cluster.clients[vip, kind], FAILURE, end) for kind in cases.CLIENTS))

    return Outcome(lost(A), lost(B), sum(at >= FAILURE for at, _node in cluster.turns["main"]))


@functools.cache
def _allowance(engine, service, is_slow):
    """Return the whole seconds until the peer serves after a planned move, and has asked the API one question."""
    faults = tuple(APIS[f"takes {SLOW_SECONDS} s"] * is_slow)
    case = Row("power cut", "none", "up", service).case()._replace(faults=faults)
    took = []

    def move_and_ask(cluster):
        cluster.simulation.sleep(FAILURE)
        mover = cluster.mover()
        steering = ENGINES[engine.name].steering(mover, mover.config(), "main", PEER)
        cluster.current().spawn(lambda: move(mover, mover.config(), {"main": steering}, lambda _: None))
        while not all(getattr(cluster.server(each), "name", "") == PEER for each in VIPS):
            cluster.simulation.sleep(0.01)
        mover.cloud(mover.config()).holders(mover.config().groups["main"].vips, WINDOW)
        took.append(cluster.simulation.now - FAILURE)

    run(case, engine, FAILURE + 30, lambda cluster: cluster.nodes[0].spawn(lambda: move_and_ask(cluster)))
    return math.ceil(took[0])


def is_worse(ours, control, allowance, grace):
    """Compare the VIP that was well, and then the other one. A difference within `allowance` counts as none."""
    if abs(ours.well - control.well) > allowance:
        return ours.well > control.well
    return ours.failed > control.failed + allowance + grace


def mark(row, engine, ours, controls):
    allowance = _allowance(engine, row.service, row.api.startswith("takes"))
    allowance += LONGEST_CALL * row.api.startswith("hangs")
    if not any(is_worse(ours, control, allowance, row.grace) for control in controls):
        return ""
    return row.excuse or WORSE


def line_of(row):
    """Play a row, and return its line of the table."""
    cells = [str(row)]
    for engine in (Keepalived, Pacemaker):
        rules = None, always_stay, always_leave
        ours, *controls = (outcome_of(run(row.case(), engine, row.end, rule), row.end) for rule in rules)
        cells.append(_columns(ours, *controls, mark(row, engine, ours, controls)))
    return " | ".join(cells).rstrip()


def _columns(*values):
    return " ".join(f"{value!s:10}" for value in values)


def stored_lines():
    return [line for line in FILE.read_text().splitlines() if line and not line.startswith("#")][1:]


def main(words):
    with multiprocessing.Pool() as pool:
        lines = pool.map(line_of, [row for row in ROWS if all(word in str(row) for word in words)], chunksize=4)
    engines = (_columns(engine.name, "stay", "leave", "") for engine in (Keepalived, Pacemaker))
    heading = " | ".join([str(Row("holder", "peer", "API", "service")), *engines]).rstrip()
    table = "\n".join([heading, *lines, ""])
    if words:
        sys.stdout.write(table)
    else:
        FILE.write_text(_HEADER + table)


if __name__ == "__main__":
    main(sys.argv[1:])
