# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide which files and units the role `vip_agent` gives a node."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import PurePosixPath
from typing import Any

from ...module_utils._secrets.sealed import shown_check
from .._base.types import Model
from .._base.values import switch
from .._clouds import cloud_name, cloud_of
from .._clouds.record import VariableLookup
from .._engines import engine_of
from .._engines.systemd import service_units
from .._model.devices import DEVICES
from .check_trial import SERVICE_CHECK

_DROP_IN = "/etc/systemd/system/{}.service.d/50-cloudvip.conf"


def shutdown_timeout(model: Model) -> int:
    """Return the seconds for the moves at a shutdown: 90 for the verdicts and a claim, and more in a slow cloud."""
    return 90 + model.get("pace", {}).get("claim_timeout", 0)


def features(model: Model, fact: Mapping[str, Any], inputs: VariableLookup) -> dict[str, Any]:
    """Return the flags and values by which the role picks its files for the cloud, fencing, checks and hooks.

    :param fact: the node's ``cloudvip_vnic`` fact
    """
    cloud = cloud_of(model)
    kinds = model.get("notify", [])
    site = fact.get("site", {})
    is_own = not engine_of(model).is_foreign
    topic = {}
    if "topic" in kinds and cloud.topic_settings:
        topic = {cloud_name(model.get("cloud")): {**cloud.node_settings(inputs, fact), **cloud.topic_settings(inputs)}}
    return {
        "cloud_files": cloud.node_files(fact),
        "cloud_units": list(cloud.units),
        "has_script": cloud.runs_script,
        "can_fence": cloud.fences or "fence_agents" in model,
        "has_credential": cloud.fencing_credential and model.get("fencing", "none") not in ("none", DEVICES),
        "ends_fencing": is_own and model.get("fencing", "none") == "none" and site.get("fencing", "none") != "none",
        "has_own_engine": is_own,
        "shutdown_units": ["cloudvip-shutdown.service"] if is_own else [],
        "has_devices": "fence_agents" in model,
        "has_elector": bool(model.get("elector")),
        "checks": {"user": engine_of(model).check_user, "checks": list(model.get("checks", []))},
        "has_checks": bool(model.get("checks")),
        "has_secret_checks": any(shown_check(check) != check for check in model.get("checks", ())),
        "has_tests_or_agents": any("test" in each or each.get("agent") for each in model.get("services", ())),
        "shutdown_timeout": shutdown_timeout(model),
        "has_hooks": bool(kinds),
        # When the last hook is removed, write an empty list, so that the agent discards its queued events.
        "writes_hooks": bool(kinds or site.get("notify")),
        "topic_settings": topic,
    }


def stale_metrics_files(fact: Mapping[str, Any], inputs: VariableLookup) -> list[str]:
    """Return the metrics files that the node no longer updates, whose values node_exporter would export for ever."""
    current = str(PurePosixPath(inputs("vip_agent_metrics_directory"), "cloudvip.prom"))
    written = fact.get("site", {}).get("metrics_files", ())
    return [path for path in written if path != current or not switch(inputs("vip_agent_metrics"))]


def removed_units(model: Model, fact: Mapping[str, Any]) -> list[str]:
    """Return the units that the cluster controls on the node, and that are no services any more."""
    site = fact.get("site", {})
    units = [service["unit"] for service in model.get("services", ())]
    # After an interrupted run, config.json may have lost a unit that still has its drop-in.
    return sorted({*site.get("units", ()), *site.get("controlled_units", ())}.difference(units))


def services(model: Model, fact: Mapping[str, Any], is_released: bool) -> dict[str, Any]:
    """Return the services' units with their drop-ins, and the obsolete files of removed services and checks.

    :param is_released: whether the engine has let go of the removed services. Until then they keep their drop-ins
    """
    following = [service for service in model.get("services", []) if service["unit"]]
    units = service_units(following)
    retired = removed_units(model, fact)
    checked = [service["unit"] for service in following if "check" in service]
    return {
        "following": [
            {
                "unit": f"{service['unit']}.service",
                "group": service["group"],
                "drop_in": _DROP_IN.format(service["unit"]),
            }
            for service in following
        ],
        "have_checks": bool(checked),
        "removed": [f"{unit}.service" for unit in retired],
        "old_files": [
            *(_DROP_IN.format(unit) for unit in retired if is_released),
            *(SERVICE_CHECK.format(unit) for unit in (*units, *retired) if unit not in checked),
        ],
    }
