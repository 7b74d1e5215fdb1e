# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `keepalived`, and refuse to overwrite a foreign keepalived configuration."""

from __future__ import annotations

import json
import math
from collections.abc import Iterator
from functools import cached_property, partial
from pathlib import Path
from typing import Any

from .._base.action import Action
from .._base.problems import RefusalError
from .._base.types import Model
from .._engines.keepalived import owner
from .._engines.keepalived.instances import keepalived_first_groups, keepalived_instances
from .._engines.keepalived.transition import RunningKeepalived, plan_transition
from .._inventory.inputs import facts_of
from .role import Result, RolePlanner

# Seconds between keepalived's checks of the consumer.
_CHECK_INTERVAL = 2
# Fails unless keepalived runs. Prints the markers of the instances of which it is master, and the agent's claim files.
_RUNNING = "systemctl is-active --quiet keepalived.service && ip -brief -4 address show dev lo && ls /run/cloudvip"


class KeepalivedPlanner(RolePlanner):
    """Plans the VRRP instances, and detects whether this role has written the node's keepalived.conf."""

    name = "keepalived"

    def plan(self) -> dict[str, Any]:
        """Return the VRRP instances, based on the keepalived features and the status that every node has registered."""
        # A failed node has registered nothing. The role then applies this plan on no node.
        nodes = {node: self.task.hostvars[node] for node in self.task.in_play(self.internal("present_nodes"))}
        answers = {node: variables.get("__keepalived_status", {}).get("stdout") for node, variables in nodes.items()}
        statuses = {node: json.loads(answer) for node, answer in answers.items() if answer}
        return self._plan([variables["__keepalived_features"] for variables in nodes.values()], statuses)

    def final_plan(self) -> dict[str, Any]:
        """Return the VRRP instances for the keywords that this node's keepalived supports."""
        # Querying only this node is enough to detect drift: if another node supports fewer keywords, one of the two
        # nodes finds that its keepalived.conf differs.
        features = self.task.module_or_refuse(
            "cloudvip.ha.keepalived_features", {"keywords": self.internal("keywords")}
        )
        return self._plan([features], {})

    def transition(self) -> Result:
        """Return the steps from the running keepalived's instances to the planned ones: see `plan_transition`."""
        answer = self.task.command(["sh", "-c", _RUNNING])
        if answer["rc"] != 0 or self.task.check_mode:
            return {"needs_steps": False, "held": [], "first": [], "second": []}
        words = answer["stdout"].split()
        claimed = [group["name"] for group in self.model["groups"] if f"claimed-{group['name']}.json" in words]
        features = [self.task.variable_of(node, "__keepalived_features") for node in self.internal("present_nodes")]
        running = RunningKeepalived(self.conf, words, claimed)
        return plan_transition(self.model, running, partial(self._instances, features))

    def _instances(self, features: list[dict[str, Any]], model: Model) -> list[dict[str, Any]]:
        interval, adverts = float(self.input("advert_int")), int(self.input("down_timer_adverts"))
        # Ignore nodes without a keepalived version: in check mode, keepalived is not yet installed on a new node.
        known = [found["keywords"] for found in features if found["version"]]
        delay = self.input("preempt_delay")
        return keepalived_instances(model, self.task.node, interval, adverts, None if delay == "" else delay, known)

    def _plan(self, features: list[dict[str, Any]], statuses: dict[str, Any]) -> dict[str, Any]:
        task, model = self.task, self.model
        interval, adverts = float(self.input("advert_int")), int(self.input("down_timer_adverts"))
        instances = self._instances(features, model)
        first = keepalived_first_groups(model, task.node, statuses)
        directories = ["", *(f"{group['name']}/" for group in model["groups"])]
        # The consumer may hang or be away for 10 s more than the other nodes wait for a silent master.
        seconds = int(10 + interval * adverts)
        # The uptime is rounded down, and keepalived starts its timer shortly after it has reported its start.
        reload_delay = math.ceil(float(self.input("startup_delay"))) + 2
        return {
            "instances": instances,
            "first_instances": [instance for instance in instances if instance["name"] in first],
            "own_files": [f"/etc/keepalived/conf.d/{directory}cloudvip.conf" for directory in directories],
            "reload": {"delay": reload_delay, "timeout": reload_delay + 90},
            "handover": seconds,
            "consumer": {"timeout": seconds, "interval": _CHECK_INTERVAL, "fall": seconds // _CHECK_INTERVAL},
        }

    def other_work(self) -> Iterator[str]:
        """Yield a reason to run the role if the node has SELinux but lacks the role's SELinux policy module."""
        if self.task.command(["sh", "-c", f"test ! -e /etc/selinux/config || ls -d {self.internal('selinux')}"])["rc"]:
            yield "SELinux confines keepalived"

    def is_in_charge(self) -> bool:
        """Return whether this role has set up keepalived on the node. Other roles' planners may call this method."""
        self.task.load_role(self.name)
        return bool(self.task.command(["test", "-e", self.internal("consumer_unit")])["rc"] == 0)

    @cached_property
    def conf(self) -> str:
        """The content of the node's keepalived.conf, or an empty string if the file is missing."""
        path = self.internal("conf")["dest"]
        read = self.task.command(["sh", "-c", 'test ! -e "$1" || cat "$1"', "sh", path])
        if read["rc"] != 0:
            raise RefusalError(f"{path} cannot be read: {read['stderr']}")
        return str(read["stdout"])

    def ownership(self) -> Result:
        """Return in `is_foreign` whether the node has a keepalived.conf that this role has not written."""
        return {"is_foreign": bool(self.conf.strip()) and not owner.is_marked(self.conf)}

    def refuse_foreign(self) -> None:
        """Refuse to replace a keepalived that somebody else has set up."""
        if not owner.is_marked(self.conf):
            paths = {"conf": self.internal("conf")["dest"], "consumer": self.internal("consumer_unit")}
            owner.check_foreign(self.task.module_or_refuse("cloudvip.ha.keepalived_info", paths))


def plan_keepalived_transition(task: Action) -> Result:
    """Return the steps in which the node's running keepalived gets the planned VRRP instances."""
    return KeepalivedPlanner(task).transition()


def find_keepalived_owner(task: Action) -> Result:
    """Return in `is_foreign` whether somebody else has written the node's keepalived.conf."""
    return KeepalivedPlanner(task).ownership()


def refuse_foreign_keepalived(task: Action) -> Result:
    """Refuse a keepalived that somebody else has set up. Return `is_foreign` too."""
    role = KeepalivedPlanner(task)
    role.refuse_foreign()
    return role.ownership()


def preflight_keepalived(task: Action) -> Result:
    """Refuse a foreign keepalived, and refuse to overwrite lines that were added to keepalived.conf by hand."""
    role = KeepalivedPlanner(task)
    role.refuse_foreign()
    template = Path(task.variables["role_path"], "templates", "keepalived.conf.j2")
    owner.check_added_lines(task.node, role.conf, template.read_text(encoding="utf-8"))
    if former := facts_of([task.node], task.hostvars, {})[task.node].get("site", {}).get("groups"):
        owner.check_renamed_groups(task, role.model, former)
    return role.ownership()
