# SPDX-License-Identifier: GPL-3.0-or-later
"""Action check_trial (internal): do a trial run of health checks on a node. The module documents the options."""

from __future__ import annotations

import base64
import json
from typing import Any, Literal

from ..plugin_utils._agent import check_trial
from ..plugin_utils._base.action import Action
from ..plugin_utils._base.sealing import unsealed
from ..plugin_utils._base.types import Model


class ActionModule(Action):
    """Sends the trial's code and the health checks to the node, and runs the module `check_trial` there."""

    def act(self, *, stage: Literal["before", "without_services", "by_engine"], model: Model) -> dict[str, Any]:
        """Return the module's result."""
        # A check may contain a secret. As one `no_log` string, the request stays out of the node's journal.
        request = unsealed(json.dumps(check_trial.request(model)), self.values).encode("ascii")
        options = {
            "stage": stage,
            "request": base64.b64encode(request).decode("ascii"),
            "code": check_trial.packed_code(),
        }
        with self.waiting("a check has neither passed nor reached its time limit yet"):
            return self.module("cloudvip.ha.check_trial", options)
