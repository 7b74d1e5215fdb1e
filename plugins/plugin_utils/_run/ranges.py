# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Keep a customer's address range from going to another customer while a node is absent.

The node returns with its old configuration. After a failover to it, the range's packets would reach the old customer.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from ipaddress import IPv4Network
from typing import Any, NamedTuple

from .._base.types import Model
from .._model.absence import VARIABLE
from .._model.applied import applied_model
from .._model.networks import all_networks, known_as


class Owner(NamedTuple):
    """A customer: its name, the VIP behind which it is, its own addresses, and those by which the routers know it."""

    name: str
    vip: str
    destination: str
    known_as: str


def former_owners(model: Model, fact: Mapping[str, Any]) -> list[list[str]]:
    """Return the customers that absent nodes may still have, and that the model has changed or lacks.

    :param fact: that of a node that is up. It has the result of the previous run, if a node was absent then too.
    """
    earlier = (Owner(*fields) for fields in fact["site"].get("former_owners", ()))
    former = {*earlier, *_owners(applied_model(fact) or {})} - _owners(model)
    return [list(owner) for owner in sorted(former)]


def reassigned_ranges(model: Model, absent: Collection[str]) -> Iterator[str]:
    """Yield a refusal for each network of the model that has addresses of one of its `former_owners`."""
    formers = [(Owner(*fields), IPv4Network(fields[-1])) for fields in model.get("former_owners", ())]
    if not formers:
        return
    for owner in sorted(_owners(model)):
        addresses = IPv4Network(owner.known_as)
        for former in (each for each, had in formers if had.overlaps(addresses)):
            if not _is_same_customer(former, owner):
                yield (
                    f"cluster '{model['cluster']}': the network {owner.name} has {owner.known_as}: expected addresses "
                    f"that no other customer has had, because {', '.join(absent)} is absent, and would send the "
                    f"packets for {former.known_as} to {former.name} after a failover. Choose other addresses; or "
                    f"run site.yml without {VARIABLE} first, when all nodes are up or have been replaced"
                )


def _is_same_customer(one: Owner, other: Owner) -> bool:
    """Return whether an address that both have means the same host. A customer may get another name or another VIP."""
    return _shift(one) == _shift(other) and (one.name == other.name or one.vip == other.vip)


def _shift(owner: Owner) -> int:
    """Return the number that the mapping adds to the customer's addresses."""
    return int(IPv4Network(owner.known_as)[0]) - int(IPv4Network(owner.destination)[0])


def _owners(model: Model) -> set[Owner]:
    return {Owner(each["name"], vip, each["destination"], known_as(each)) for vip, each in all_networks(model)}
