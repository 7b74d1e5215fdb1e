# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the changes of VIP groups that would move a served VIP, because they join groups that have different holders."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from .._base.types import Model, ModelGroup
from .._engines import engine_of
from .._model.applied import own_generation

Facts = Mapping[str, Mapping[str, Any]]


class _Claim(NamedTuple):
    """A group that a node serves before the run."""

    node: str
    group: str
    addresses: list[str]
    virtual_router_id: int | None


def forced_moves(model: Model, facts: Facts) -> Iterator[str]:
    """Yield a refusal for each served group that the run would have to move, at least in part.

    :param facts: the fact ``cloudvip_vnic`` of each node in the run
    """
    claims = [_Claim(node, **claim) for node, fact in facts.items() for claim in fact.get("claims", ())]
    # A node that was absent still has the groups of an earlier run.
    highest = max(map(own_generation, facts.values()), default=0)
    newest = [fact.get("site", {}) for fact in facts.values() if own_generation(fact) == highest]
    for group in model["groups"]:
        # Skip the VIPs that an interrupted run has put into the group. Only a run can finish that, and no move.
        placed = {address for site in newest for address in site.get("groups", {}).get(group["name"], ())}
        joining = {vip["address"]: vip["name"] for vip in group["vips"] if vip["address"] not in placed}
        sources = [claim for claim in claims if claim.group == group["name"] or joining.keys() & set(claim.addresses)]
        if not sources:
            continue
        # Let the existing group stay, or else the one with the most VIPs.
        staying = max(sources, key=lambda claim: (claim.group == group["name"], len(claim.addresses)))
        here = {claim.group for claim in claims if claim.node == staying.node}
        for claim in (each for each in claims if each.group not in here):
            if mistake := _mistake(model, group, claim, [joining[a] for a in claim.addresses if a in joining]):
                yield (
                    f"{mistake}, but group '{claim.group}' is on {claim.node} and group '{staying.group}' on "
                    f"{staying.node}. A run moves no VIP, so {_remedy(facts[claim.node], claim, staying.node)}"
                )


def _mistake(model: Model, group: ModelGroup, claim: _Claim, vips: list[str]) -> str:
    """Return the variable that ties a group to a claim on another node, with what was expected; or an empty string."""
    name = group["name"]
    number = group["virtual_router_id"]
    if vips:
        return f"cloudvip_vips ({', '.join(vips)}).group = '{name}': expected a group whose VIPs are all on one node"
    # keepalived identifies an instance by its ID, so the ID's master would get the group.
    if engine_of(model).has_virtual_routers and claim.virtual_router_id == number and claim.group != name:
        return f"cloudvip_virtual_router_ids.{name} = {number}: expected an id that no group on another node has now"
    return ""


def _remedy(fact: Mapping[str, Any], claim: _Claim, target: str) -> str:
    if engine_of(fact.get("site", {})).is_foreign:
        return f"first move the resource of group '{claim.group}' to {target}, with pcs resource move"
    if engine_of(fact.get("site", {})).control is None:
        return f"first have your elector give group '{claim.group}' to {target}"
    return f"first run: ansible-playbook playbooks/move.yml -e move_group={claim.group} -e move_to={target}"
