# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action oci_attach; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._provisioning.action import CloudAction
from ..plugin_utils._provisioning.preview import succeeded


class ActionModule(CloudAction):
    """Repeats the module `oci_vnic_attachment`, which attaches no VNIC twice."""

    fragment = "cloudvip.ha.oci"

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the VNICs."""
        options = {name: arguments[name] for name in ("compartment_id", "cluster", "attachments")}
        *earlier, last = self.call("oci_vnic_attachment", options, arguments["timeout"], self.check_mode)
        vnic_ids: dict[str, list[str]] = {}
        for vnic in succeeded(last)["vnics"].values():
            vnic_ids.setdefault(vnic["instance_id"], []).append(vnic["vnic_id"])
        # The last attempt may only have waited for what an earlier one began.
        changes = [f"cloud: add a VNIC for {each['label']}" for each in arguments["attachments"]]
        return {**last, "changed": last["changed"] or bool(earlier), "vnic_ids": vnic_ids, "cloud_changes": changes}
