# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action keepalived_plan; its documentation is in the module of that name."""

from __future__ import annotations

import json
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._engines.keepalived.instances import keepalived_first_groups, keepalived_instances


class ActionModule(Action):
    """Plans the role `keepalived` for a node, from what all nodes have registered."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan."""
        model, interval, adverts = arguments["model"], arguments["advert_int"], arguments["down_timer_adverts"]
        nodes = {node: self.hostvars[node] for node in arguments["nodes"]}
        features = [variables[arguments["features"]] for variables in nodes.values()]
        # In check mode, a new node has no keepalived.
        known = [found["keywords"] for found in features if found["version"]]
        delay = None if arguments["preempt_delay"] in (None, "") else arguments["preempt_delay"]
        instances = keepalived_instances(model, self.node, interval, adverts, delay, known)
        answers = {node: variables.get(arguments["statuses"], {}).get("stdout") for node, variables in nodes.items()}
        statuses = {node: json.loads(answer) for node, answer in answers.items() if answer}
        first = keepalived_first_groups(model, self.node, statuses)
        directories = ["", *(f"{group['name']}/" for group in model["groups"])]
        return {
            "instances": instances,
            "first_instances": [instance for instance in instances if instance["name"] in first],
            "own_files": [f"/etc/keepalived/conf.d/{directory}cloudvip.conf" for directory in directories],
            "handover": int(10 + interval * adverts),
        }
