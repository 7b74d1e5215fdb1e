# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action survey; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._run.survey import survey


class ActionModule(Action):
    """Compares a node with all of its roles."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the survey. Raises RefusalError."""
        return {**self.platform(), **survey(self, arguments["model"], arguments["only_vips"])}
