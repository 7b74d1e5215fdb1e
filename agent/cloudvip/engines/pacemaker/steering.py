# SPDX-License-Identifier: GPL-3.0-or-later
"""A planned move with Pacemaker, by a temporary location constraint."""

import math
import os
import time
from typing import Callable, Dict, List, Set, Tuple
from xml.etree import ElementTree

from cloudvip.base import process
from cloudvip.base.process import ProcessError
from cloudvip.engines.pacemaker import crm_mon
from cloudvip.engines.steering import MoveError, MoveProgress, Steering

# Seconds after which the move's constraint ceases to apply, in case this node dies before deleting it.
_LIFETIME = 60
_SECONDS = 10.0
_ALWAYS = ("INFINITY", "+INFINITY", "1000000")


class PacemakerSteering(Steering):
    """Moves a group with a temporary location constraint, from any node. The constructor raises MoveError to refuse.

    is_starting: returns whether a node has yet to prove the start of the group's units, which Pacemaker does not know.
    """

    def __init__(self, group: str, target: str, is_starting: Callable[[str], bool] = lambda _: False) -> None:
        self._group = group
        self._resource = "cloudvip-" + group
        self._constraint = "cloudvip.move." + group
        status = crm_mon.query()
        self.source = _node_of(status, self._resource)
        if not self.source:
            raise MoveError(f"no node holds group {group} at present; cloudvip status says why")
        services = status.findall(f"resources/group[@id='cloudvip.services.{group}']/resource")
        self._moving = [self._resource, *(s.get("id", "") for s in services if s.get("target_role") != "Stopped")]
        # The start of a disabled service would never be proved.
        self._is_starting = is_starting if 0 < len(services) == len(self._moving[1:]) else lambda _: False
        self._renew_at = math.inf
        self._failed_before = set(_failures(status))
        self.target = target if target == self.source else self._choose(status, target)

    def _choose(self, status: ElementTree.Element, wanted: str) -> str:
        """Return the target: `wanted`, or else the best other node. Raises MoveError if it cannot take over."""
        section = ElementTree.fromstring(_cibadmin("--query"))
        locations = section.findall(f"rsc_location[@rsc='{self._resource}']")
        # Up to version 0.8.0, a killed move leaves a constraint with an end date, which begin() would not remove.
        if any(c.get("id") == self._constraint and c.findall("rule/date_expression") for c in locations):
            self.end()
        preferred = {c.get("node") for c in locations if c.get("id") == self._resource + "-prefers"}
        others = [name for name in (n.get("name", "") for n in status.findall("nodes/node")) if name != self.source]
        reasons: List[str] = []
        for node in [wanted] if wanted else sorted(others, key=lambda name: name not in preferred):
            obstacles = [o for o in crm_mon.find_obstacles(status, node) if not o.groups or self._group in o.groups]
            found = [f"{o.text.replace('this node', node)} ({o.remedy})" for o in obstacles]
            if status.find(f"nodes/node[@name='{node}'][@shutdown='true']") is not None:
                found.append(f"{node} is shutting down")
            found += [
                f"the constraint {c.get('id')} keeps {self._resource} on {c.get('node')}"
                for c in locations
                if c.get("score") in _ALWAYS and c.get("node") not in (None, node)
            ]
            if not found:
                return node
            reasons += found
        raise MoveError(f"{wanted or 'no other node'} would {'not ' if wanted else ''}take over: " + _listed(reasons))

    def begin(self) -> None:
        """Pin the group to the target. Unlike `crm_resource --move`, this leaves the users' own constraints alone.

        The DC would judge an end date by its own clock. So the constraint needs an attribute of the target, whose next
        value all nodes' attrd already hold back for _LIFETIME. Only a new attribute is sure to be written at once.
        """
        name = self._constraint
        attribute = f"cloudvip-move-{self._group}-{os.urandom(4).hex()}"
        updater = ["attrd_updater", "--name", attribute, "--node", self.target]
        process.run([*updater, "--update", "1"], timeout=_SECONDS)
        process.run([*updater, "--update-both", "0", "--delay", str(_LIFETIME)], timeout=_SECONDS)
        location = ElementTree.Element("rsc_location", id=name, rsc=self._resource)
        rule = ElementTree.SubElement(location, "rule", id=name + ".rule", score="INFINITY")
        for part, key, value in (("lease", attribute, "1"), ("node", "#uname", self.target)):
            ElementTree.SubElement(rule, "expression", id=f"{name}.{part}", attribute=key, operation="eq", value=value)
        _cibadmin("--modify", "--allow-create", "--xml-text", ElementTree.tostring(location, "unicode"))
        self._renew_at = time.monotonic() + _LIFETIME / 4
        # The deletion replaces the 0 that is held back, so that no attribute remains.
        process.run([*updater, "--delete"], timeout=_SECONDS)

    def progress(self) -> MoveProgress:
        """Return the move's progress from crm_mon: where the resources run, and new failures on the target."""
        try:
            # If the constraint expired during a slow stop, the services would start again on the old holder.
            if time.monotonic() >= self._renew_at:
                self.begin()
            status = crm_mon.query()
        except ProcessError:
            return MoveProgress()
        places = {_node_of(status, name) for name in self._moving}
        failed = [
            (node, operation.rsplit("_", 2)[0], failure.get("exitreason") or failure.get("exitstatus"))
            for (node, operation, call), failure in _failures(status).items()
            if (node, operation, call) not in self._failed_before and operation.rsplit("_", 2)[0] in self._moving
        ]
        failures = [f"{name} has failed on {node}: {reason}" for node, name, reason in failed if node == self.target]
        holder = places.pop() if len(places) == 1 else ""
        # Only a service's first monitor shows that it runs.
        is_monitored = all(_is_monitored(status, name, holder) for name in self._moving[1:])
        is_starting = holder == self.target and self._is_starting(holder)
        is_busy = (is_starting and not failures) or bool(crm_mon.busy_resources(status))
        # Nodes on which a service fails take turns for ever. That is no progress.
        takes_turns = {self.source, self.target} <= {node for node, _name, _reason in failed}
        return MoveProgress(
            holder if is_monitored and not is_starting else "", _listed(failures), is_busy and not takes_turns
        )

    def end(self) -> None:
        """Delete the move's constraint. Resource stickiness then keeps the group where it is."""
        self._renew_at = math.inf
        _cibadmin("--delete", "--xml-text", f'<rsc_location id="{self._constraint}"/>')


def _cibadmin(*arguments: str) -> bytes:
    return process.run(["cibadmin", *arguments, "--scope", "constraints"], timeout=_SECONDS)


def _listed(texts: List[str]) -> str:
    return "; ".join(dict.fromkeys(texts))


def _node_of(status: ElementTree.Element, name: str) -> str:
    """Return the node on which a resource is fully started; empty if it is failed, stopped or on several nodes."""
    resource = status.find(f"resources//resource[@id='{name}']")
    if resource is None or resource.get("role") != "Started" or resource.get("failed") == "true":
        return ""
    nodes: Set[str] = {node.get("name", "") for node in resource.findall("node")}
    return nodes.pop() if len(nodes) == 1 else ""


def _is_monitored(status: ElementTree.Element, name: str, node: str) -> bool:
    """Return whether a resource's latest operation on a node is a recurring monitor that has passed."""
    history = status.findall(f"node_history/node[@name='{node}']/resource_history[@id='{name}']/operation_history")
    latest = sorted(history, key=lambda each: int(each.get("call", -1)))[-1:]
    return any(each.get("interval") and each.get("rc") == "0" for each in latest)


def _failures(status: ElementTree.Element) -> Dict[Tuple[str, str, str], ElementTree.Element]:
    """Return the failed operations in crm_mon's output, keyed by node, operation key and call ID."""
    return {(f.get("node", ""), f.get("op_key", ""), f.get("call", "")): f for f in status.findall("failures/failure")}
