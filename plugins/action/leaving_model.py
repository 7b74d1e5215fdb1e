# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action leaving_model; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._reports.removal import without_vips


class ActionModule(Action):
    """Builds the model with which the roles remove themselves from one node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the model."""
        return {"model": without_vips(arguments["model"], self.node)}
