# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the agent's copy of a `Host`'s network."""

import socket

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.netcopy import snapshot
from cloudvip.base.netcopy.trial import Trial

from lab.fabric import ns


def in_copy(host, work):
    """Return the result of `work`, which gets a Trial of the node as it is now."""
    with ns.enter(f"{host.name}-node"):
        return work(Trial(snapshot.read([socket.AF_INET, socket.AF_INET6]).completed(), Deadline(Clock(), 120)))


def fate_of(host, connection):
    return in_copy(host, lambda trial: trial.fates([connection])[connection])
