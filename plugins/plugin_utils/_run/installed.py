# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read a node's health checks, services and hooks back in the inventory's form, with their secrets.

A node must be removable although one of these lists has a mistake. The other nodes then keep the list that they have.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from typing import Any

from ...module_utils._network.host import CONFIG_FILE, MODEL_FILE
from .._agent.check_trial import SERVICE_CHECK
from .._base.action import Action

Entries = list[dict[str, Any]]


def _content(task: Action, path: str) -> dict[str, Any]:
    answer = task.command(["cat", path])
    content: dict[str, Any] = json.loads(answer["stdout"]) if answer["rc"] == 0 else {}
    return content


def _checks(task: Action) -> Entries:
    return list(_content(task, "/etc/cloudvip/checks.json").get("checks", ()))


def _hooks(task: Action) -> Entries:
    hooks = _content(task, "/etc/cloudvip/notify.json").get("hooks", ())
    return [{hook["kind"]: hook["target"], "on": hook["on"]} for hook in hooks]


def _services(task: Action) -> Entries | None:
    if not (stored := _content(task, MODEL_FILE)):
        return None
    tests = _content(task, CONFIG_FILE)["site"].get("tests", {})
    services = []
    for service in stored["model"]["services"]:
        entry = {key: value for key, value in service.items() if key != "resource" and value not in (None, {})}
        if "test" in entry:
            entry["test"] = tests[service["unit"] or service["name"]]
        # A check that has not passed its trial is not in force.
        if entry.pop("check", None) and (check := _content(task, SERVICE_CHECK.format(service["unit"]))):
            entry["check"] = {key: value for key, value in check.items() if key not in ("name", "engine")}
        services.append(entry)
    return services


# For each setting, the function that returns its installed value, or None if the node does not show it.
READERS: Mapping[str, Callable[[Action], Entries | None]] = {"checks": _checks, "services": _services, "notify": _hooks}
