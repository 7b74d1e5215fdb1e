# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the ports that the firewall closes to all clients, by one port of each range that it treats alike."""

import itertools
from typing import Dict, Iterable, List, Mapping, Optional, Sequence, Tuple

from cloudvip.base.netcopy.constants import constants_of
from cloudvip.base.netcopy.fates import NODE, Connection, Fate
from cloudvip.base.netcopy.packets import TCP, UDP
from cloudvip.base.netcopy.traffic import hosts, named_hosts
from cloudvip.base.netcopy.trial import Trial

# The addresses that would need more connections than this in all are left out.
_MOST_CONNECTIONS = 6000
# The first and the last port of each range.
Ranges = List[Tuple[int, int]]


def closed_ports(trial: Trial, interfaces: Mapping[str, Sequence[str]]) -> Dict[str, Dict[str, Ranges]]:
    """Return the closed ports by address and protocol. Raises CopyError.

    interfaces: by address, those on which its clients may arrive. An address with destination NAT is left out too,
    because that may lead clients from another port to one that is closed to them.
    """
    named = constants_of(trial.snapshot)
    own = trial.snapshot.network.own_addresses
    starts = sorted({1, *named.ports, *(port + 1 for port in named.ports)} - {65536})
    ranges = [(first, following - 1) for first, following in zip(starts, [*starts[1:], 65536])]
    tried: Dict[Tuple[str, str, Tuple[int, int]], List[Connection]] = {}
    budget = _MOST_CONNECTIONS
    for address, names in interfaces.items():
        everyone = "::/0" if ":" in address else "0.0.0.0/0"
        sources = [*hosts(everyone, own)[:1], *named_hosts(everyone, own, named)]
        budget -= (2 * len(sources) * len(names) + 1) * len(ranges)
        for protocol, ports in itertools.product((TCP, UDP), ranges if budget >= 0 else ()):
            tried[address, protocol, ports] = _connections(address, protocol, ports[0], sources, names)

    # Most clients fare alike, so the others are tried only at the ports that are closed to the first.
    fates = trial.fates([each[0] for each in tried.values()])
    fates.update(trial.fates([other for each in tried.values() if _is_dropped(fates[each[0]]) for other in each[1:]]))
    translated = {connection.destination for connection, fate in fates.items() if _is_translated(connection, fate)}
    found: Dict[str, Dict[str, Ranges]] = {key[0]: {TCP: [], UDP: []} for key in tried if key[0] not in translated}
    for (address, protocol, ports), connections in tried.items():
        if (
            address in found
            and _is_dropped(fates[connections[0]])
            and not any(_may_pass(fates[c]) for c in connections)
        ):
            _extend(found[address][protocol], ports)
    return found


def _connections(
    address: str, protocol: str, port: int, sources: Iterable[str], names: Iterable[Optional[str]]
) -> List[Connection]:
    found = [Connection(source, address, protocol, port, name) for name in names for source in sources]
    # NTP and IKE send from the port to which they send.
    return [*found, found[0]._replace(source_port=port)] if protocol == UDP else found


def _is_dropped(fate: Fate) -> bool:
    return fate.last.dropped_by is not None


def _may_pass(fate: Fate) -> bool:
    return fate.passes or bool(fate.last.doubt)


def _is_translated(connection: Connection, fate: Fate) -> bool:
    arrival = fate.request.arrival
    if arrival is None:
        return False
    return (arrival.place, arrival.packet.destination, arrival.packet.port) != (
        NODE,
        connection.destination,
        connection.port,
    )


def _extend(ranges: Ranges, ports: Tuple[int, int]) -> None:
    if ranges and ranges[-1][1] + 1 == ports[0]:
        ranges[-1] = (ranges[-1][0], ports[1])
    else:
        ranges.append(ports)
