# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out which roles have work in a run of site.yml. Nothing is changed."""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.plan import plan_run
from ..plugin_utils._run.survey import survey_node

STEPS: Steps = {
    "survey": survey_node,
    "choose": plan_run,
}


class ActionModule(StepAction):
    """Runs one of the steps."""

    steps = STEPS
