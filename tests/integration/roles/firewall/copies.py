# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the agent's copy of a `Host`'s network."""

import socket
import struct
from itertools import product

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.netcopy import messages, snapshot
from cloudvip.base.netcopy.fates import Connection
from cloudvip.base.netcopy.trial import Trial

from lab.fabric import ns
from tests.integration.roles.firewall.hosts import FAR, NODE, STRANGER
from tests.integration.roles.firewall.probes import PROBES, SERVICES, SIDES, Probe, passing

FROM_NODE = [Probe(NODE, to, *service, version) for to, service, version in product((STRANGER, FAR), SERVICES, (4, 6))]


def in_copy(host, work):
    """Return the result of `work`, which gets a Trial of the node as it is now."""
    with ns.enter(f"{host.name}-node"):
        return work(Trial(snapshot.read([socket.AF_INET, socket.AF_INET6]).completed(), Deadline(Clock(), 120)))


def fate_of(host, connection):
    return in_copy(host, lambda trial: trial.fates([connection])[connection])


def fates_of(host, probes):
    """Return the copy's fate of each probe."""
    connections = {
        probe: Connection(
            probe.address(probe.source),
            probe.address(probe.destination),
            probe.protocol,
            probe.port,
            incoming=None if probe.source == NODE else SIDES[probe.source],
            is_answered=probe.protocol == "tcp",
        )
        for probe in probes
    }
    fates = in_copy(host, lambda trial: trial.fates(list(connections.values())))
    return {probe: fates[connection] for probe, connection in connections.items()}


def assert_agrees(host, probes=(*PROBES, *FROM_NODE)):
    """Assert that the same probes pass in the copy as in reality, and return them."""
    in_the_copy = {probe for probe, fate in fates_of(host, probes).items() if fate.passes}
    really = passing(host, list(probes))
    assert in_the_copy == really, f"only in the copy: {in_the_copy - really}; only really: {really - in_the_copy}"
    return really


def add_account(host, name, packets=0):
    """Do what `nfacct add` does, with a quota of so many packets if any."""
    quota = messages.number(5, 1) + messages.attribute(6, struct.pack("!Q", packets)) if packets else b""
    with ns.enter(f"{host.name}-node"):
        messages.create(messages.NETFILTER, [(0x700, messages.CREATE, bytes(4) + messages.name(1, name) + quota)], name)


def treat_all_as_large(monkeypatch):
    """Make the copy ask the node for single routes and elements, however few it has."""
    for limit in ("routes._SMALL", "sets.SMALL", "ipsets.SMALL"):
        monkeypatch.setattr(f"cloudvip.base.netcopy.{limit}", 0)
