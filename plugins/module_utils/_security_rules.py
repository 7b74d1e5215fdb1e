# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Parse the option `rules` of the security group modules, and format rules in the same form."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from ipaddress import ip_network
from typing import Any

from ._cloud_errors import PlanError
from ._peers import SELF

OPTIONS = {
    "direction": {"type": "str", "choices": ["ingress", "egress"], "required": True},
    "protocol": {"type": "str", "required": True},
    "peer": {"type": "str", "required": True},
    "ports": {"type": "str"},
    "description": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
}

_NUMBERS = {"all": "all", "icmp": "1", "tcp": "6", "udp": "17", "vrrp": "112"}
_NAMES = {number: name for name, number in _NUMBERS.items()}
_PROTOCOLS = frozenset(map(str, range(256)))
_WITH_PORTS = ("6", "17")

Ports = tuple[int, int] | None


@dataclass(frozen=True)
class SecurityRule:
    """A security group rule. Comparisons ignore its description.

    :param protocol: `all` or a number
    :param peer: a network, SELF, or the ID of another group
    :param extra_fields: (name, value) pairs of further cloud-specific fields that distinguish rules
    """

    direction: str
    protocol: str
    peer: str
    ports: Ports = None
    description: str = field(default="", compare=False)
    extra_fields: tuple[tuple[str, Any], ...] = ()

    def shown(self) -> dict[str, Any]:
        """Return the rule in the form of the option `rules`."""
        return {
            "direction": self.direction,
            "protocol": _NAMES.get(self.protocol, self.protocol),
            "peer": self.peer,
            "ports": port_range(self.ports),
            "description": self.description,
            **dict(self.extra_fields),
        }


def parse(
    params: Iterable[Mapping[str, Any]], max_rules: int, normalise: Callable[[SecurityRule], SecurityRule] | None = None
) -> tuple[SecurityRule, ...]:
    """Parse and validate the option `rules`. Raises PlanError with all problems.

    :param max_rules: the cloud's limit of rules per group
    :param normalise: converts a rule into the form in which the cloud stores it
    """
    rules: dict[SecurityRule, int] = {}
    problems: list[str] = []
    for index, param in enumerate(params):
        written, wrong = _parse(param)
        rule = normalise(written) if normalise else written
        problems += [f"rules[{index}].{problem}" for problem in wrong]
        if not wrong and rules.setdefault(rule, index) != index:
            problems.append(f"rules[{index}]: expected once, rules[{rules[rule]}] is the same")
    if len(rules) > max_rules:
        problems.append(f"rules: expected at most {max_rules}, there are {len(rules)}")
    if problems:
        raise PlanError(problems)
    return tuple(rules)


def protocol_number(protocol: str) -> str:
    """Return the number of a known protocol name, and any other value unchanged."""
    return _NUMBERS.get(protocol.lower(), protocol)


def port_range(ports: Ports) -> str | None:
    """Format a port range as in the option `rules`: ``22``, ``5405-5412``, or None for all ports."""
    return None if ports is None else "-".join(str(port) for port in dict.fromkeys(ports))


def _parse(param: Mapping[str, Any]) -> tuple[SecurityRule, list[str]]:
    problems = []
    protocol = protocol_number(param["protocol"])
    if protocol != "all" and protocol not in _PROTOCOLS:
        expected = f"{', '.join(_NUMBERS)} or a protocol's number"
        problems.append(f"protocol = {param['protocol']!r}: expected {expected}")
    if param["peer"] != SELF and not _is_network(param["peer"]):
        problems.append(f"peer = {param['peer']!r}: expected {SELF!r} or a network such as 192.0.2.0/24")
    ports = None
    if param["ports"] is not None:
        ports = parse_ports(param["ports"])
        if ports is None:
            problems.append(f"ports = {param['ports']!r}: expected a port or a range such as 5405-5412")
        if protocol not in _WITH_PORTS:
            problems.append(f"ports = {param['ports']!r}: expected none with the protocol {param['protocol']!r}")
    return SecurityRule(param["direction"], protocol, param["peer"], ports, param["description"] or ""), problems


def _is_network(text: str) -> bool:
    try:
        return str(ip_network(text)) == text
    except ValueError:
        return False


def parse_ports(text: str) -> Ports:
    """Parse a port or a range such as ``5405-5412``. Return None if it is invalid."""
    ends = text.split("-")
    if len(ends) > 2 or not all(end.isdecimal() and len(end) < 10 for end in ends):
        return None
    low = int(ends[0])
    high = int(ends[-1])
    return (low, high) if 1 <= low <= high <= 65535 else None
