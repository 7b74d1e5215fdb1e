# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the creation, assignment and deletion of reserved public IPs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, Literal

from .._cloud.steps import Plan, Step
from .errors import PlanError
from .network import NetworkApi
from .records import RESERVED, DefinedTags, PublicIp, merged


@dataclass(frozen=True)
class PublicIpRequest:
    """The desired state of one reserved public IP.

    :param display_name: the name by which an unassigned public IP is found
    :param private_ip_id: the private IP to assign it to. With `present`, None means that the private IP does not exist
        yet; with `absent`, None selects the public IP by name alone
    :param tags: free-form tags to set; other tags are kept
    :param label: the name of the request in messages
    :param subnet_id: the private IP's subnet; None skips the check that the subnet allows public IPs
    """

    display_name: str
    private_ip_id: str | None
    state: Literal["present", "absent"]
    tags: Mapping[str, str]
    label: str
    subnet_id: str | None = None
    defined_tags: DefinedTags = field(default_factory=dict)


def parse(params: Iterable[Mapping[str, Any]], predict: bool) -> tuple[PublicIpRequest, ...]:
    """Parse the module option `public_ips`. Raises a PlanError that lists all problems.

    :param predict: whether `private_ip_id` may be empty, as in check mode, where the private IP may not exist yet
    """
    requests: list[PublicIpRequest] = []
    problems: list[str] = []
    for index, param in enumerate(params):
        name = param["display_name"]
        private_ip_id = param["private_ip_id"] or None
        label = param["label"] or f"public_ips[{index}].display_name"
        subject = f"{label} = {name!r}"
        for duplicate in requests:
            if duplicate.display_name == name:
                problems.append(f"{subject}: expected once, {duplicate.label} has this name too")
            elif private_ip_id is not None and duplicate.private_ip_id == private_ip_id:
                problems.append(
                    f"{subject}: expected a private_ip_id of its own, {duplicate.label} has {private_ip_id} too"
                )
        if param["state"] == "present" and private_ip_id is None and not predict:
            problems.append(f"{subject}: expected the OCID of a private IP as private_ip_id")
        tags = dict(param["tags"] or {})
        requests.append(PublicIpRequest(name, private_ip_id, param["state"], tags, label, param["subnet_id"]))
    if problems:
        raise PlanError(problems)
    return tuple(requests)


def plan(
    network: NetworkApi, compartment_id: str, requests: Sequence[PublicIpRequest], current: Sequence[PublicIp]
) -> Plan:
    """Plan the requested public IPs. The plan's result has the future state of each wanted one, by display name.

    :param current: the compartment's public IPs, plus any that are assigned to the requested private IPs
    """
    todo = Plan()
    before: dict[str, Any] = {}
    todo.diff = {"before": before, "after": todo.result}
    for request in requests:
        name = request.display_name
        try:
            existing = find(request, current)
        except ValueError as error:
            todo.problems.append(f"{request.label} = {name!r}: {error}")
            continue
        if existing is not None:
            before[name] = existing.shown()
        if request.state == "present":
            todo.result[name] = plan_assignment(todo, network, compartment_id, request, existing)
        elif existing is not None:
            todo.leftovers.append(delete_step(network, existing))
    return todo


def plan_assignment(
    todo: Plan,
    network: NetworkApi,
    compartment_id: str,
    request: PublicIpRequest,
    found: PublicIp | None,
    renames: bool = False,
) -> dict[str, Any]:
    """Plan to assign the public IP `found`, or a new one if it is None. Return the public IP's future state."""
    name = request.display_name
    private_ip_id = request.private_ip_id
    is_assigned = found is not None and private_ip_id is not None and found.private_ip_id == private_ip_id
    if not is_assigned and request.subnet_id and network.subnet(request.subnet_id).prohibits_public_ips:
        expected = (
            f"expected a subnet that allows public IPs; {request.subnet_id} prohibits them. Use a public subnet, or "
            "do without the public IP"
        )
        todo.problems.append(f"{request.label} = {name!r}: {expected}")
    wanted: dict[str, Any] = {
        "private_ip_id": private_ip_id,
        "display_name": found.display_name if found and not renames else name,
        "tags": {**(found.tags if found else {}), **request.tags},
    }
    if request.defined_tags:
        wanted["defined_tags"] = merged(found.defined_tags if found else {}, request.defined_tags)
    if found is None:
        create = partial(network.create_public_ip, compartment_id, **wanted)
        todo.references.append(Step(f"the public IP {name}", None, wanted, create if private_ip_id else None))
        return {"id": None, "address": None, **wanted}
    if private_ip_id is None:
        todo.references.append(Step(f"the public IP {found.address}", found.shown(), wanted, None))
    else:
        todo.references += update_steps(network, found, wanted)
    return replace(found, **wanted).shown()


def update_steps(network: NetworkApi, found: PublicIp, wanted: Mapping[str, Any]) -> list[Step]:
    """Return a list with the step that updates a public IP to the `wanted` values; empty if nothing differs."""
    changes = {key: value for key, value in wanted.items() if value != getattr(found, key)}
    before = {key: getattr(found, key) for key in changes}
    apply = partial(network.update_public_ip, found, changes)
    return (
        [Step(f"the public IP {found.address}", before, changes, apply, "private_ip_id" in changes)] if changes else []
    )


def delete_step(network: NetworkApi, found: PublicIp) -> Step:
    """Return the step that deletes a public IP."""
    return Step(f"the public IP {found.address}", found.id, None, partial(network.delete_public_ip, found))


def find(request: PublicIpRequest, current: Iterable[PublicIp]) -> PublicIp | None:
    """Return the existing public IP that matches a request, or None. Raises ValueError if the match cannot be used."""
    named = [p for p in current if p.display_name == request.display_name]
    if request.private_ip_id is not None:
        assigned = next((p for p in current if p.private_ip_id == request.private_ip_id), None)
        if request.state == "absent":
            if assigned is not None and assigned not in named:
                raise ValueError(f"expected no public IP of another name; {request.private_ip_id} has {assigned}")
            return assigned
        if assigned is not None and assigned.lifetime != RESERVED:
            raise ValueError(
                f"expected a private IP without an ephemeral public IP; {request.private_ip_id} has {assigned}"
            )
        if assigned is not None:
            return assigned
    free = [p for p in named if p.private_ip_id is None]
    if len(free) > 1:
        raise ValueError(
            f"expected one reserved public IP of this name, not {', '.join(map(str, free))}. Rename all but the one "
            "that you mean"
        )
    if free or not named:
        return next(iter(free), None)
    if request.state == "absent":
        # The public IP with this name is assigned. Somebody else may be using it, so do not delete it.
        return None
    used = ", ".join(f"{p} is assigned to {p.private_ip_id}" for p in named)
    own = "" if request.private_ip_id is None else f" or assigned to {request.private_ip_id}"
    raise ValueError(f"expected a public IP that is free{own}; {used}")
