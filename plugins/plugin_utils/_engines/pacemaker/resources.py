# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""List the resources, constraints and alerts that the CIB gets for a model."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils import _migrations
from ..._base.problems import RefusalError
from ..._base.types import Model
from .. import systemd
from . import fencing, services

AGENT = "ocf:cloudvip:vips"
FENCE = "cloudvip-fence"
# A preferred node's score is below the stickiness, so it decides where a group starts, but never moves a running one.
STICKINESS = "100"
PREFERENCE = "20"
# The score of healthy nodes over an unhealthy one: above the preference, and together with it below the stickiness.
HEALTH = "75"
# One failure moves a group, so in a cloud outage the group fails on every node in turn. Failures must expire quickly,
# or no node would retry once the cloud is back. The stickiness keeps a running group from moving back.
# A cluster with services needs a longer timeout: see services.failure_timeout().
FAILURE_TIMEOUT = "5s"
# A frozen node may wake up after another one has taken over. The cloud delivers to only one of them, and Pacemaker
# cannot know which. So it stops both and starts one, which claims the VIPs again in less than a second.
MULTIPLE_ACTIVE = "stop_start"
# A threshold that no node reaches. Above it, Pacemaker runs one action at a time, so a VIP or a service would wait for
# a fencing, or for another service's slow start.
_UNTHROTTLED = {"load-threshold": "10000%"}
# The Pacemaker alert that triggers notifications when a node is lost, is fenced, or returns.
ALERT = {"id": "cloudvip.lost", "path": "/usr/lib/cloudvip/alert", "events": ["nodes", "fencing"]}
# The timeout of the operations that claim VIPs, unless the cloud needs a longer one.
CLAIM_SECONDS = 60
# The least timeout of a stop or a monitor, and the number of pauses of one token timeout that every operation outlasts.
# A node that corosync tolerates must not fail an operation.
_LOCAL_SECONDS = 20
_PAUSES = 4


def pacemaker_resources(
    model: Model, revisions: Mapping[str, str], units: Sequence[str] = (), token: int = 0
) -> dict[str, Any]:
    """Return the options with which ``pacemaker_cib`` configures the model's VIP groups, and removes all others.

    Without services and notifications, the cluster gets nothing but these groups.

    :param revisions: group name -> revision of its addresses; a new revision makes the holder reload the group
    :param units: each node's output of ``systemctl show`` for the services' units
    :param token: corosync's token timeout in milliseconds
    """
    groups = {group["name"]: group for group in model["groups"]}
    lost = sorted(groups.keys() - revisions.keys())
    if lost:
        raise RefusalError(f"revisions = {dict(revisions)!r}: expected one for each group, {lost} have none")
    wanted = model.get("services", ())
    timeouts = systemd.timeouts(map(systemd.parse, units))
    following = services.plan(wanted, timeouts, fencing.is_on(model))
    expiry = {"failure-timeout": services.failure_timeout(wanted, timeouts) if wanted else FAILURE_TIMEOUT}
    fences = [{"id": FENCE, **fencing.device(model)}] if "fencing" in model else []
    local = max(_LOCAL_SECONDS, _PAUSES * token // 1000)
    claim = max(CLAIM_SECONDS, local, model.get("pace", {}).get("claim_timeout", 0))
    vips = [
        {"id": _resource_id(name), **_present(name, revisions[name], expiry | fencing.meta(model, index), claim, local)}
        for index, name in enumerate(groups)
    ]
    with_services = dict.fromkeys(service["group"] for service in model.get("services", ()))
    removals = _migrations.ban_removals(with_services, model.get("nodes", []))
    return {
        **following,
        "properties": fencing.properties(model) | (_UNTHROTTLED if wanted or fencing.is_on(model) else {}),
        "resources": [*fences, *vips, *following["resources"]],
        "alerts": _alerts(model),
        "locations": [_location(name, groups[name]["preferred_node"]) for name in groups] + removals,
        "last_choices": [_last_choice(name) for name in groups],
        # Delete the resources of removed groups. The nodes have no configuration for them, so they would fail for ever,
        # or keep addresses that now belong to another group.
        "purge_agent": AGENT,
    }


def no_quorum_policy(model: Model, has_other_resources: bool) -> str:
    """Return `freeze` if a holder without quorum can keep its VIPs, or else `stop`.

    A majority elsewhere then takes them through the cloud. The policy applies to all resources, so it would let any
    other resource run twice. A pair without a quorum device never loses its quorum.
    """
    can_lose_quorum = len(model.get("nodes", ())) > 2 or model.get("quorum_device")
    is_harmless = model.get("exclusive") and not (model.get("services") or has_other_resources)
    return "freeze" if can_lose_quorum and is_harmless else "stop"


def _alerts(model: Model) -> list[dict[str, Any]]:
    alerts = [ALERT] if model.get("notify") else []
    if any(service["agent"] for service in model.get("services", ())):
        # Pacemaker soon forgets whether an OCF agent has started on a node, and the verdict must not.
        alerts.append({**ALERT, "id": "cloudvip.started", "events": ["resources"]})
    return alerts


def object_ids(model: Model) -> list[str]:
    """Return the ids of the resources, groups, constraints and alerts that the CIB has for a model."""
    options = pacemaker_resources(model, {group["name"]: "" for group in model["groups"]})
    entries = (entry for option in options.values() if isinstance(option, list) for entry in option)
    return [entry["id"] for entry in entries if entry.get("state") != "absent"]


def running_resources(model: Model, facts: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """Return the node that serves the VIPs of each group's resource, from the nodes' fact ``cloudvip_vnic``."""
    claims = ((node, claim) for node, fact in facts.items() for claim in fact.get("claims", ()))
    holders = {address: node for node, claim in claims for address in claim["addresses"]}
    vips = ((group["name"], vip["address"]) for group in model["groups"] for vip in group["vips"])
    return {_resource_id(name): holders[address] for name, address in vips if address in holders}


def _resource_id(group: str) -> str:
    return f"cloudvip-{group}"


def _present(group: str, revision: str, meta: Mapping[str, str], claim: int, local: int) -> dict[str, Any]:
    return {
        "state": "present",
        "agent": AGENT,
        "params": {"group": group, "revision": revision},
        "meta": {
            "migration-threshold": "1",
            "resource-stickiness": STICKINESS,
            "multiple-active": MULTIPLE_ACTIVE,
            **meta,
        },
        "operations": [
            _operation("start", "0s", claim),
            _operation("stop", "0s", local),
            _operation("reload-agent", "0s", claim),
            # The frequent monitor checks the interfaces and their carrier, and makes no cloud API call.
            _operation("monitor", "5s", local),
            # The rare, deep monitor calls the cloud's API to check that the VIPs are still assigned to this node.
            _operation("monitor", "60s", local + 10, OCF_CHECK_LEVEL="10"),
        ],
    }


def _operation(name: str, interval: str, seconds: int, **params: str) -> dict[str, Any]:
    return {"name": name, "interval": interval, "attributes": {"timeout": f"{seconds}s"}, "params": params}


def _location(group: str, node: str | None) -> dict[str, Any]:
    location = {"id": f"{_resource_id(group)}-prefers", "state": "absent"}
    if node is None:
        return location
    return {**location, "state": "present", "resource": _resource_id(group), "node": node, "score": PREFERENCE}


def _last_choice(group: str) -> dict[str, str]:
    attribute = f"cloudvip-unhealthy-{group}"
    return {
        "id": f"{services.PREFIX}health.{group}",
        "resource": _resource_id(group),
        "attribute": attribute,
        "score": HEALTH,
    }
