# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `node`, whose files depend on the software that the node's OS image already has."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from .._agent import network
from .._base.action import Action
from .._base.types import Model
from .._clouds import cloud_of
from .._engines import engine_of
from . import former_router
from .role import Result, RolePlanner

_CHRONY = "/usr/sbin/chronyd"
_SOURCES = "/etc/chrony/sources.d/cloudvip.sources"
_OCID = "/etc/oci-utils.conf.d"
_SYNCHRONISED = "NTPSynchronized=yes"
# Prints the relevant paths that exist, the state of ocid, and whether a time service other than chrony keeps the clock
# synchronised. That service has to be active, because the kernel reports a synchronised clock for hours after it stops.
_PROBE_SCRIPT = f"""
ls -d {_CHRONY} {_SOURCES} {_OCID} /usr/lib/python3*/*-packages/dnf
systemctl is-active ocid.service
systemctl is-active --quiet systemd-timesyncd ntp ntpd ntpsec openntpd && timedatectl show --property=NTPSynchronized
"""


class NodePlanner(RolePlanner):
    """Plans the node's time service, dnf plugin and settings for Oracle's daemon `ocid`."""

    name = "node"

    def plan(self) -> dict[str, Any]:
        """Detect the node's time service, dnf and `ocid`, and return the plan of the role."""
        found = self.task.command(["sh", "-c", _PROBE_SCRIPT])["stdout"].split()
        fact = self.task.variables["ansible_facts"].get("cloudvip_vnic", {})
        needs_ocid = _OCID in found and network.needs_ocid(self.model, self.task.node, fact)
        cloud = cloud_of(self.model)
        # On the interfaces that it configures for a router, the agent marks connections with nftables.
        needs_nftables = self.model.get("router", False) and cloud.has_ports
        holds_packages = not engine_of(self.model).is_foreign
        plan = plan_for(found, needs_ocid, cloud.time_server)
        return {**plan, "needs_nftables": needs_nftables, "holds_packages": holds_packages}


def plan_for(found: Collection[str], needs_ocid: bool, time_server: str) -> dict[str, Any]:
    """Decide whether to use chrony, where to install the dnf plugin, and whether to keep `ocid` off the interfaces.

    :param found: the words that `_PROBE_SCRIPT` has printed
    :param needs_ocid: whether an address of the node depends on `ocid`
    """
    installs_chrony = _CHRONY not in found and _SYNCHRONISED not in found
    return {
        "uses_chrony": installs_chrony or _CHRONY in found,
        # Set a time server only for a chrony that this role installs. An existing chrony keeps its configured servers.
        "time_server": time_server if installs_chrony or _SOURCES in found else "",
        "dnf_plugins": [f"{path}-plugins/cloudvip.py" for path in found if path.endswith("/dnf")],
        # A starting ocid has not added its addresses yet, so it is unknown whether the node needs it.
        "configures_ocid": _OCID in found and "activating" not in found,
        "disables_ocid_vnic": _OCID in found and not needs_ocid,
    }


def plan_former_router(task: Action, *, model: Model, before: dict[str, str]) -> Result:
    """Return the `command` by which a node that is no longer a router stops forwarding, or an empty list.

    :param before: the kernel's settings from before the node became a router
    """
    return {"command": former_router.stop_command(task, model, was_on=before["net.ipv4.ip_forward"] == "1")}
