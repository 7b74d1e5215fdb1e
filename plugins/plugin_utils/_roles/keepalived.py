# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The role `keepalived`."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .._base.problems import RefusalError
from .._engines.keepalived import owner
from .._engines.keepalived.instances import keepalived_first_groups, keepalived_instances
from .role import Role


class Keepalived(Role):
    """Three purposes only find out whose keepalived.conf the node has.

    `owner` refuses nothing, `foreign` the file of somebody else, and `added_lines` also ours with a person's lines.
    """

    name = "keepalived"

    def plan(self) -> dict[str, Any]:
        """Return the VRRP instances, from what all nodes have registered."""
        if self.purpose in ("owner", "foreign", "added_lines"):
            return {"is_foreign": self._is_foreign()}
        task, model = self.task, self.model
        interval, adverts = float(self.input("advert_int")), int(self.input("down_timer_adverts"))
        if self.purpose == "survey":
            # If another node knows fewer keywords, one of the two finds that its file differs.
            nodes, features = {}, [task.ask("cloudvip.ha.keepalived_features", {"keywords": self.internal("keywords")})]
        else:
            nodes = {node: task.hostvars[node] for node in self.internal("present_nodes")}
            features = [variables["__keepalived_features"] for variables in nodes.values()]
        # In check mode, a new node has no keepalived.
        known = [found["keywords"] for found in features if found["version"]]
        delay = self.input("preempt_delay")
        instances = keepalived_instances(model, task.node, interval, adverts, None if delay == "" else delay, known)
        answers = {node: variables.get("__keepalived_status", {}).get("stdout") for node, variables in nodes.items()}
        statuses = {node: json.loads(answer) for node, answer in answers.items() if answer}
        first = keepalived_first_groups(model, task.node, statuses)
        directories = ["", *(f"{group['name']}/" for group in model["groups"])]
        return {
            "instances": instances,
            "first_instances": [instance for instance in instances if instance["name"] in first],
            "own_files": [f"/etc/keepalived/conf.d/{directory}cloudvip.conf" for directory in directories],
            "handover": int(10 + interval * adverts),
        }

    def other_work(self) -> Iterator[str]:
        """Look for the module of SELinux."""
        if self.task.command(["sh", "-c", f"test ! -e /etc/selinux/config || ls -d {self.internal('selinux')}"])["rc"]:
            yield "SELinux confines keepalived"

    def _is_foreign(self) -> bool:
        task, path = self.task, self.internal("conf")["dest"]
        read = task.command(["sh", "-c", 'test ! -e "$1" || cat "$1"', "sh", path])
        if read["rc"] != 0:
            raise RefusalError(f"{path} cannot be read: {read['stderr']}")
        conf = read["stdout"]
        if self.purpose != "owner" and not owner.is_marked(conf):
            paths = {"conf": path, "consumer": self.internal("consumer_unit")}
            owner.check_foreign(task.ask("cloudvip.ha.keepalived_info", paths))
        if self.purpose == "added_lines":
            template = Path(task.variables["role_path"], "templates", "keepalived.conf.j2")
            owner.check_added_lines(task.node, conf, template.read_text(encoding="utf-8"))
        return bool(conf.strip()) and not owner.is_marked(conf)
