# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a node's keepalived.conf and running VRRP instances with the wanted ones.

Nothing is changed: the other tasks of the role `keepalived` write the file and reload keepalived.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._roles.keepalived import (
    find_keepalived_owner,
    plan_keepalived_transition,
    preflight_keepalived,
    refuse_foreign_keepalived,
)

STEPS: Steps = {
    "preflight": preflight_keepalived,
    "owner": find_keepalived_owner,
    "refuse_foreign": refuse_foreign_keepalived,
    "transition": plan_keepalived_transition,
}


class ActionModule(StepAction):
    """Runs one of the steps."""

    steps = STEPS
