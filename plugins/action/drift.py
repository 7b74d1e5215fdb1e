# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action drift; its documentation is in the module of that name."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..module_utils._program import fingerprint
from ..plugin_utils._action import Action
from ..plugin_utils._drift import differences, differing, has_old_lists, rendered, role_version
from ..plugin_utils._files import sources


class ActionModule(Action):
    """Compares what a role declares with what the node has."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the differences."""
        declared, program = rendered(arguments["files"], self.render), arguments["program"]
        found = self.ask(
            "cloudvip.ha.node_info",
            {
                "role": arguments["role"],
                "package_manager": "auto" if arguments["packages"] else None,
                "checksums": [file["path"] for file in declared.files],
                "unwanted": declared.absent,
                "programs": {program["path"]: program["python"]} if program else {},
                "units": [*arguments["units"], *arguments["stopped_units"]],
                "users": arguments["users"],
                "settings": arguments["settings"],
            },
        )
        paths = [*differing(declared.files, found["checksums"]), *found["leftovers"]]
        if program and found["programs"][program["path"]] != fingerprint(sources(program["sources"])):
            paths.append(program["path"])
        version = role_version(Path(self.variables["role_path"]))
        reasons = [*arguments["reasons"], *(f"{path} differs" for path in paths), *differences(arguments, found)]
        files = [*(file["path"] for file in declared.files), *([program["path"]] if program else [])]
        declaration = {"files": files, "units": arguments["units"], "users": arguments["users"]}
        is_new = found["declared"] != declaration
        if found["converged"] != version or is_new or self.variable("__cloudvip_assume_drift"):
            reasons.append("this version of the role has not run here")
        if found["has_apt"] and has_old_lists(found["lists_age"], arguments["package_lists_age"]):
            reasons.append("the package lists are old")
        return {
            "found": bool(reasons),
            "reasons": reasons,
            "paths": paths,
            "missing": [path for path in paths if found["checksums"].get(path, {}) is None],
            "has_package_lists": found["lists_age"] is not None,
            "version": version,
            "declared": declaration,
            "declares_anew": is_new,
        }
