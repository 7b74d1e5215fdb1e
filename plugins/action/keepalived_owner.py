# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action keepalived_owner; its documentation is in the module of that name."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._engines.keepalived import owner
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """Reads a node's keepalived.conf, and judges it."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return whose it is. Raises RefusalError."""
        read = self.command(["sh", "-c", 'test ! -e "$1" || cat "$1"', "sh", arguments["conf"]])
        if read["rc"] != 0:
            raise RefusalError(f"{arguments['conf']} cannot be read: {read['stderr']}")
        conf, refuse = read["stdout"], arguments["refuse"]
        if refuse != "nothing" and not owner.is_marked(conf):
            paths = {name: arguments[name] for name in ("conf", "consumer")}
            owner.check_foreign(self.ask("cloudvip.ha.keepalived_info", paths))
        if refuse == "added_lines":
            template = Path(self.variables["role_path"], "templates", "keepalived.conf.j2")
            owner.check_added_lines(self.node, conf, template.read_text(encoding="utf-8"))
        return {"is_foreign": bool(conf.strip()) and not owner.is_marked(conf)}
