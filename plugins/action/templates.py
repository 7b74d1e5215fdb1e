# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action templates; its documentation is in the module of that name."""

from __future__ import annotations

import posixpath
from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._roles.drift import rendered
from ..plugin_utils._roles.files import sources


class ActionModule(Action):
    """Renders templates on the controller, and writes them on the node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the module `files`."""
        declared = rendered(arguments["files"], self.render)
        options = {**declared._asdict(), "record": arguments["record"]}
        if program := arguments["program"]:
            options["programs"] = [{**program, "sources": sources(program["sources"])}]
            options["exact"] = [posixpath.dirname(program["path"])]
        result = self.module("cloudvip.ha.files", options)
        if program and result.get("diff"):
            result["diff"] = _naming_new_files(result["diff"])
        paths = {*(each["path"] for each in (*declared.files, *options.get("programs", ()))), *declared.absent}
        drift = self.variables.get(f"__{arguments['record']}_plan", {}).get("drift", {})
        # Only a task that has changed something notifies its handlers.
        return {**result, "changed": True} if paths.intersection(drift.get("unloaded", ())) else result


def _naming_new_files(diff: list[dict[str, str]]) -> list[dict[str, str]]:
    """Return the diff with one list of names in place of the new files."""
    names = "".join(f"{entry['after_header']}\n" for entry in diff if not entry["before"])
    listed = [{"before": "", "after": names, "after_header": "new files of the program"}] if names else []
    return [*listed, *(entry for entry in diff if entry["before"])]
