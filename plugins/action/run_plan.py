# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out which roles have work in a run of site.yml, and list the run's changes. Nothing is changed.

The step `choose` reads three variables of each host: `cloudvip_model`, `cloudvip_present_nodes`, and `__run_survey`, in
which the host has registered the step `survey`. It gives no roles to a cluster with a failed node.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.plan import list_changes, plan_run
from ..plugin_utils._run.survey import survey_node

STEPS: Steps = {
    "survey": survey_node,
    "choose": plan_run,
    "list_changes": list_changes,
}


class ActionModule(StepAction):
    """Runs one of the steps."""

    steps = STEPS
