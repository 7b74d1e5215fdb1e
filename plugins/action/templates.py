# SPDX-License-Identifier: GPL-3.0-or-later
"""Render a list of templates, and write the files on the node. The module `files` writes them in one call."""

from __future__ import annotations

import posixpath
from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._roles.drift import rendered
from ..plugin_utils._roles.files import sources


class ActionModule(Action):
    """Renders templates on the controller, and writes them on the node."""

    def act(self, *, files: list[dict[str, Any]], record: str, program: dict[str, str] | None = None) -> dict[str, Any]:
        """Render and write the files, and return the result of the module `files`.

        :param files: a role's list of files, each with its template `src` and its `dest`. `wanted: false` deletes one
        :param record: the role under which the node's record lists the files
        :param program: a Python program: the `path` of its archive, its `python`, and the directory of its `sources`.
            Everything else in the archive's directory is deleted, unless it is among `files`
        """
        declared = rendered(files, self.render)
        options = {**declared._asdict(), "record": record}
        if program:
            options["programs"] = [{**program, "sources": sources(program["sources"])}]
            options["exact"] = [posixpath.dirname(program["path"])]
        result = self.module("cloudvip.ha.files", options)
        if program and result.get("diff"):
            result["diff"] = _naming_new_files(result["diff"])
        paths = {*(each["path"] for each in (*declared.files, *options.get("programs", ()))), *declared.absent}
        drift = self.variables.get(f"__{record}_plan", {}).get("drift", {})
        # An interrupted run may have written a file without running its handlers. Report a change, so that they run
        # now.
        return {**result, "changed": True} if paths.intersection(drift.get("unloaded", ())) else result


def _naming_new_files(diff: list[dict[str, str]]) -> list[dict[str, str]]:
    """Return the diff with the contents of new files replaced by one list of their names."""
    names = "".join(f"{entry['after_header']}\n" for entry in diff if not entry["before"])
    listed = [{"before": "", "after": names, "after_header": "new files of the program"}] if names else []
    return [*listed, *(entry for entry in diff if entry["before"])]
