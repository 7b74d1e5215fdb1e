# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse to overwrite a ``keepalived.conf`` that the role did not write, or lines that a user has added to it."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from ipaddress import ip_interface
from typing import Any

from ..._base.action import Action
from ..._base.problems import RefusalError
from ..._base.types import Model
from .lines import MARK, keepalived_own_lines

_PATHS = {"conf": "/etc/keepalived/keepalived.conf", "consumer": "/etc/systemd/system/cloudvip-vrrp.service"}
_MANUAL = "docs/operations.md, 'Take over VIPs that are served already'"


def is_marked(conf: str) -> bool:
    """Return whether the role has written this ``keepalived.conf``."""
    return MARK in conf.splitlines()


def check_foreign(found: Mapping[str, Any], planned: Collection[str] = ()) -> list[str]:
    """Raise RefusalError if the node has an active keepalived that this role did not set up. Return warnings.

    :param found: the result of the module `keepalived_info`
    :param planned: in check mode, the VIPs' addresses. A plan to take some over is made while that keepalived runs
    """
    if not found["work"]:
        return []
    served = [item for each in found["serves"] for item in _items(each)]
    if any(each in planned for each in served):
        lacking = ", ".join(each for each in served if each not in planned)
        return [
            f"This plan replaces a keepalived of somebody else. A run is refused until you have stopped it as in "
            f"{_MANUAL}." + (f" The inventory lacks: {lacking}." if lacking else "")
        ]
    lines = [
        "cloudvip_engine = 'keepalived': expected nodes without a keepalived of somebody else, but one "
        f"{found['work']} here. It serves:",
        *(f"  {served}" for served in found["serves"] or ["nothing that /etc/keepalived/keepalived.conf names"]),
        "The run would replace its configuration. Nothing was touched.",
        "- To keep it, set cloudvip_engine: pacemaker, which leaves keepalived alone.",
        "- To serve its addresses as VIPs, list them in cloudvip_vips, and end that keepalived in a way that leaves "
        f"them on the interfaces: see {_MANUAL}.",
        "- If nothing needs it any more, run on each node: systemctl disable --now keepalived",
    ]
    raise RefusalError("\n".join(lines))


def _items(served: str) -> list[str]:
    """Return the addresses of an entry of `serves` as the model writes them. Any other entry is returned whole."""
    try:
        return [str(ip_interface(each).ip) for each in served.partition(": ")[2].split(", ")]
    except ValueError:
        return [served]


def check_stoppable(task: Action, cause: str) -> None:
    """Raise RefusalError if the role's keepalived also runs instances or virtual servers from the user's files."""
    conf = task.command(["cat", _PATHS["conf"]])["stdout"]
    served = task.module_or_refuse("cloudvip.ha.keepalived_info", _PATHS)["serves"] if is_marked(conf) else []
    if theirs := [each for each in served if each.partition(": ")[0] + " {" not in conf.splitlines()]:
        raise RefusalError(
            f"{cause} would stop {'; '.join(theirs)}. Remove that from /etc/keepalived/conf.d first. "
            "Nothing was touched."
        )


def check_added_lines(node: str, conf: str, template: str) -> None:
    """Raise RefusalError if a user has added lines to the role's ``keepalived.conf``, which the run would remove."""
    if added := keepalived_own_lines({node: conf}, template):
        lines = [
            "/etc/keepalived/keepalived.conf has lines that are not from this playbook, and that it would remove. "
            "Nothing was touched.",
            *(f"- {line}" for line in added),
            "Move lines of a vrrp_instance to /etc/keepalived/conf.d/NAME-OF-THE-INSTANCE/own.conf, and blocks to",
            "/etc/keepalived/conf.d/own.conf. They stay there, and keepalived reads them from this run on.",
        ]
        raise RefusalError("\n".join(lines))


def check_renamed_groups(task: Action, model: Model, former: Mapping[str, Sequence[str]]) -> None:
    """Raise RefusalError if a group whose VIPs get another name has files of the user's, which nothing would read.

    :param former: the addresses of each group on the node
    """
    groups = {vip["address"]: group["name"] for group in model["groups"] for vip in group["vips"]}
    for old in sorted(former.keys() - set(groups.values())):
        if new := next((groups[address] for address in former[old] if address in groups), ""):
            source, target = (f"/etc/keepalived/conf.d/{name}" for name in (old, new))
            found = task.command(["find", source, "-maxdepth", "1", "-name", "*.conf", "!", "-name", "cloudvip.conf"])
            if files := found["stdout"].splitlines():
                raise RefusalError(
                    f"cloudvip_vips: the VIPs of group '{old}' are to be in '{new}', for which keepalived would not "
                    f"read {', '.join(files)}. On {task.node}, move that to {target}, or give it another ending than "
                    ".conf. Nothing was touched."
                )
