# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action role_step; its documentation is in the module of that name."""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction
from ..plugin_utils._roles.steps import STEPS


class ActionModule(StepAction):
    """Try something on a node for a role, or wait for it."""

    steps = STEPS
