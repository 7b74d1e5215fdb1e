# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Determine which machine a fence device powers off. The option names are those of fence-agents 4.12."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping
from typing import Any

_ALIASES = {"ipaddr": "ip", "port": "plug"}
# Options besides `ip` and `plug` that select a machine, or the scope (region, project) in which a plug is unique.
_SELECTORS = (
    "systems_uri", "target", "uuid", "nodename", "domain", "switch", "managed", "suborg", "vmware_datacenter",
    "session_url", "auth_url", "cloud", "region", "zone", "plugzonemap", "project", "project_name", "tenant_name",
    "resourceGroup", "subscriptionId", "namespace", "kubeconfig", "crn", "instance", "serial_port",
)  # fmt: skip
# The agents' default ports. Giving one of them counts as the same as giving no port.
_USUAL_PORTS = ("22", "23", "80", "161", "443", "623")
# Agents for BMCs, which ignore `plug` unless port_as_ip makes it their address.
_WITHOUT_PLUGS = re.compile(r"fence_(alom|amt|i?drac|ilo\d?(_ssh)?|ilo_mp|imm|ipmilan(plus)?|redfish|rs[ab])")


def have_one_target(first: Mapping[str, Any], second: Mapping[str, Any]) -> bool:
    """Return whether two fence devices control the same machine, regardless of their credentials."""
    return first == second or not _targets(first).isdisjoint(_targets(second))


def _targets(device: Mapping[str, Any]) -> set[tuple[str, ...]]:
    """Return an identifier for each machine that a device controls; none if it has neither an address nor a plug."""
    options = {_ALIASES.get(name, name).replace("-", "_"): value.strip() for name, value in device["options"].items()}
    address, plugs, port = (options.get(name, "") for name in ("ip", "plug", "ipport"))
    if plugs and options.get("port_as_ip", "").lower() in ("1", "yes", "on", "true"):
        address, plugs = plugs, ""
    if _WITHOUT_PLUGS.fullmatch(device["agent"]):
        plugs = ""
    if not address and not plugs:
        return set()
    place = (
        _host(address) or device["agent"],
        "" if port in _USUAL_PORTS else port,
        *(options.get(name, "").rstrip("/") for name in _SELECTORS),
    )
    each = (plug.strip() for plug in plugs.split(options.get("plug_separator") or ","))
    return {(*place, str(int(plug)) if plug.isdecimal() else plug) for plug in each}


def _host(address: str) -> str:
    try:
        return str(ipaddress.ip_address(address.strip("[]")))
    except ValueError:
        return address.lower().rstrip(".")
