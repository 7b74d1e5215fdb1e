"""Measure clients' outage when a clustered service crashes, hangs or is slow.

Three set-ups run at the same time, each on its own two nodes: cloudvip with Pacemaker, cloudvip with keepalived, and a
plain `systemd:` resource of Pacemaker.
"""

from __future__ import annotations

import contextlib
import json
import socket
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from bench.failover import until
from bench.rig import COMMAND, ROOT, Bed, Node, new_lab
from bench.stats import Measure, Series
from lab import app, paths
from lab.fabric import ns

# Pacemaker's monitor interval, in seconds.
INTERVAL = 10
# Seconds for which a service must answer to count as recovered.
_STEADY = 12
# Seconds of outage after which the benchmark gives up.
NEVER = 90
_SCRIPTS: Mapping[str, str] = {
    "crashes once": app.CRASH,
    "crashes, and starts slowly": f"{app.behave('slow-start')} && {app.CRASH}",
    "crashes in a loop": app.behave("crash-loop"),
    "crashes, and cannot start": app.behave("failing-start"),
    "crashes, and never becomes ready": app.behave("never-ready"),
    "hangs": app.behave("hang"),
    "stops slowly in a move": f"{app.behave('slow-stop')} && systemd-run sh -c 'MOVE'",
}
_WITH_DATABASE: Mapping[str, str] = {"waits for its database in a move": "systemd-run sh -c 'MOVE'"}


class _Contender(NamedTuple):
    name: str
    nodes: tuple[str, str]
    vip: str
    reset: str
    move: str


_OURS = (
    _Contender("Pacemaker", ("n1", "n2"), "10.20.1.51", f"{COMMAND} reset-damping; crm_resource -C", f"{COMMAND} move"),
    _Contender("keepalived", ("n3", "n4"), "10.20.1.52", f"{COMMAND} reset-damping", f"{COMMAND} move"),
)
_CONTROL = _Contender("plain Pacemaker", ("n5", "n6"), "10.20.1.53", "crm_resource -C", "pcs resource move plain")
# The baseline's Pacemaker resources. Their start and stop timeouts equal those that cloudvip derives from the service's
# systemd unit.
_RESOURCES = f"""
pcs resource create address ocf:heartbeat:IPaddr2 ip={_CONTROL.vip} cidr_netmask=24 --group plain &&
pcs resource create app systemd:app op monitor interval={INTERVAL}s start timeout=35s stop timeout=100s \\
  meta migration-threshold=2 resource-stickiness=100 --group plain --wait
"""
_WITH_DATABASE_RESOURCES = f"""
pcs resource delete app && for unit in db shop; do
  pcs resource create $unit systemd:$unit op monitor interval={INTERVAL}s start timeout=100s stop timeout=100s \\
    meta migration-threshold=2 resource-stickiness=100 --group plain --wait || exit
done
"""


def _server(vip: str) -> str:
    """Send an HTTP request to a VIP, and return the name of the node that answers, or an empty string if none does."""
    client = ns.socket_in(paths.client_netns("client"), socket.AF_INET, socket.SOCK_STREAM)
    with client, contextlib.suppress(OSError):
        client.settimeout(0.5)
        client.connect((vip, app.PORT))
        client.sendall(b"GET / HTTP/1.0\r\n\r\n")
        return client.recv(4096).decode().rpartition("\n")[2]
    return ""


def _outage(vip: str, holder: str) -> float:
    """Return the seconds from the first failed HTTP request until requests succeed steadily again, at most NEVER."""
    until(lambda: _server(vip) != holder, f"the end of {holder}'s answers")
    began = failed = time.monotonic()
    while time.monotonic() < failed + _STEADY and failed < began + NEVER:
        failed = failed if _server(vip) else time.monotonic()
        time.sleep(0.1)
    return min(failed - began, NEVER)


def _trial(contender: _Contender, script: str, delay: float) -> float:
    """Break a healthy service, `delay` seconds after its start, and return the outage."""
    for node in contender.nodes:
        Node(node).sh(f"{app.MEND}; {contender.reset}")
    until(lambda: bool(_server(contender.vip)), f"answers of {contender.name}")
    # Move the service to the other node first. Each trial then begins with a new process, and at a known point of the
    # monitor interval.
    old = _server(contender.vip)
    (new,) = set(contender.nodes) - {old}
    with ThreadPoolExecutor() as pool:
        moved = pool.submit(Node(old).sh, contender.move)
        until(lambda: _server(contender.vip) == new or bool(moved.done() and moved.exception()), "the move")
        time.sleep(delay)
        moved.result()
    Node(new).sh(script.replace("MOVE", contender.move))
    return _outage(contender.vip, new)


def _outages(contender: _Contender, scripts: Mapping[str, str], count: int) -> list[Series]:
    # Inject no fault in the first monitor intervals: cloudvip's move command is then still waiting to see that the
    # started service stays up.
    delays = [INTERVAL * (2 + index / count) for index in range(count)]
    return [Series(tuple(_trial(contender, script, delay) for delay in delays), "s") for script in scripts.values()]


def _compare(scripts: Mapping[str, str], count: int) -> Iterator[Measure]:
    with ThreadPoolExecutor() as pool:
        control, *ours = pool.map(lambda each: _outages(each, scripts, count), (_CONTROL, *_OURS))
    for behaviour, theirs, *outages in zip(scripts, control, *ours, strict=True):
        for contender, series in zip(_OURS, outages, strict=True):
            name = f"a service {behaviour}, {contender.name}"
            if theirs.median < NEVER:
                yield Measure(name, _CONTROL.name, series, theirs, 1 + INTERVAL / theirs.median)
            else:
                yield Measure(name, f"{_CONTROL.name}, which does not recover", series, None, NEVER - 1)


def services(count: int) -> Iterator[Measure]:
    """Inject each service fault into each compared set-up, and measure the outages. Raises BenchError.

    Each fault is injected `count` times, at evenly spaced points of Pacemaker's monitor interval.
    """
    contenders = (_CONTROL, *_OURS)
    new_lab("--cloud", "none", "--preinstalled", "--topology", str(ROOT / "bench/topology_services.yml"))
    nodes = [Node(name) for each in contenders for name in each.nodes]
    for node in nodes:
        node.sh(app.INSTALL)
    Bed().play("inventory_services", "--extra-vars", "firewall_provider=none")
    Node(_CONTROL.nodes[0]).sh(_RESOURCES)
    yield from _compare(_SCRIPTS, count)
    replaced = [{"name": "app", "unit": "app", "state": "absent"}, *app.WITH_DATABASE]
    variables = json.dumps({"firewall_provider": "none", "cloudvip_services": replaced})
    Bed().play("inventory_services", "--limit", "pacemaker:keepalived", "--extra-vars", variables)
    Node(_CONTROL.nodes[0]).sh(_WITH_DATABASE_RESOURCES)
    yield from _compare(_WITH_DATABASE, count)
