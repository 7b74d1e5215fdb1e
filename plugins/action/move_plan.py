# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the moves of a cluster's VIP groups, and refuse an unsafe one.

Nothing is changed: the playbook's next tasks carry the plan out.
"""

from __future__ import annotations

from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._run.operations import plan_move


class ActionModule(Action):
    """Plans the moves."""

    def act(
        self, *, nodes: list[str], answers: str, group: str = "", target: str = "", force: bool = False
    ) -> dict[str, Any]:
        """Return the planned `moves`, and a `summary`.

        :param answers: the variable in which each node has registered the step `read` of `cluster_status`
        :param group: the VIP group to move; by default all
        :param target: the node to move to; by default any that would take over
        :param force: whether to move also to a node that is not ready
        """
        return plan_move(self, nodes=nodes, answers=answers, group=group, target=target, force=force)
