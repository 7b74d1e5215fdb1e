# SPDX-License-Identifier: GPL-3.0-or-later
"""The model of systemd in which generated services run shows the agent the same states as a node's real systemd."""

import itertools
import math
import shlex
import time

from cloudvip.base.systemd import Unit

from tests.lab.support.recipe import Recipe, on_bare
from tests.unit.agent.supervision.cases import BLOCKS, EXITS, HANGS, draw
from tests.unit.agent.supervision.properties import alone
from tests.unit.agent.supervision.simulation import Simulation
from tests.unit.agent.supervision.systemd import Systemd

CASES = 20
# Seconds: how long the units run, and how long a state has to last for the polling to see it twice.
DURATION, LASTING = 90, 4
PROPERTIES = "Id,ActiveState,SubState,Job,NRestarts"


class Previous:
    """Stands in for the unit that a program needs. It is missing for a number of runs, so that no timing decides."""

    def __init__(self, runs):
        self._answers = itertools.chain([False] * runs, itertools.repeat(True))

    @property
    def serves(self):
        return next(self._answers)


def view(name, systemctl):
    """Return the fields of a unit's status by which the agent decides."""
    status = Unit(name, 10, systemctl).status()
    # systemd unloads an inactive unit, and so forgets its count.
    restarts = status.restarts if status.is_changing or status.state != "inactive" else 0
    return status.state, status.awaits_restart, status.is_queued, restarts


def modelled(unit, fault, early_exits):
    """Return a unit's states in the model, each with its beginning and its duration."""
    simulation, samples = Simulation(), []
    systemd = Systemd(simulation, "", [unit], fault)
    systemd.services[unit.name].previous = Previous(early_exits)

    def sample():
        systemd.services[unit.name].start()
        while True:
            simulation.sleep(0.1)
            samples.append((view(unit.name, systemd), simulation.now))

    simulation.spawn("", sample)
    simulation.run(DURATION + 30)
    runs = ((state, [at for _, at in same]) for state, same in itertools.groupby(samples, lambda each: each[0]))
    return [(state, times[0], times[-1] - times[0]) for state, times in runs]


def program(unit, fault, gives_up):
    """Return the shell commands of one run."""
    notify = "systemd-notify --ready" if unit.type == "notify" else "true"
    steps = [(unit.ready_after, "exit 0" if unit.type == "oneshot" else notify)]
    if gives_up:
        steps = [(0, notify)] * unit.listens_early + [(unit.gives_up_after, "exit 1")]
    if fault and fault.kind not in (HANGS, BLOCKS):
        steps.append((fault.after, f"exit {int(fault.kind != EXITS)}"))
    steps = [(0, ""), *sorted(steps, key=lambda step: step[0])]
    commands = (f"sleep {at - before:.2f}; {command}" for (before, _), (at, command) in itertools.pairwise(steps))
    return "; ".join([*commands, "exec sleep infinity"])


def installation(name, unit, fault, early_exits):
    """Return the shell commands that install a unit, its program and its dependency."""
    dependency = math.inf if fault and fault.kind == BLOCKS else unit.dependency
    files = {
        f"/run/{name}.sh": f"echo >>/run/{name}.runs; if [ $(wc -l </run/{name}.runs) -le {early_exits} ]; "
        f"then {program(unit, fault, gives_up=True)}; else {program(unit, fault, gives_up=False)}; fi",
        f"/run/systemd/system/{name}-needs.service": f"[Service]\nType=oneshot\nExecStart=sleep {dependency}",
        f"/run/systemd/system/{name}.service": "[Unit]\n"
        + f"Requires={name}-needs.service\nAfter={name}-needs.service\n" * bool(dependency)
        + f"[Service]\nType={unit.type}\nRemainAfterExit={unit.type == 'oneshot'}\nNotifyAccess=all\n"
        f"Restart={unit.restart}\nRestartSec={unit.restart_sec}\nExecStart=sh /run/{name}.sh",
    }
    return "; ".join(f"echo {shlex.quote(text)} >{path}" for path, text in files.items())


def drawn_units():
    """Return the unit, the fault and the number of early exits of each unit of the drawn cases, by a unique name."""
    found = {}
    for seed in range(CASES):
        case = draw(seed)
        history = [text for _at, _node, text in alone(case.units).simulation.history]
        for unit in case.units:
            fault = next((each._replace(since=0) for each in case.faults.values() if each.unit == unit.name), None)
            found[f"case{seed}-{unit.name}"] = unit, fault, history.count(f"{unit.name} gives up")
    return found


def is_subsequence(part, whole):
    rest = iter(whole)
    return all(each in rest for each in part)


@on_bare(Recipe("bare-pair", "lab-pair", "--topology pair --preinstalled"))
def test_random_units_go_through_the_same_states_in_real_systemd_as_in_the_simulated_one(cluster):
    units = drawn_units()
    names, seen = " ".join(units), {name: [] for name in units}
    for name, drawn in units.items():
        cluster.sh("n1", installation(name, *drawn))

    cluster.sh("n1", f"systemctl daemon-reload && systemctl start --no-block {names}")
    end = time.monotonic() + DURATION
    while time.monotonic() < end:
        blocks = cluster.sh("n1", f"sleep 0.5; systemctl show --property={PROPERTIES} {names}").split("\n\n")
        for name, block in zip(units, blocks, strict=True):
            seen[name].append(view(name, lambda *_, block=block: block.encode()))

    differences = {}
    for name, drawn in units.items():
        real = [(state, len(list(same))) for state, same in itertools.groupby(seen[name])]
        model = modelled(*drawn)
        # Between two states, the real systemd passes through others that last only for a moment.
        is_predicted = is_subsequence((state for state, count in real if count > 1), (state for state, *_ in model))
        lasting = [state for state, at, seconds in model if seconds >= LASTING and at < DURATION * 2 / 3]
        if not (is_predicted and is_subsequence(lasting, seen[name])):
            differences[name] = f"{drawn}\nreal: {real[:12]}\nmodel: {model[:12]}"
    assert not differences, "\n\n".join(differences.values())
