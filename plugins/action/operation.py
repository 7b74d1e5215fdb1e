# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action operation; its documentation is in the module of that name."""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction
from ..plugin_utils._run.operations import STEPS


class ActionModule(StepAction):
    """Take a step of a move, an update, a drill or a removal."""

    steps = STEPS
