# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action agent_trial; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._agent import trial
from ..plugin_utils._drift import rendered
from ..plugin_utils._files import sources
from ..plugin_utils._problems import RefusalError
from ..plugin_utils._reports.nodes import doctor_report

# Seconds between two rounds.
_PAUSE = 3


class ActionModule(Action):
    """Tries a new program and configuration beside those in force."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Fail unless the candidate works."""
        program, drift = arguments["program"], arguments["drift"]
        if not trial.INTERPRETER.fullmatch(program["python"]):
            raise RefusalError(
                f"vip_agent_python = {program['python']!r}: expected an absolute path without spaces, such as "
                "/usr/bin/python3. Nothing was switched."
            )
        files = rendered(arguments["files"], self.render).files
        is_new = program["path"] in drift["paths"]
        differs = is_new or any(file["path"] in drift["paths"] for file in files)
        # In check mode, the cloud may not have the objects that the configuration names.
        if self.check_mode or not differs or trial.CONFIG_IN_FORCE in drift["missing"]:
            return {"tried": False}
        try:
            failures = self._stage(files, program if is_new else None)
            failures = failures or self._examine(program["python"], arguments["timeout"])
        finally:
            self.command(["rm", "-rf", trial.DIRECTORY])
        if failures:
            raise RefusalError(
                f"The new program or configuration does not work on {self.node}. Nothing was switched: all nodes "
                f"of its cluster run what they ran before.\n{doctor_report(failures)}"
            )
        return {"tried": True}

    def _stage(self, files: list[dict[str, str]], program: dict[str, str] | None) -> list[dict[str, Any]]:
        programs = [{**program, "path": trial.ARCHIVE, "sources": sources(program["sources"])}] if program else []
        candidate = trial.candidate(files, has_program=bool(program))
        staged = self.module(
            "cloudvip.ha.files", {"files": candidate, "programs": programs, "exact": [trial.DIRECTORY]}
        )
        return [trial.broken(staged["msg"])] if staged.get("failed") else []

    def _examine(self, python: str, timeout: int) -> list[dict[str, Any]]:
        failures: list[dict[str, Any]] = []

        def awaited() -> str:
            answer = self.command([python, "-IS", f"{trial.DIRECTORY}/cloudvip", "trial", trial.DIRECTORY])
            failures[:] = trial.failures(answer)
            may_heal = failures and all(failure["temporary"] for failure in failures)
            return f"{failures[0]['subject']}: {failures[0]['text']}" if may_heal else ""

        self.wait(awaited, timeout, _PAUSE)
        return failures
