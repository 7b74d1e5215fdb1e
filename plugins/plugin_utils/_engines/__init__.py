# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The registry of engines. Only `_engines` may compare an engine's name; other code reads its `EngineRecord`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils._peers import CONNTRACKD, Traffic
from .._base.settings import TABLE
from .._base.types import Model
from . import existing_pacemaker, external, keepalived, pacemaker
from .record import EngineRecord

ENGINES: Mapping[str, EngineRecord] = {
    "pacemaker": pacemaker.ENGINE,
    "keepalived": keepalived.ENGINE,
    "external": external.ENGINE,
    "existing_pacemaker": existing_pacemaker.ENGINE,
}


def engine_name(written: object) -> str:
    """Normalize a value of ``cloudvip_engine``: lower case, and the default if it is empty."""
    return str(written or TABLE["engine"].default).strip().lower()


def engine_named(name: object) -> EngineRecord:
    """Return an engine's record. An unknown name, such as `none` during a teardown, gets an empty record."""
    return ENGINES.get(str(name), EngineRecord())


def engine_of(values: Mapping[str, Any]) -> EngineRecord:
    """Return the record of the engine that a model or a node's status names."""
    return engine_named(values.get("engine"))


def playbook_refusal(playbook: str, statuses: Mapping[str, Mapping[str, Any]]) -> str:
    """Return why the engine in the nodes' statuses refuses a playbook, and what to do instead; or an empty string."""
    for status in statuses.values():
        if instead := engine_of(status).alternatives.get(playbook):
            return f"{playbook}.yml does not control a cluster with the engine '{status['engine']}'. {instead}"
    return ""


def traffic_of(model: Model, engine: object = None) -> tuple[Traffic, ...]:
    """Return the protocols and ports that the nodes use between them. `engine` overrides the model's engine."""
    shared = [CONNTRACKD] if model.get("sync_connections") else []
    return (*engine_named(engine or model.get("engine")).traffic, *shared)
