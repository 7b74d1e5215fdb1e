# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Let a renamed service keep its resource in Pacemaker, which would stop the old resource and start a new one."""

from __future__ import annotations

from itertools import count
from typing import Any

from .._base.types import Model
from .._engines.pacemaker.services import resource_name
from .difference import kept_services


def with_kept_resources(model: Model, applied: Model) -> list[dict[str, Any]]:
    """Return the model's services. Each has the key `resource` if the name in its resource's ID is not its own."""
    if not model["services"]:
        return []
    had = {service["name"]: resource_name(service) for service in applied["services"]}
    resources = {name: had[former] for name, former in kept_services(applied, model).items()}
    for name in (service["name"] for service in model["services"] if service["name"] not in resources):
        # A renamed service may still have the resource with this name.
        candidates = (f"{name}-{number}" if number > 1 else name for number in count(1))
        resources[name] = next(each for each in candidates if each not in resources.values())
    return [
        service
        if resources[service["name"]] == service["name"]
        else {**service, "resource": resources[service["name"]]}
        for service in model["services"]
    ]
