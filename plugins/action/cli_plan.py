# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action cli_plan; its documentation is in the module of that name."""

from __future__ import annotations

import base64
from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._base.problems import RefusalError
from ..plugin_utils._roles import oci_cli as cli


class ActionModule(Action):
    """Plans the role `oci_cli` for a node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan."""
        plan, problems, outdated = cli.installation(arguments), cli.input_problems(arguments), False
        is_wanted = arguments["state"] == "present"
        if is_wanted and self._stat(arguments["defaults"])["exists"]:
            content = self.ask("ansible.builtin.slurp", {"src": arguments["defaults"]})["content"]
            problems += cli.defaults_problems(arguments, base64.b64decode(content))
        if is_wanted and plan["provider"] == "wheels":
            link = self._stat(arguments["link"])
            is_linked = link.get("lnk_target") == f"{arguments['home']}/{plan['release']}/bin/oci"
            # An upgrade of the distribution's Python can leave the environment without its interpreter or packages.
            outdated = not is_linked or self.command([arguments["link"], "--version"])["rc"] != 0
            if outdated:
                problems += self._node_problems(arguments, link)
        if problems:
            raise RefusalError("\n".join(problems))
        return {**plan, "outdated": outdated}

    def _stat(self, path: str) -> dict[str, Any]:
        options = {"path": path, "get_checksum": False, "get_mime": False, "get_attributes": False}
        return dict(self.ask("ansible.builtin.stat", options)["stat"])

    def _node_problems(self, arguments: dict[str, Any], link: dict[str, Any]) -> list[str]:
        answer = self.command([arguments["python"], "-ISc", cli.QUESTION])
        if answer["rc"] != 0:
            return [f"oci_cli_python = '{arguments['python']}': expected an interpreter that runs: {answer['stderr']}"]
        return cli.node_problems(arguments, link, answer["stdout"])
