# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Merge the wanted route rules into a route table's existing rules; pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import ip_network
from typing import Any, Literal

from .errors import PlanError

CIDR_BLOCK = "CIDR_BLOCK"


@dataclass(frozen=True)
class RouteRule:
    """A rule of a route table with all its fields, so that it can be written back unchanged."""

    destination: str
    destination_type: str
    network_entity_id: str | None
    description: str | None
    route_type: str | None


@dataclass(frozen=True)
class RouteTable:
    """A route table. `etag` is sent with a write, so that it fails if somebody else has changed the table."""

    id: str
    rules: tuple[RouteRule, ...]
    etag: str | None
    name: str = ""


@dataclass(frozen=True)
class RouteRuleRequest:
    """The desired route rule for one destination.

    :param destination: a CIDR block
    :param private_ip_id: the next hop; None if the private IP does not exist yet. For `absent`, None means any next hop
    :param description: with None, an existing rule keeps its description
    """

    destination: str
    private_ip_id: str | None
    description: str | None
    state: Literal["present", "absent"]


def parse(params: Iterable[Mapping[str, Any]], *, predict: bool) -> tuple[RouteRuleRequest, ...]:
    """Parse the module option `rules`.

    :param predict: whether `private_ip_id` may be empty, as in check mode, where the private IP may not exist yet
    :raises PlanError: listing all problems
    """
    requests: list[RouteRuleRequest] = []
    problems: list[str] = []
    for index, param in enumerate(params):
        name = f"rules[{index}]"
        try:
            destination = str(ip_network(param["destination"]))
        except ValueError:
            problems.append(f"{name}.destination = {param['destination']!r}: expected a CIDR block")
            continue
        if destination in (r.destination for r in requests):
            problems.append(f"{name}.destination = {destination!r}: expected once")
        if param["state"] == "present" and not param["private_ip_id"] and not predict:
            problems.append(f"{name}.private_ip_id = {param['private_ip_id']!r}: expected the OCID of a private IP")
        requests.append(
            RouteRuleRequest(destination, param["private_ip_id"] or None, param["description"], param["state"])
        )
    if problems:
        raise PlanError(problems)
    return tuple(requests)


def is_private_ip(entity_id: str) -> bool:
    """Return whether a next hop's OCID belongs to a private IP, IPv4 or IPv6."""
    return entity_id.startswith(("ocid1.privateip.", "ocid1.ipv6."))


def described(rules: Iterable[RouteRule], others: Iterable[RouteRule]) -> tuple[RouteRule, ...]:
    """Return `rules` with missing descriptions filled in from `others`, a second read of the same route table."""
    texts = {(rule.destination, rule.network_entity_id): rule.description for rule in others}
    return tuple(
        replace(rule, description=rule.description or texts.get((rule.destination, rule.network_entity_id)))
        for rule in rules
    )


def merge(requests: Sequence[RouteRuleRequest], rules: Sequence[RouteRule]) -> tuple[RouteRule, ...]:
    """Return a table's rules with `requests` applied. Rules for other destinations, and the order, are preserved."""
    wanted = {r.destination: r for r in requests}
    after: list[RouteRule] = []
    for rule in rules:
        request = wanted.get(rule.destination)
        if request is None:
            after.append(rule)
        elif request.state == "present":
            after.append(
                replace(
                    rule,
                    network_entity_id=request.private_ip_id,
                    description=rule.description if request.description is None else request.description,
                )
            )
        elif request.private_ip_id not in (None, rule.network_entity_id):
            after.append(rule)
    existing = {r.destination for r in rules}
    after += [
        RouteRule(r.destination, CIDR_BLOCK, r.private_ip_id, r.description, None)
        for r in requests
        if r.state == "present" and r.destination not in existing
    ]
    return tuple(after)


def shown(rules: Iterable[RouteRule], requests: Iterable[RouteRuleRequest]) -> dict[str, Mapping[str, Any]]:
    """Return the rules for the requested destinations in the format of the module's result, by destination."""
    wanted = {request.destination for request in requests}
    return {
        r.destination: {"private_ip_id": r.network_entity_id, "description": r.description}
        for r in rules
        if r.destination in wanted
    }
