# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure what other programs' routes and links cost the agent's services, and whether a lost link still fails over."""

from __future__ import annotations

import contextlib
import json
import math
import shutil
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple, TypeVar

import yaml

from bench.idle import ENGINE_UNITS
from bench.provisioning import BASELINE, earlier_release
from bench.rig import CACHE, COMMAND, ROOT, BenchError, host, new_lab
from bench.stats import Measure, Series, Unit

T = TypeVar("T")
_NODES = ("vr1", "vr2")
_ROUTES = 500_000
_PAIRS = 20
_IDLE = "idle"
_WITH_PAIRS = f"{_PAIRS} veth pairs a second"
_WITH_ROUTES = f"{_ROUTES:,} routes"
# Seconds before a load is watched.
_SETTLING = {_IDLE: 40, _WITH_PAIRS: 2, _WITH_ROUTES: 5}
# Seconds for which a load is watched.
_WATCHED = 60
# Seconds until a lost link counts as not failed over.
_PATIENCE = 60
_VIA = "via $(ip route show default | awk '{print $3; exit}') protocol bgp"
_ADD_ROUTES = rf"""
awk -v via="{_VIA}" 'BEGIN {{
    for (n = 0; n < {_ROUTES}; n++) printf "route add %d.%d.%d.0/24 %s\n", 20 + n / 65536, n / 256 % 256, n % 256, via
}}' | ip -batch -
"""
_CHANGE_ROUTE = (
    f'via="{_VIA}"; while :; do for verb in add delete; do ip route $verb 30.0.0.0/24 $via; sleep 1; done; done'
)
_CLEAN_UP = "systemctl stop bench-load; ip link delete group 101; ip link delete group 102; ip route flush protocol bgp"


class Cost(NamedTuple):
    """What cloudvip's services use on one node: their share of a core, and their peak memory."""

    percent: float
    megabytes: float


class Trial(NamedTuple):
    """The costs of a load for the holder and the standby, and the outage in ms of a lost link under that load."""

    costs: dict[str, Cost]
    outage: float


def _on_both(work: Callable[[str], T]) -> dict[str, T]:
    with ThreadPoolExecutor() as pool:
        return dict(zip(_NODES, pool.map(work, _NODES), strict=True))


def _run(node: str, *argv: str) -> str:
    return host("lab", "exec", node, "--", *argv)


def _python(name: str) -> tuple[str, ...]:
    return "python3", "-IS", "-c", Path(__file__).with_name(name).read_text(encoding="utf-8")


def _start(load: str, node: str) -> None:
    if load == _WITH_ROUTES:
        _run(node, "sh", "-ec", _ADD_ROUTES)
    # systemd would expand a single dollar sign.
    changes = ("sh", "-c", _CHANGE_ROUTE.replace("$", "$$"))
    program = changes if load == _WITH_ROUTES else (*_python("veth_pairs.py"), str(_PAIRS))
    _run(node, "systemd-run", "--collect", "--unit", "bench-load", *program)


@contextlib.contextmanager
def _loaded(load: str) -> Iterator[None]:
    """Put a load on both nodes. Raises BenchError, also if the load has ended early."""
    if load == _IDLE:
        yield
        return
    try:
        _on_both(lambda node: _start(load, node))
        yield
        _on_both(lambda node: _run(node, "systemctl", "is-active", "bench-load"))
    finally:
        _on_both(lambda node: _run(node, "sh", "-c", _CLEAN_UP + "; true"))


def _cost(load: str, node: str) -> Cost:
    usage = json.loads(_run(node, *_python("usage.py"), str(_SETTLING[load]), str(_WATCHED)))
    return Cost(sum(value for unit, value in usage["percent"].items() if unit not in ENGINE_UNITS), usage["peak"])


def _outage() -> float:
    """Unplug a link of the holder, and return the longest outage of any VIP in ms; at most _PATIENCE."""
    report = CACHE / "drill.json"
    # The drill also fails if only the node's return is late, so its report decides.
    with contextlib.suppress(BenchError):
        host("lab", "drill", "linkdown", "--interface", "ens5", "--within", f"{_PATIENCE}s", "--json", log=report)
    try:
        vips = json.JSONDecoder().raw_decode(report.read_text(encoding="utf-8"))[0]["vips"]
    except ValueError as error:
        raise BenchError(f"The drill has printed no report; see {report}") from error
    return min(_PATIENCE * 1000.0, max(math.inf if vip["outage_ms"] is None else vip["outage_ms"] for vip in vips))


def _trial(load: str) -> Trial:
    well = "for _ in $(seq 90); do cloudvip doctor >/dev/null && exit; sleep 1; done; cloudvip doctor"
    _on_both(lambda node: _run(node, "sh", "-c", f"cloudvip reset-damping; {well}"))
    holder = json.loads(_run(_NODES[0], COMMAND, "status", "--json"))["connections"]["holder"]
    with _loaded(load):
        costs = _on_both(lambda node: _cost(load, node))
        return Trial({"holder" if node == holder else "standby": cost for node, cost in costs.items()}, _outage())


def trials(checkout: Path, engine: str) -> dict[str, Trial]:
    """Build a pair of routers in a fresh lab, and try each load on it. Raises BenchError."""
    inventory = CACHE / "load"
    shutil.rmtree(inventory, ignore_errors=True)
    shutil.copytree(checkout / "inventory" / "lab-customers", inventory)
    hosts = yaml.safe_load((inventory / "hosts.yml").read_text(encoding="utf-8"))
    del hosts["cloudvip"]["children"]["vrouters"]["hosts"]["vr3"]
    (inventory / "hosts.yml").write_text(yaml.safe_dump(hosts), encoding="utf-8")
    new_lab("--topology", "customers", "--nodes", str(len(_NODES)), "--preinstalled")
    play = ("ansible-playbook", "site.yml", "-i", str(inventory), "-e", f"cloudvip_engine={engine}")
    host("lab", "run", "--", *play, cwd=checkout, log=CACHE / "playbook.log")
    return {load: _trial(load) for load in _SETTLING}


def measures(engine: str, ours: dict[str, Trial], theirs: dict[str, Trial]) -> Iterator[Measure]:
    """Compare each load with the idle node, whose budgets are set here, and with the earlier release."""

    def one(value: float, unit: Unit) -> Series:
        return Series((value,), unit)

    for load, trial in ours.items():
        for role, cost in sorted(trial.costs.items()):
            title = f"{load}, {role}, {engine}"
            idle = ours[_IDLE].costs[role]
            before = theirs[load].costs[role]
            cpu = one(cost.percent, "%")
            memory = one(cost.megabytes, "MB")
            yield Measure(f"{title}: share of a core", BASELINE, cpu, one(before.percent, "%"), None)
            if load == _WITH_PAIRS:
                yield Measure("  the same", "", cpu, None, 5)
            if load == _WITH_ROUTES:
                yield Measure("  the same", "an idle node", cpu, one(idle.percent, "%"), 2)
            yield Measure(f"{title}: peak memory", BASELINE, memory, one(before.megabytes, "MB"), None)
            if load == _WITH_ROUTES:
                yield Measure("  the same", "an idle node", memory, one(idle.megabytes, "MB"), 2)
        outage = one(trial.outage, "ms")
        yield Measure(
            f"{load}, {engine}: outage of a lost link", BASELINE, outage, one(theirs[load].outage, "ms"), None
        )
        yield Measure("  the same", "", outage, None, _PATIENCE * 1000 / 4)


def load(engine: str) -> list[Measure]:
    """Try the loads with this version, and then with the earlier release. Raises BenchError."""
    return list(measures(engine, trials(ROOT, engine), trials(earlier_release(), engine)))
