# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action check_review; its documentation is in the module of the same name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._agent import check_trial
from ..plugin_utils._problems import RefusalError

_STAGES = {
    "before": check_trial.before,
    "without_services": check_trial.without_services,
    "by_engine": check_trial.by_engine,
}


class ActionModule(Action):
    """Compares the reports of a cluster's nodes. Every node comes to the same result, so all stop or none."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return what the role has to do about the checks of services. Raises RefusalError."""
        model, stage = arguments["model"], arguments["stage"]
        node = arguments["node"] or self.node
        hosts = {name: self.node if name == node else name for name in model["nodes"]}
        present = set(self.variables["ansible_play_hosts"])
        results = {
            name: self.variable_of(host, arguments["registered"], {}) for name, host in hosts.items() if host in present
        }
        reports = {name: result["report"] for name, result in results.items() if result.get("stage") == stage}
        review = _STAGES[stage](model, reports)
        # In check mode, no engine has tried anything, and the files are a prediction.
        if review.refusals and (stage == "before" or not self.check_mode):
            stopped = reports.get(node, {}).get("stopped")
            if stopped:
                started = self.command(["systemctl", "start", *(f"{unit}.service" for unit in stopped)])
                review.refusals += [f"But on {node}: {started['stderr']}"] if started["rc"] else []
            raise RefusalError("\n".join(review.refusals))
        is_first = node == next(iter(reports), None)
        return {
            "notes": review.warnings if is_first else [],
            "pending": review.pending,
            "outdated": review.outdated,
            "files": review.files,
        }
