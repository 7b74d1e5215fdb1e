# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the kernel's routes and rules with the configuration, and change what differs."""

import contextlib
from typing import Iterator, List, NamedTuple, Optional, Sequence, Set

from cloudvip.base import process
from cloudvip.base.model import Vip
from cloudvip.base.netdev import Interface, NetdevError
from cloudvip.base.state import BusyError
from cloudvip.core.mover import Mover
from cloudvip.core.router import routes, rules
from cloudvip.core.router.settings import Routing, routing_of

# The state file of the table: as it was given to nft, as nft listed it then, and the VIPs that it isolates.
_LOADED = "router-table"
# That of the claim whose connections are all in the kernel.
SETTLED = "router-settled"
_LOCK = "router."
_FORWARD = "/proc/sys/net/ipv4/ip_forward"


class Plan(NamedTuple):
    """What differs. table: the one to load, empty to delete it; None if that in the kernel is right."""

    table: Optional[str]
    isolated: List[Vip]
    missing: Set[routes.Route]
    stale: Set[routes.Route]

    def lines(self) -> List[str]:
        """The same for people."""
        table = [] if self.table is None else [f"nft {'replace' if self.table else 'delete'} table {rules.TABLE}"]
        changes = (("add", self.missing), ("delete", self.stale))
        return table + [f"ip route {verb} {route}" for verb, changed in changes for route in sorted(changed)]


def claimed_at(mover: Mover, group: str) -> Optional[float]:
    """What tells one complete claim of a group from the next; None without one."""
    claim = mover.state.claim(group)
    return min(claim.since.values(), default=0.0) if claim and claim.complete else None


def is_settled(mover: Mover, group: str) -> bool:
    """Whether this node holds the group, and has taken its connections over."""
    at = claimed_at(mover, group)
    return at is not None and (mover.state.read(SETTLED) or {}).get("claimed_at") == at


def plan(mover: Mover, routing: Routing) -> Plan:
    """What differs. Raises NetdevError."""
    interfaces, loaded = mover.netdev.read(), mover.state.read(_LOADED) or {}
    isolated = [subnet.vip for subnet in routing.subnets if subnet.isolated]
    isolated += _leaving(routing, interfaces, map(Vip.read, loaded.get("isolated", ())))
    is_waiting = routing.sync is not None and not is_settled(mover, routing.sync.group)
    table, listed = rules.table(routing, interfaces, isolated, is_waiting), _listed()
    is_right = (table, listed) == ((loaded.get("table"), loaded.get("listed")) if table else ("", ""))
    wanted, present = routes.wanted(routing, interfaces), routes.read(mover.netdev)
    return Plan(None if is_right else table, isolated, wanted - present, present - wanted)


def _leaving(routing: Routing, interfaces: Sequence[Interface], before: "Iterator[Vip]") -> List[Vip]:
    """The isolated VIPs that the configuration has dropped, but the cluster has not released yet."""
    served = {address for interface in interfaces for address in interface.addresses}
    return [vip for vip in before if vip.address in served - {configured.address for configured in routing.vips}]


def _listed() -> str:
    """Our table in the kernel. nft fails if there is none, and a node that needs none may not have nft."""
    try:
        return process.run(["nft", "--stateless", "list", "table", *rules.TABLE.split()]).decode("utf-8", "replace")
    except process.ProcessError:
        return ""


def apply(mover: Mover, remove: bool = False) -> List[str]:
    """Make it so, or take it all away, and return what was done.

    Raises ConfigError, OSError, and NetdevError or ProcessError for what could not be done; the rest is done then.
    """
    with _alone(mover):
        todo = plan(mover, Routing() if remove else routing_of(mover.config()))
        if remove:
            todo = todo._replace(table="" if _listed() else None)
        # The table first: a new customer is isolated before it has a route.
        if todo.table is not None:
            process.run(["nft", "--file", "-"], (rules.DELETE + todo.table).encode("utf-8"))
            isolated = [vip.flat() for vip in todo.isolated]
            mover.state.write(_LOADED, {"table": todo.table, "listed": _listed(), "isolated": isolated})
        replaced = {route.destination for route in todo.missing}
        lines = routes.commands("replace", todo.missing)
        lines += routes.commands("delete", (route for route in todo.stale if route.destination not in replaced))
        problem = mover.netdev.batch(lines) if lines else ""
        switched = _forward() if not remove and mover.config().router else []
    if problem:
        raise NetdevError(f"not all routes can be set; are their interfaces up?{problem[:300]}")
    return todo.lines() + switched


def _forward() -> List[str]:
    """Switch forwarding on again. A holder without it would keep its VIPs and route nothing."""
    with open(_FORWARD, encoding="ascii") as stream:
        if stream.read().strip() == "1":
            return []
    with open(_FORWARD, "w", encoding="ascii") as stream:
        stream.write("1")
    return ["sysctl -w net.ipv4.ip_forward=1"]


@contextlib.contextmanager
def _alone(mover: Mover) -> Iterator[None]:
    while True:
        try:
            lock = mover.state.lock(_LOCK)
            break
        except BusyError:
            mover.clock.sleep(0.05)
    with lock:
        yield
