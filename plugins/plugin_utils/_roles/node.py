# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Plan the role `node`, whose files depend on the software that the node's OS image already has."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .._agent.bindings import vip_interfaces
from .._base.action import Action
from .._clouds import cloud_of
from .role import Result, RolePlanner

_CHRONY, _SOURCES, _OCID = "/usr/sbin/chronyd", "/etc/chrony/sources.d/cloudvip.sources", "/etc/oci-utils.conf.d"
_SYNCHRONISED = "NTPSynchronized=yes"
# Prints the relevant paths that exist, and whether a time service other than chrony keeps the clock synchronised. The
# script checks that the service is active, because the kernel reports a synchronised clock for hours after it stops.
_PROBE_SCRIPT = f"""
ls -d {_CHRONY} {_SOURCES} {_OCID} /usr/lib/python3*/*-packages/dnf
systemctl is-active --quiet systemd-timesyncd ntp ntpd ntpsec openntpd && timedatectl show --property=NTPSynchronized
"""


class NodePlanner(RolePlanner):
    """Plans the node's time service, dnf plugin and settings for Oracle's daemon `ocid`."""

    name = "node"

    def plan(self) -> dict[str, Any]:
        """Detect the node's time service, dnf and `ocid`, and return the result of `plan_for`."""
        found = self.task.command(["sh", "-c", _PROBE_SCRIPT])["stdout"].split()
        interfaces = self.task.variables["ansible_facts"].get("cloudvip_vnic", {}).get("vnics", ())
        serving = vip_interfaces(self.model, self.task.node) if _OCID in found else []
        return plan_for(found, interfaces, serving, cloud_of(self.model).time_server)


def plan_for(
    found: Collection[str], interfaces: Iterable[Mapping[str, Any]], serving: Collection[str], time_server: str
) -> dict[str, Any]:
    """Decide whether to use chrony, where to install the dnf plugin, and whether to keep `ocid` off the interfaces.

    :param found: the relevant paths that exist on the node, and `NTPSynchronized=yes` if a service other than chrony
        synchronises its clock
    :param serving: the interfaces that get VIPs. cloudvip configures any of them that is not `addressed`, so it does
        not need Oracle's daemon `ocid`
    """
    installs_chrony = _CHRONY not in found and _SYNCHRONISED not in found
    left_to_ocid = [interface for interface in interfaces if interface.get("needs_ocid") and not interface["owned"]]
    needs_ocid = any(interface["addressed"] or interface["interface"] not in serving for interface in left_to_ocid)
    return {
        "uses_chrony": installs_chrony or _CHRONY in found,
        # Set a time server only for a chrony that this role installs. An existing chrony keeps its configured servers.
        "time_server": time_server if installs_chrony or _SOURCES in found else "",
        "dnf_plugins": [f"{path}-plugins/cloudvip.py" for path in found if path.endswith("/dnf")],
        "disables_ocid_vnic": _OCID in found and not needs_ocid,
    }


def plan_node(task: Action) -> Result:
    """Return the plan of the role `node`, with the node's drift."""
    role = NodePlanner(task)
    return {**task.gather_platform_facts(), **role.with_drift(role.plan())}


FUNCTIONS = (plan_node,)
