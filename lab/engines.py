# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's access to Pacemaker and keepalived: detect the engine, read its health, and request a move."""

from __future__ import annotations

import re
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import ClassVar, Protocol

from lab.control import LabError
from lab.shell import Exec, attempt


@dataclass(frozen=True)
class View:
    """The cluster state that Pacemaker or keepalived reports. `serving` lists the nodes that it says hold VIPs."""

    problems: tuple[str, ...]
    serving: frozenset[str]


class Engine(Protocol):
    """A cluster engine. `evidence` maps a file name to the command whose output is saved there after a failure."""

    name: ClassVar[str | None]
    evidence: ClassVar[Mapping[str, Sequence[str]]]

    def whole(self, nodes: Sequence[str], /) -> bool:
        """Return whether all nodes are cluster members.

        Asks every node, because one that was frozen has a stale view.
        """
        ...

    def view(self, nodes: Sequence[str]) -> View:
        """Return the problems and the serving nodes that the engine reports on these nodes."""
        ...

    def move(self, node: str) -> None:
        """Ask the engine to move the resources of `node` to any other node. Raises LabError."""
        ...

    def settle(self, node: str) -> None:
        """Remove the location constraints that `move` has created. Works on any node. Raises LabError."""
        ...


_CRM_MON = ("crm_mon", "--one-shot", "--include=all", "--output-as=xml")


class Pacemaker:
    name: ClassVar[str | None] = "pacemaker"
    evidence: ClassVar[Mapping[str, Sequence[str]]] = {"crm_mon.xml": _CRM_MON, "cib.xml": ("cibadmin", "--query")}

    def __init__(self, exec_on: Exec) -> None:
        self._exec = exec_on
        self._moved: list[str] = []

    def whole(self, nodes: Sequence[str]) -> bool:
        views = (attempt(self._exec, n, _CRM_MON) for n in nodes)
        return all(view is not None and all_online(view) and not _is_fencing(view) for view in views)

    def view(self, nodes: Sequence[str]) -> View:
        views = {n: attempt(self._exec, n, _CRM_MON) for n in nodes}
        # A manual move leaves a Pacemaker location constraint. The health check reports it as a problem until it is
        # removed.
        query = ("cibadmin", "--query", "--scope", "constraints")
        constraints = next((c for n in nodes if (c := attempt(self._exec, n, query)) is not None), None)
        serving = {
            node.get("name", "")
            for text in views.values() if text
            for resource in ET.fromstring(text).iter("resource")
            for node in resource.iter("node")
        }  # fmt: skip
        return View(tuple(_crm_problems(views, constraints)), frozenset(serving))

    def move(self, node: str) -> None:
        for resource in active_resources(self._exec(node, _CRM_MON), node):
            self._moved.append(resource)
            self._exec(node, ["crm_resource", "--resource", resource, "--move"])

    def settle(self, node: str) -> None:
        while self._moved:
            self._exec(node, ["crm_resource", "--resource", self._moved[0], "--clear"])
            del self._moved[0]


def active_resources(crm_mon: str, node: str) -> list[str]:
    """The resources that run on `node` and can be moved: primitives and groups, without clones and fence devices."""
    resources = ET.fromstring(crm_mon).find("resources")
    if resources is None:
        return []
    return [
        element.attrib["id"]
        for element in resources
        if element.tag in ("resource", "group")
        and not element.get("resource_agent", "").startswith("stonith:")
        and any(n.get("name") == node for n in element.iter("node"))
    ]


def all_online(crm_mon: str) -> bool:
    """Whether every node of the cluster is a full member of it."""
    nodes = ET.fromstring(crm_mon).findall("nodes/node")
    return bool(nodes) and all(
        (n.get("online"), n.get("pending"), n.get("unclean")) == ("true", "false", "false") for n in nodes
    )


def _is_fencing(crm_mon: str) -> bool:
    """Whether fencing is pending. A node that returns during the fencing delay is online, but will be fenced."""
    return ET.fromstring(crm_mon).find("fence_history/fence_event[@status='pending']") is not None


def _crm_problems(views: Mapping[str, str | None], constraints: str | None) -> Iterator[str]:
    for node_name, text in views.items():
        if text is None:
            yield f"{node_name}: the cluster's state cannot be read"
            continue
        if not all_online(text):
            yield f"{node_name} does not see all nodes online"
        root = ET.fromstring(text)
        dc = root.find("summary/current_dc")
        if dc is None or dc.get("with_quorum") != "true":
            yield f"{node_name} sees no quorum"
        for resource in root.iter("resource"):
            on = [n.get("name") for n in resource.iter("node")]
            bad = [k for k in ("failed", "blocked", "orphaned", "failure_ignored") if resource.get(k) == "true"]
            if resource.get("role") != "Started" or len(on) != 1 or resource.get("pending") or bad:
                state = " ".join(filter(None, [resource.get("role"), resource.get("pending"), *bad]))
                yield f"{node_name} sees {resource.get('id')} {state} on {', '.join(map(str, on)) or 'no node'}"
        for failure in root.iter("failure"):
            yield f"{node_name} sees a failed action: {failure.get('op_key')} on {failure.get('node')}"
        for history in root.iter("resource_history"):
            if history.get("fail-count", "0") != "0":
                yield f"{node_name} sees a fail count of {history.get('fail-count')} for {history.get('id')}"
    if not constraints:
        return
    for constraint in ET.fromstring(constraints):
        if constraint.get("id", "").startswith("cli-"):
            yield f"constraint {constraint.get('id')} is left"


_VRRP_JOURNAL = ("journalctl", "--no-pager", "--output=cat", "--identifier=Keepalived_vrrp")
_VRRP_STATE = re.compile(r"^\(([^)]+)\):? entering (\w+) state", re.IGNORECASE | re.MULTILINE)


class Keepalived:
    name: ClassVar[str | None] = "keepalived"
    evidence: ClassVar[Mapping[str, Sequence[str]]] = {"keepalived.conf": ("cat", "/etc/keepalived/keepalived.conf")}

    def __init__(self, exec_on: Exec) -> None:
        self._exec = exec_on

    def whole(self, nodes: Sequence[str]) -> bool:
        return not self.view(nodes).problems

    def view(self, nodes: Sequence[str]) -> View:
        states = {n: self.states(n) for n in nodes}
        serving = frozenset(n for n, instances in states.items() if instances and "MASTER" in instances.values())
        return View(tuple(_vrrp_problems(states)), serving)

    def states(self, node: str) -> dict[str, str] | None:
        """Return each VRRP instance's state, or None if keepalived does not run or the node is unreachable."""
        # Check that keepalived still runs after reading the journal, because the journal also has the last VRRP state
        # of a keepalived that has stopped.
        journal = attempt(self._exec, node, _VRRP_JOURNAL)
        conf = attempt(self._exec, node, self.evidence["keepalived.conf"])
        if journal is None or conf is None or running(node, self._exec) != self.name:
            return None
        # Only consider the configured VRRP instances: the journal also has the last state of an instance that was
        # removed from the configuration.
        return {name: state for name, state in vrrp_states(journal).items() if f"vrrp_instance {name} " in conf}

    def move(self, node: str) -> None:
        # Move the VIPs by restarting keepalived. A stopping master notifies its peers at once, and with nopreempt it
        # does not take the VIPs back after the restart.
        self._exec(node, ["systemctl", "restart", "keepalived"])

    def settle(self, node: str) -> None:
        """Do nothing: a move with keepalived leaves no constraint."""


def vrrp_states(journal: str) -> dict[str, str]:
    """Return the last state that keepalived has logged for each VRRP instance."""
    return {instance: state.upper() for instance, state in _VRRP_STATE.findall(journal)}


def _vrrp_problems(states: Mapping[str, Mapping[str, str] | None]) -> Iterator[str]:
    for node, instances in states.items():
        if instances is None:
            yield f"{node}: keepalived does not run, or cannot be asked"
            continue
        for instance, state in instances.items():
            if state == "FAULT":
                yield f"{node}: {instance} is in state FAULT"
    for instance in sorted({i for instances in states.values() for i in instances or ()}):
        for node, instances in states.items():
            if instances is not None and instance not in instances:
                yield f"{node}: {instance} has no state"
        masters = [n for n, instances in states.items() if instances and instances.get(instance) == "MASTER"]
        if len(masters) != 1:
            yield f"{instance} is MASTER on {', '.join(masters) or 'no node'}"


class NoEngine:
    """A null object for nodes that run no cluster engine."""

    name: ClassVar[str | None] = None
    evidence: ClassVar[Mapping[str, Sequence[str]]] = {}

    def whole(self, *_: object) -> bool:
        """Return True: without an engine, there is no membership to wait for."""
        return True

    def view(self, nodes: Sequence[str]) -> View:
        return View((f"none of {', '.join(nodes)} runs a cluster engine",), frozenset())

    def move(self, node: str) -> None:
        raise LabError(f"{node} runs no engine that the lab can ask for a move (looked for {', '.join(ENGINES)})")

    def settle(self, node: str) -> None:
        """Do nothing: without an engine, there are no moves."""


ENGINES: Mapping[str, Callable[[Exec], Engine]] = {"pacemaker": Pacemaker, "keepalived": Keepalived}


def running(node: str, exec_on: Exec) -> str | None:
    """Return the name of the cluster engine that runs on a node, or None if none does or the node is unreachable."""
    # systemctl fails if none of the units is active.
    states = attempt(exec_on, node, ["systemctl", "is-active", *ENGINES]) or ""
    return next((name for name, state in zip(ENGINES, states.split(), strict=False) if state == "active"), None)


def find(nodes: Sequence[str], exec_on: Exec) -> Engine:
    """Return the cluster engine (Pacemaker or keepalived) of the first of these nodes that runs one."""
    return next((ENGINES[name](exec_on) for n in nodes if (name := running(n, exec_on))), NoEngine())
