# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action aws_plan; its documentation is in the module of that name."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..plugin_utils._clouds.action import CloudAction
from ..plugin_utils._clouds.aws.plan import plan_main, plan_options

STEPS = {"main": plan_main, "options": plan_options}


class ActionModule(CloudAction):
    """Plans a step of the role `aws`."""

    fragment = "cloudvip.ha.aws"

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan."""
        return self.plan(partial(STEPS[arguments["step"]], arguments), arguments["timeout"])
