# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The security rules that apply to the nodes' interfaces, in one form for all clouds. The verdict judges them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from .._cloud_errors import ModuleError
from .._security_rules import Ports

LIST = "security list"
GROUP = "security group"


class Rule(NamedTuple):
    """A rule that admits packets.

    :param direction: `ingress` or `egress`
    :param protocol: `all` or a number
    :param peer: the far end: a network, or the ID of a group or a prefix list, whose addresses are not known
    :param ports: the destination ports of TCP or UDP; None for all
    :param member_networks: of a rule that names a group, the subnets in which its members are now; None if unknown
    """

    direction: str
    protocol: str
    peer: str
    ports: Ports = None
    source_ports: Ports = None
    is_stateless: bool = False
    member_networks: tuple[str, ...] | None = None


class RuleSet(NamedTuple):
    """A security list or a security group.

    :param problem: why its rules could not be read; empty if they could
    :param is_for_ports: whether its ownership tag shows that the cluster has made it for the VIPs' `ports`
    """

    kind: str
    id: str
    name: str = ""
    rules: tuple[Rule, ...] = ()
    problem: str = ""
    is_for_ports: bool = False

    def __str__(self) -> str:
        return f"the {self.kind} {self.name!r} ({self.id})" if self.name else f"the {self.kind} {self.id}"

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> RuleSet:
        """Parse an entry of `sets` in the result of `security_view`."""
        rules = (Rule._make(tuple(part) if isinstance(part, list) else part for part in rule) for rule in data["rules"])
        return cls(**{**data, "rules": tuple(rules)})


# Returns the name and the rules of the list or group with an ID. Raises ModuleError.
Reader = Callable[[str], tuple[str, Iterable[Rule]]]


def read_set(kind: str, key: str, read: Reader) -> RuleSet:
    """Return a list or a group. A failed read is no error, because a run does not need the user's rules."""
    try:
        name, rules = read(key)
        return RuleSet(kind, key, name, tuple(rules))
    except ModuleError as error:
        return RuleSet(kind, key, problem=str(error))


def for_clients(rules: Iterable[Rule], group: str, members: Iterable[str], nodes: Collection[str]) -> list[Rule]:
    """Return a group's rules, without those that name the group itself if all its members are the nodes' interfaces."""
    rules = list(rules)
    names_only_nodes = any(rule.peer == group for rule in rules) and all(member in nodes for member in members)
    return [rule for rule in rules if not (names_only_nodes and rule.peer == group)]


def with_members(rules: Iterable[Rule], networks_of: Callable[[str], Iterable[str] | None]) -> list[Rule]:
    """Return the rules, those for incoming packets from a group with `member_networks`.

    :param networks_of: returns the subnets of a group's members; None if the ID is not that of a visible group
    """
    found = []
    for rule in rules:
        networks = networks_of(rule.peer) if rule.direction == "ingress" and "/" not in rule.peer else None
        found.append(rule if networks is None else rule._replace(member_networks=tuple(sorted(set(networks)))))
    return found


def security_view(
    interfaces: Mapping[str, Sequence[RuleSet] | None],
    needs_stateless: bool = False,
    address_pairs: Mapping[str, Sequence[str]] | None = None,
    route_tables: Mapping[str, str] | None = None,
    for_ports: Collection[str] = (),
) -> dict[str, Any]:
    """Return the key `security` of a module's result.

    :param interfaces: the lists and groups of each interface by its ID; None if the cloud does not filter its packets
    :param needs_stateless: whether only stateless rules are known to admit a connection that another interface began
    :param address_pairs: the only foreign source addresses that an interface may send, for those that have a limit
    :param route_tables: the route tables that apply in place of a subnet's, by interface ID and by address
    :param for_ports: the IDs of the groups that the cluster has made for its VIPs' `ports`
    """
    found = (each for sets in interfaces.values() for each in sets or ())
    every = {each.id: each._replace(is_for_ports=each.id in for_ports) for each in found}
    return {
        "interfaces": {key: sets and [each.id for each in sets] for key, sets in interfaces.items()},
        "sets": {key: {**each._asdict(), "rules": list(map(_as_list, each.rules))} for key, each in every.items()},
        "needs_stateless": needs_stateless,
        "address_pairs": dict(address_pairs or {}),
        "route_tables": dict(route_tables or {}),
    }


def _as_list(rule: Rule) -> list[Any]:
    return [list(part) if isinstance(part, tuple) else part for part in rule]
