# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Seal the commands in a model, and unseal them from the inventory. See module_utils/_sealed.py."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from ...module_utils._redaction import texts_in
from ...module_utils._sealed import SEAL, sealed, sealed_checks
from .problems import RefusalError
from .types import Model
from .values import parse_collection

_SOURCES = ("cloudvip_checks", "cloudvip_services", "node_checks", "node_services")


def sealed_model(model: Model) -> Model:
    """Return a model with its health checks sealed, and the checks and tests of its services."""
    result: Model = {**model, "checks": sealed_checks(model["checks"])}
    if "services" in model:
        result["services"] = [_sealed_service(service) for service in model["services"]]
    return result


def _sealed_service(service: Mapping[str, Any]) -> dict[str, Any]:
    check = {"check": sealed_checks([service["check"]])[0]} if "check" in service else {}
    return {**service, **check, **({"test": sealed(service["test"])} if "test" in service else {})}


def unsealed(document: str, variables: Mapping[str, Any]) -> str:
    """Return a JSON text with the originals of its sealed strings. Raises RefusalError if the variables lack one."""
    if not SEAL.search(document):
        return document
    for text in texts_in([parse_collection(variables.get(name)) for name in _SOURCES]):
        document = document.replace(json.dumps(sealed(text)), json.dumps(text))
    if SEAL.search(document):
        raise RefusalError(
            "The model has a check or a test that cloudvip_checks and cloudvip_services lack here: expected the values "
            "from which the role node has built it, because the model omits the arguments. Set them in the inventory"
        )
    return document


def unsealed_model(model: Model, variables: Mapping[str, Any]) -> Model:
    """Return the model with its original commands, which a task must not return. Raises RefusalError."""
    parts = {key: value for key, value in model.items() if key in ("checks", "services")}
    result: Model = {**model}
    result.update(json.loads(unsealed(json.dumps(parts), variables)))
    return result
