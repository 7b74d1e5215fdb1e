# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action running_model; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._inventory import inputs
from ..plugin_utils._model.review import running


class ActionModule(Action):
    """Builds the model against which the status compares the cloud."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the model, or why there is none."""
        nodes = arguments["nodes"]
        facts = inputs.facts_of(nodes, self.hostvars, {})
        settings = inputs.settings_of(self.variable, arguments["cluster"], nodes, self.hostvars, vnics=facts)
        return running(arguments["vips"], settings)
