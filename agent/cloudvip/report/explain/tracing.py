# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the facts about one connection from a copy of the node's network."""

from typing import NamedTuple

from cloudvip.base.clock import Deadline
from cloudvip.base.netcopy.fates import Connection, Fate
from cloudvip.base.netcopy.network import Route
from cloudvip.base.netcopy.packets import family_of
from cloudvip.base.netcopy.snapshot import Snapshot
from cloudvip.base.netcopy.trial import Copy, Trial, copying
from cloudvip.report.doctor.firewall import as_holder
from cloudvip.report.doctor.node import ExaminedNode

_SECONDS = 60.0


class Traced(NamedTuple):
    """route: that to the destination. fails_source_check: the connection would get further without rp_filter."""

    snapshot: Snapshot
    fate: Fate
    route: Route
    fails_source_check: bool


def follow(node: ExaminedNode, connection: Connection) -> Traced:
    """Raises CopyError."""

    def attempt(copy: Copy) -> Traced:
        route = copy.route(connection.destination, connection.source)
        return Traced(snapshot, copy.attempt(connection, names_accepts=True), route, False)

    with copying():
        snapshot = as_holder(node, family_of(connection.source)).completed()
    deadline = Deadline(node.mover.clock, _SECONDS)
    traced = Trial(snapshot, deadline).in_copy([connection], attempt, is_traced=True)
    if traced.fate.passes or traced.fate.last.dropped_by:
        return traced
    lenient = Trial(snapshot._replace(network=snapshot.network.without_source_check()), deadline)
    fate = lenient.fates([connection])[connection]
    return traced._replace(fails_source_check=fate.passes or fate.last.dropped_by is not None)
