# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action check_trial; its documentation is in the module of the same name."""

from __future__ import annotations

import base64
import json
from typing import Any, Literal

from ..plugin_utils._agent import check_trial
from ..plugin_utils._base.action import Action
from ..plugin_utils._base.types import Model


class ActionModule(Action):
    """Sends the code of a trial to the node, with what it is to try."""

    def act(
        self,
        *,
        stage: Literal["before", "without_services", "by_engine"],
        model: Model,
        in_force: dict[str, Any] | None = None,
    ) -> dict[str, Any]:
        """Return the node's report."""
        # As one text, it can be kept out of the node's journal: the URL of a check may have a secret.
        request = json.dumps(check_trial.request(model)).encode("ascii")
        result = self.module(
            "cloudvip.ha.check_trial",
            {
                "stage": stage,
                "request": base64.b64encode(request).decode("ascii"),
                "code": base64.b64encode(check_trial.archive()).decode("ascii"),
            },
        )
        if "report" in result:
            result["report"]["new_checks"] = check_trial.new_checks(model, in_force or {})
        return result
