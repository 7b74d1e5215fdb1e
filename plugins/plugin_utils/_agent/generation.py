# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Number the versions of a cluster's configuration, so that a node can detect that its own is stale.

The next number is derived from the nodes' numbers, so it needs no clock and no state on the controller.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from typing import Any, TypedDict

from .._base.types import Model
from .._clouds import cloud_of
from .bindings import bound_vips
from .site import vip_mtus, vip_ports

# The model's keys that go into the digest besides the groups. With stale values, a node would fail over wrongly.
_SERVING = (
    "engine",
    "nodes",
    "addresses",
    "quorum_device",
    "fencing",
    "fence_agents",
    "instances",
    "node_ids",
    "services",
    "checks",
    "router",
    "routed_groups",
    "routing",
)


class ConfigGeneration(TypedDict):
    """One version of a cluster's configuration.

    :param number: increases whenever the digest changes
    :param digest: a fingerprint of the settings that affect serving and failover, the same on every node
    """

    number: int
    digest: str


def next_generation(model: Model, known: Iterable[ConfigGeneration]) -> ConfigGeneration:
    """Return the generation for a completed model: the highest known one if nothing changed, otherwise the next.

    :param known: the generations that the nodes have, or have received from peers
    """
    digest, known = _digest(model), list(known)
    highest = max((each["number"] for each in known), default=0)
    # Two parts of a cluster that were changed separately can have the same number with different digests.
    is_unchanged = {each["digest"] for each in known if each["number"] == highest} == {digest}
    return ConfigGeneration(number=highest if is_unchanged else highest + 1, digest=digest)


def known_generations(facts: Iterable[Mapping[str, Any]]) -> list[ConfigGeneration]:
    """Return the generations in the nodes' ``cloudvip_vnic`` facts."""
    return [each for fact in facts for each in (fact.get("site") or {}).get("generations", ())]


def _digest(model: Model) -> str:
    on_node = cloud_of(model).on_node or (lambda _vip, _binding: {})
    groups = {
        group["name"]: {
            "revision": group["revision"],
            "virtual_router_id": group["virtual_router_id"],
            # All nodes move the same cloud objects, so the first node's bindings are enough.
            "vips": {
                vip["address"]: [vip["prefix"], on_node(vip, at)] for vip, at in bound_vips(group, model["nodes"][0])
            },
        }
        for group in model["groups"]
    }
    serving = {key: value for key, value in model.items() if key in _SERVING and value}
    if ports := vip_ports(model):
        serving["ports"] = ports
    if mtus := vip_mtus(model):
        serving["mtus"] = mtus
    if "services" in serving:
        # The first three are only in the CIB, which a returning node gets from its peers. The others only report.
        ignored = {"timeouts", "may_run_twice", "resource", "test", "files"}
        serving["services"] = [{k: each[k] for k in each.keys() - ignored} for each in model["services"]]
    return hashlib.sha256(json.dumps([groups, serving], sort_keys=True).encode()).hexdigest()[:12]
