# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action drift; its documentation is in the module of that name."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..module_utils._program import fingerprint
from ..plugin_utils._action import Action
from ..plugin_utils._drift import differing, rendered, role_version
from ..plugin_utils._files import sources


class ActionModule(Action):
    """Compares what a role declares with what the node has."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the differences."""
        declared, program = rendered(arguments["files"], self.render), arguments["program"]
        manager = self.variables["ansible_facts"]["pkg_mgr"] if arguments["packages"] else None
        found = self.ask(
            "cloudvip.ha.node_info",
            {
                "role": arguments["role"],
                "package_manager": manager,
                "checksums": declared.paths,
                "programs": {program["path"]: program["python"]} if program else {},
                "units": [*arguments["units"], *arguments["stopped_units"]],
                "settings": arguments["settings"],
            },
        )
        paths = differing(declared, found["checksums"])
        if program and found["programs"][program["path"]] != fingerprint(sources(program["sources"])):
            paths.append(program["path"])
        version = role_version(Path(self.variables["role_path"]))
        age, oldest = found["lists_age"], arguments["package_lists_age"]
        conditions = {
            "the package lists are old": manager == "apt" and oldest is not None and (age is None or age > oldest),
            "the kernel has other settings": not found["in_force"],
            "this version of the role has not run here": found["converged"] != version,
            "__cloudvip_assume_drift is set": self.variable("__cloudvip_assume_drift"),
        }
        reasons = [
            *arguments["reasons"],
            *(f"{name} is not installed" for name in arguments["packages"] if name not in found["packages"]),
            *(f"{path} differs" for path in paths),
            *(f"{unit} is not running and enabled" for unit in arguments["units"] if unit not in found["started"]),
            *(f"{unit} is running or enabled" for unit in arguments["stopped_units"] if unit not in found["stopped"]),
            *(reason for reason, holds in conditions.items() if holds),
        ]
        return {
            "found": bool(reasons),
            "reasons": reasons,
            "paths": paths,
            "has_package_lists": age is not None,
            "version": version,
        }
