# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `keepalived`, and refuse to overwrite a foreign keepalived configuration."""

from __future__ import annotations

import json
import math
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from .._base.action import Action
from .._base.paths import ROLES
from .._base.problems import RefusalError
from .._base.types import Model
from .._engines.keepalived import owner
from .._engines.keepalived.instances import keepalived_first_groups, keepalived_instances
from .._engines.keepalived.transition import RunningKeepalived, plan_transition
from .role import Result, RolePlanner

_TEMPLATE = ROLES / "keepalived/templates/keepalived.conf.j2"
# Seconds between keepalived's checks of the consumer.
_CHECK_INTERVAL = 2
# Fails unless keepalived runs. Prints the markers of the instances of which it is master, and the agent's claim files.
_RUNNING = "systemctl is-active --quiet keepalived.service && ip -brief -4 address show dev lo && ls /run/cloudvip"


class KeepalivedPlanner(RolePlanner):
    """Plans the VRRP instances."""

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
            "cloudvip.ha.keepalived_features", {"keywords": list(self.internal("keywords"))}
        )
        return self._plan([features], {})

    def _plan(self, features: list[dict[str, Any]], statuses: dict[str, Any]) -> dict[str, Any]:
        task = self.task
        model = self.model
        interval = float(self.input("advert_int"))
        adverts = int(self.input("down_timer_adverts"))
        instances = _instances(task.node, features, interval, adverts, self.input("preempt_delay"), model)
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
            yield "install the SELinux module for keepalived"

    def is_in_charge(self) -> bool:
        """Return whether this role has set up keepalived on the node. Other roles' planners may call this method."""
        self.task.load_role(self.name)
        return bool(self.task.command(["test", "-e", self.internal("consumer_unit")])["rc"] == 0)


def _instances(
    node: str, features: list[dict[str, Any]], interval: float, adverts: int, delay: Any, model: Model
) -> list[dict[str, Any]]:
    # Ignore new nodes that have no keepalived yet, unless check mode has predicted its version.
    known = [found["keywords"] for found in features if found["version"]]
    return keepalived_instances(model, node, interval, adverts, None if delay == "" else delay, known)


def _read(task: Action, path: str) -> str:
    """Return the content of a file on the node, or an empty string if the file is missing."""
    read = task.command(["sh", "-c", 'test ! -e "$1" || cat "$1"', "sh", path])
    if read["rc"] != 0:
        raise RefusalError(f"{path} cannot be read: {read['stderr']}")
    return str(read["stdout"])


def _ownership(text: str) -> Result:
    return {"is_foreign": bool(text.strip()) and not owner.is_marked(text)}


def _read_unless_foreign(task: Action, conf: str, consumer: str, model: Model | None) -> tuple[str, list[str]]:
    """Return the content of keepalived.conf, and warnings. Raises RefusalError for a keepalived of somebody else."""
    if owner.is_marked(text := _read(task, conf)):
        return text, []
    found = task.module_or_refuse("cloudvip.ha.keepalived_info", {"conf": conf, "consumer": consumer})
    groups = model["groups"] if model and task.check_mode else []
    return text, owner.check_foreign(found, {vip["address"] for group in groups for vip in group["vips"]})


def plan_keepalived_transition(
    task: Action,
    *,
    conf: str,
    model: Model,
    features: list[dict[str, Any]],
    advert_int: float,
    down_timer_adverts: int,
    preempt_delay: Any = None,
) -> Result:
    """Return the steps in which the node's running keepalived gets the planned VRRP instances.

    :param conf: the path of keepalived.conf on the node
    :param features: each node's result of the module `keepalived_features`
    :param advert_int: the seconds between two VRRP advertisements
    :param down_timer_adverts: how many advertisements a backup may miss before it becomes master
    :param preempt_delay: the seconds after which a preferred node takes its groups back; by default it never does
    """
    answer = task.command(["sh", "-c", _RUNNING])
    if answer["rc"] != 0 or task.check_mode:
        return {"needs_steps": False, "held": [], "first": [], "second": []}
    words = answer["stdout"].split()
    claimed = [group["name"] for group in model["groups"] if f"claimed-{group['name']}.json" in words]
    instances = partial(_instances, task.node, features, advert_int, down_timer_adverts, preempt_delay)
    return plan_transition(model, RunningKeepalived(_read(task, conf), words, claimed), instances)


def find_keepalived_owner(task: Action, *, conf: str) -> Result:
    """Return in `is_foreign` whether somebody else has written the node's keepalived.conf."""
    return _ownership(_read(task, conf))


def refuse_foreign_keepalived(task: Action, *, conf: str, consumer: str, model: Model | None = None) -> Result:
    """Refuse a keepalived that somebody else has set up. Return `is_foreign` too.

    :param consumer: the path of the unit file cloudvip-vrrp.service, which only this role writes
    """
    text, _warnings = _read_unless_foreign(task, conf, consumer, model)
    return _ownership(text)


def preflight_keepalived(
    task: Action,
    *,
    conf: str,
    consumer: str,
    model: Model | None = None,
    former: Mapping[str, Sequence[str]] | None = None,
) -> Result:
    """Refuse a foreign keepalived, and refuse to overwrite lines that were added to keepalived.conf by hand.

    :param former: the addresses of each VIP group that the node has now. With `model`, the step refuses to rename a
        group for which the user has files in conf.d
    """
    text, warnings = _read_unless_foreign(task, conf, consumer, model)
    owner.check_added_lines(task.node, text, _TEMPLATE.read_text(encoding="utf-8"))
    if model and former:
        owner.check_renamed_groups(task, model, former)
    return {**_ownership(text), "warnings": warnings} if warnings else _ownership(text)
