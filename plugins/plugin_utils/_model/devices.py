# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Parse each node's ``cloudvip_fence_device``: one of the distribution's fence agents, and its options."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._secrets.masking import masked_key
from .._base.problems import Problems, check_keys
from .._base.settings import Settings
from .._base.values import parse_collection, text
from .device_targets import have_one_target

# The value of cloudvip_fencing that selects fencing through these devices.
DEVICES = "devices"

_AGENT = re.compile(r"fence_[a-z0-9_]+")
_AGENT_EXPECTED = "a fence agent, such as agent: fence_ipmilan"
_EXAMPLE = "{agent: fence_ipmilan, options: {ip: 192.0.2.111, username: fence, password: …, lanplus: true}}"
# Refused agents: they only cut off storage or wait for an event, and cannot report whether a node has power.
_WITHOUT_POWER = ("sbd", "scsi", "mpath", "kdump", "watchdog", "heuristics_ping", "ack_manual", "cloudvip")
_OPTION = re.compile(r"[A-Za-z][\w-]*")
_FALSE = ("0", "no", "off", "false")
_SECRET = re.compile(r"pass|secret|token|key|kg|community", re.IGNORECASE)


def parse_devices(settings: Settings, problems: Problems) -> dict[str, dict[str, Any]]:
    """Return the valid fence devices by node. They contain secrets, so they must not be put into the model."""
    given = settings.of_nodes("fence_device")
    if settings.fencing != DEVICES:
        if any(given.values()):
            problems.add_message(
                f"cloudvip_fence_device: expected cloudvip_fencing: {DEVICES} beside it, or no such variable"
            )
        return {}
    devices: dict[str, dict[str, Any]] = {}
    for node, raw in given.items():
        device = _parse(raw, settings.label("fence_device", node), problems)
        duplicate = next((other for other, known in devices.items() if device and have_one_target(known, device)), None)
        if duplicate:
            problems.add_message(
                f"cloudvip_fence_device is the same for {duplicate} and {node}: expected each node's own `ip`, or with "
                "a hypervisor or a power switch its own `plug`. Otherwise the cluster would switch off the wrong "
                "machine"
            )
        elif device:
            devices[node] = device
    return devices


def fence_devices(nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> dict[str, dict[str, Any]]:
    """Return the fence devices by node, for the nodes' configuration. Errors are ignored: `build` has reported them."""
    given = {node: hostvars[node].get("cloudvip_fence_device") for node in nodes}
    return parse_devices(Settings("", nodes, fencing=DEVICES, differing={"fence_device": given}), Problems())


def _parse(raw: object, label: str, problems: Problems) -> dict[str, Any] | None:
    entry = parse_collection(raw)
    if not isinstance(entry, Mapping) or not entry:
        problems.add(label, entry or None, f"the node's fence device, such as {_EXAMPLE}")
        return None
    before = len(problems.messages)
    check_keys(entry, label, ("agent", "options"), {"agent": _AGENT_EXPECTED}, problems)
    agent = (text(entry.get("agent")) or "").removeprefix("stonith:")
    if entry.get("agent") is not None and not _AGENT.fullmatch(agent):
        problems.add(f"{label}.agent", entry["agent"], _AGENT_EXPECTED)
    elif agent.removeprefix("fence_") in _WITHOUT_POWER:
        problems.add(f"{label}.agent", agent, "an agent that reads and switches the power of a node")
    options = _options(entry.get("options") or {}, f"{label}.options", problems)
    # These values are masked in the fence agent's output before it is shown.
    secrets = [value for name, value in options.items() if value and _SECRET.search(name) and "script" not in name]
    device = {"agent": agent, "options": options, "secrets": secrets}
    # The options set to false, of which the device test omits the flags that are off by default. If a node's file lacks
    # this list, the device was last tested with those flags.
    if false_options := sorted(name for name, value in options.items() if value.strip('" ').lower() in _FALSE):
        device["switched_off"] = false_options
    return device if len(problems.messages) == before else None


def _options(given: object, label: str, problems: Problems) -> dict[str, str]:
    if not isinstance(given, Mapping):
        problems.add(label, given, "a mapping, such as options: {ip: 192.0.2.111}")
        return {}
    options = {}
    for name, value in given.items():
        variable = f"{label}.{masked_key(label, name)}"
        written = str(int(value)) if isinstance(value, bool) else text(value)
        if not _OPTION.fullmatch(str(name)):
            problems.add_message(f"{variable}: expected the name of an option; is a space missing after the colon?")
        elif re.match(r"action$|pcmk[_-]", str(name)):
            problems.add_message(f"{variable}: expected no such option, because the playbook and the cluster set it")
        # An agent reads one option from each line.
        elif written is None or not written.isprintable():
            problems.add_message(
                f"{variable}: expected one line of text, a whole number, true or false; put it in quotes"
            )
        else:
            options[str(name)] = written
    return options
