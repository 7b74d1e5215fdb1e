# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action agent_trial; its documentation is in the module of that name."""

from __future__ import annotations

import time
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._agent import trial
from ..plugin_utils._files import file_tree
from ..plugin_utils._problems import RefusalError
from ..plugin_utils._reports.nodes import doctor_report

# Seconds between two rounds.
_PAUSE = 3


class ActionModule(Action):
    """Try a new program and configuration beside those in force."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Fail unless the candidate works."""
        if not trial.INTERPRETER.fullmatch(arguments["python"]):
            raise RefusalError(
                f"vip_agent_python = {arguments['python']!r}: expected an absolute path without spaces, such as "
                "/usr/bin/python3. Nothing was switched."
            )
        # In check mode, the cloud may not have the objects that the configuration names.
        if self.check_mode or not self._replaces_something(arguments["files"]):
            return {"tried": False}
        try:
            failures = self._stage(arguments) or self._examine(arguments["python"], arguments["timeout"])
        finally:
            self.command(["rm", "-rf", trial.DIRECTORY])
        if failures:
            raise RefusalError(
                f"The new program or configuration does not work on {self.node}. Nothing was switched: all nodes "
                f"of its cluster run what they ran before.\n{doctor_report(failures)}"
            )
        return {"tried": True}

    def _replaces_something(self, files: list[dict[str, Any]]) -> bool:
        # The configuration has a fingerprint of the program, so it also differs if only the program does.
        planned = self.module("cloudvip.ha.files", {"files": files}, check_mode=True)
        if planned.get("failed"):
            raise RefusalError(planned["msg"])
        return bool(planned["changed"]) and self.command(["test", "-e", trial.CONFIG_IN_FORCE])["rc"] == 0

    def _stage(self, arguments: dict[str, Any]) -> list[dict[str, Any]]:
        sources = {file["path"]: file["content"] for file in file_tree(arguments["sources"], "cloudvip")}
        program = {"path": trial.ARCHIVE, "python": arguments["python"], "sources": sources}
        staged = self.module(
            "cloudvip.ha.files",
            {"files": trial.candidate(arguments["files"]), "programs": [program], "exact": [trial.DIRECTORY]},
        )
        return [trial.broken(staged["msg"])] if staged.get("failed") else []

    def _examine(self, python: str, timeout: int) -> list[dict[str, Any]]:
        began = time.monotonic()
        while True:
            answer = self.command([python, "-IS", f"{trial.DIRECTORY}/cloudvip", "trial", trial.DIRECTORY])
            failures = trial.failures(answer)
            waited = time.monotonic() - began
            if not failures or waited >= timeout or not all(failure["temporary"] for failure in failures):
                return failures
            first = failures[0]
            self.progress(f"waiting, {waited:.0f} of at most {timeout} s: {first['subject']}: {first['text']}"[:200])
            time.sleep(_PAUSE)
