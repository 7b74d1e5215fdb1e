# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the arguments of `cloudvip explain` into connections. No input or output."""

import ipaddress
import re
from typing import Iterator, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.netcopy.fates import Connection
from cloudvip.base.netcopy.packets import ICMP, TCP
from cloudvip.base.netcopy.traffic import hosts, span, translated
from cloudvip.base.netdev import Interface, name_of
from cloudvip.core.router.settings import RoutedNetwork, Routing

_WITH_PORT = re.compile(r"(?:\[(.+)\]|([^:]+)):(.*)")


class QuestionError(Exception):
    """An argument is not valid."""


class Inquiry(NamedTuple):
    """A connection as its packets arrive. client, server: the routed networks of its ends, if they have any."""

    connection: Connection
    client: Optional[RoutedNetwork] = None
    server: Optional[RoutedNetwork] = None

    @property
    def known_source(self) -> str:
        """The source after its mapping."""
        source = self.connection.source
        return translated(source, self.client.known_as) if self.client else source

    def __str__(self) -> str:
        source, destination, protocol, port = self.connection[:4]
        return f"{protocol.upper()} from {source} to {endpoint(destination, port)}"


def endpoint(address: str, port: int) -> str:
    if not port:
        return address
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def questions(
    source: str, target: str, protocol: str, interface: str, routing: Routing, interfaces: Sequence[Interface]
) -> List[Inquiry]:
    """Return a question for each sender that `source` may mean: mapped networks may have the same addresses.

    protocol, interface: may be empty. routing: has to have the VIPs. Raises QuestionError.
    """
    name, port = _split(target)
    protocol = protocol or (TCP if port else ICMP)
    if bool(port) == (protocol == ICMP):
        raise QuestionError(f"{target!r}: expected {'no' if port else 'a'} port with {protocol}")
    if interface and interface not in (each.name for each in interfaces):
        raise QuestionError(f"--interface {interface!r}: expected one of {', '.join(e.name for e in interfaces)}")
    destination = _address(name, routing)
    sender = _address(source, routing)
    if (":" in sender) != (":" in destination):
        raise QuestionError(f"{sender} and {destination}: expected two addresses of IPv4, or two of IPv6")

    server = next((each for each in routing.networks if _contains(each.known_as, destination)), None)
    plain = Inquiry(Connection(sender, destination, protocol, port, interface or None), None, server)
    found = [
        Inquiry(
            plain.connection._replace(source=translated(sender, network.destination), incoming=incoming),
            network,
            server,
        )
        for incoming, network in _networks_with(sender, interface, routing, interfaces)
    ]
    # No two networks are known by the same addresses.
    by_known = [each for each in found if each.known_source == sender]
    if by_known:
        return by_known
    # A mapped network may have the addresses of those who connect to it.
    may_be_other = server is not None and not interface
    return [plain, *found] if may_be_other or not found else found


def _networks_with(
    address: str, interface: str, routing: Routing, interfaces: Sequence[Interface]
) -> Iterator[Tuple[Optional[str], RoutedNetwork]]:
    """Yield the routed networks that have `address` as a real or a mapped address, each after its interface's name.

    interface: if not empty, only the networks behind this interface count.
    """
    for subnet in routing.subnets:
        incoming = name_of(interfaces, subnet.vip)
        if interface not in ("", incoming):
            continue
        for network in subnet.networks:
            if _contains(network.known_as, address) or _contains(network.destination, address):
                yield incoming, network


def _split(target: str) -> Tuple[str, int]:
    parts = _WITH_PORT.fullmatch(target)
    if parts is None or (parts[2] and ":" in parts[3]):
        return target, 0
    if not re.fullmatch("[0-9]{1,5}", parts[3]) or not 0 < int(parts[3]) < 65536:
        raise QuestionError(f"{target!r}: expected a port from 1 to 65535 after the colon")
    return parts[1] or parts[2], int(parts[3])


def _address(text: str, routing: Routing) -> str:
    """Return an address, that of a VIP with this name, or one by which a network with this name is known."""
    try:
        return str(ipaddress.ip_address(text))
    except ValueError:
        named = [hosts(each.known_as, ())[0] for each in routing.networks if each.name == text]
        named += [vip.address for vip in routing.vips if vip.name == text]
    if not named:
        raise QuestionError(f"{text!r}: expected an address, or the name of a VIP or of one of its `networks`")
    return named[0]


def _contains(network: str, address: str) -> bool:
    first, last = span(network)
    return ":" not in address and first <= span(address)[0] <= last
