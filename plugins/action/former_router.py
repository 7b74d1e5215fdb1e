# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether a node that is no longer a router has to stop forwarding.

Returns the `command` that stops it, or an empty list. Nothing is changed.
"""

from __future__ import annotations

from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._base.types import Model
from ..plugin_utils._roles.node import plan_former_router


class ActionModule(Action):
    """Plans the end of forwarding."""

    def act(self, *, model: Model, before: dict[str, str]) -> dict[str, Any]:
        """Return the `command`.

        :param before: the kernel's settings from before the node became a router
        """
        return plan_former_router(self, model=model, before=before)
