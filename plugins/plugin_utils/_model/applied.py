# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The applied model: the part of a model that the nodes store in ``/etc/cloudvip/model.json``. It has no secrets.

Later runs compare it with the model that the inventory wants, and operations use it instead of the inventory.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Mapping
from functools import lru_cache
from typing import Any, cast

from ...module_utils._secrets.sealed import shown, shown_check
from .._base.types import Model

FORMAT = 1
# The keys that describe the work of one run. Storing them would make the next run a change.
_OF_ONE_RUN = ("absent", "absent_services", "unattached", "unattached_subnets", "former_owners")


def applied_form(model: Model) -> Model:
    """Return a model without the work of one run, the cloud's objects, and the arguments of commands."""
    stored = _without(model, _OF_ONE_RUN)
    stored["groups"] = [
        {**_without(group, ["revision"]), "vips": [_without(vip, ["cloud"]) for vip in group["vips"]]}
        for group in model["groups"]
    ]
    stored["checks"] = [shown_check(check) for check in model.get("checks", ())]
    stored["services"] = [_shown_service(service) for service in model.get("services", ())]
    # The cloud's role adds these keys, and with them `routing` if the inventory needs none.
    routing = _without(stored.pop("routing", {}), ["aliases", "local_ports"])
    if any(routing.values()):
        stored["routing"] = routing
    return cast("Model", stored)


def _without(data: Mapping[str, Any], keys: Collection[str]) -> dict[str, Any]:
    return {key: value for key, value in data.items() if key not in keys}


def _shown_service(service: Mapping[str, Any]) -> dict[str, Any]:
    result = dict(service)
    if "check" in service:
        result["check"] = shown_check(service["check"])
    if "test" in service:
        result["test"] = shown(service["test"])
    return result


def model_file(model: Model) -> dict[str, Any]:
    """Return the content of model.json."""
    return {"format": FORMAT, "model": applied_form(model)}


def applied_model(fact: Mapping[str, Any] | None) -> Model | None:
    """Return the model in a node's fact `cloudvip_vnic`, which the caller must not change; None for a new node."""
    text = (fact or {}).get("applied_model")
    return _parsed(str(text)) if text else None


@lru_cache(maxsize=16)
def _parsed(text: str) -> Model:
    return cast("Model", json.loads(text))


def own_generation(fact: Mapping[str, Any]) -> int:
    """Return the generation of a node's own configuration, which is the first in the list of its section `site`."""
    return int(_generation(fact).get("number", 0))


def _generation(fact: Mapping[str, Any]) -> Mapping[str, Any]:
    generations = (fact.get("site") or {}).get("generations")
    return generations[0] if generations else {}


def newest(cluster: str, facts: Iterable[Mapping[str, Any] | None]) -> list[Mapping[str, Any]]:
    """Return the facts of the nodes with the cluster's newest configuration, one for each distinct model.

    A node that was down has what its peers have removed since, and a reused machine has another cluster's.
    """

    def rank(fact: Mapping[str, Any]) -> tuple[bool, int]:
        return (fact.get("site") or {}).get("cluster", cluster) == cluster, own_generation(fact)

    configured = [fact for fact in facts if fact and fact.get("applied_model")]
    best = max(map(rank, configured), default=None)
    return with_distinct_models(fact for fact in configured if rank(fact) == best)


def with_distinct_models(facts: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return one of the nodes' facts for each model that they have applied.

    A node without a usable model.json shows only a part of its model. A peer of the same generation has the whole.
    """
    configured = [fact for fact in facts if fact.get("applied_model")]
    known_in_full = [_generation(fact) for fact in configured if _is_whole(fact)]
    telling = [fact for fact in configured if _is_whole(fact) or _generation(fact) not in known_in_full]
    return list({fact["applied_model"]: fact for fact in telling}.values())


def _is_whole(fact: Mapping[str, Any]) -> bool:
    return "unknown" not in _parsed(str(fact["applied_model"]))
