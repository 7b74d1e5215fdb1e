# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Seal the commands in a model, and unseal them from the inventory. See module_utils/_secrets/sealed.py."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils._secrets.sealed import SEAL, sealed, sealed_check
from .problems import Problems, RefusalError, read_entries
from .types import Model
from .values import command_text


def sealed_model(model: Model) -> Model:
    """Return a model with its health checks sealed, and the checks and tests of its services."""
    result: Model = {**model, "checks": [sealed_check(each, f"check-{each['name']}") for each in model["checks"]]}
    if "services" in model:
        result["services"] = [_sealed_service(service) for service in model["services"]]
    return result


def _sealed_service(service: Mapping[str, Any]) -> dict[str, Any]:
    result = dict(service)
    if "check" in service:
        result["check"] = sealed_check(service["check"], f"service-{service['name']}")
    if "test" in service:
        result["test"] = sealed(service["test"], f"test-{service['name']}")
    return result


def unsealed(document: str, variables: Mapping[str, Any]) -> str:
    """Return a JSON text with the originals of its sealed strings. Raises RefusalError if the variables lack one."""
    if not SEAL.search(document):
        return document
    for place, value in _originals(variables):
        if text := command_text(value):
            document = document.replace(json.dumps(sealed(text, place)), json.dumps(text))
    if SEAL.search(document):
        raise RefusalError(
            "The model has a check or a test that cloudvip_checks and cloudvip_services lack here: expected the values "
            "from which the role node has built it, because the model omits the arguments. Set them in the inventory"
        )
    return document


def _originals(variables: Mapping[str, Any]) -> Iterator[tuple[str, object]]:
    """Yield each command and URL of the inventory's checks and services, after the place that its seal names."""
    for name, check in _named_entries(variables, "checks"):
        yield f"check-{name}", check.get("command") or check.get("url")
    for name, service in _named_entries(variables, "services"):
        yield f"test-{name}", service.get("test")
        if isinstance(own := service.get("check"), Mapping):
            yield f"service-{name}", own.get("command") or own.get("url")


def _named_entries(variables: Mapping[str, Any], setting: str) -> Iterator[tuple[str, Mapping[str, Any]]]:
    # The model was built from the role's input, which outranks the inventory's variable.
    for variable in (f"node_{setting}", f"cloudvip_{setting}"):
        for _label, entry in read_entries(variable, variables.get(variable), ("name",), "", Problems()):
            if isinstance(entry, Mapping):
                yield str(entry.get("name")).lower(), entry


def unsealed_model(model: Model, variables: Mapping[str, Any]) -> Model:
    """Return the model with its original commands, which a task must not return. Raises RefusalError."""
    parts = {key: value for key, value in model.items() if key in ("checks", "services")}
    result: Model = {**model}
    result.update(json.loads(unsealed(json.dumps(parts), variables)))
    return result
