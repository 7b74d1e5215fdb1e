# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulate a node's failure with Pacemaker's scheduler and fencer, without changing the cluster."""

import copy
import re
from typing import Dict, Iterator, List, NamedTuple, Optional, Sequence, Set, Tuple
from xml.etree import ElementTree

from cloudvip.base import process
from cloudvip.base.findings import PLAYBOOK
from cloudvip.engines.pacemaker import crm_mon

_SECONDS = 15.0
_STARTED = re.compile(r"^[\s*]*(\S+)\s+\(.+?\):\s+Started (\S+)", re.MULTILINE)


class FailoverProblem(NamedTuple):
    """A problem that a simulated failover has found. is_vital: it affects VIPs, an essential service or disk data.

    groups: the VIP groups that a vital problem affects; empty for all.
    """

    text: str
    remedy: str
    is_vital: bool
    groups: Tuple[str, ...] = ()


class Scheduler:
    """Simulates failovers on a copy of the live CIB. status: the output of crm_mon. All methods raise ProcessError."""

    def __init__(self, status: ElementTree.Element, cib: Optional[ElementTree.Element] = None) -> None:
        self._status = status
        self._cib = crm_mon.parse(process.run(["cibadmin", "--query"], timeout=_SECONDS)) if cib is None else cib
        self._vips = {resource.get("id", "") for resource in crm_mon.vip_resources(status)}
        self._running: Dict[str, List[str]] = {}
        for resource in status.iter("resource"):
            name = resource.get("id", "")
            if name in self._vips or name.startswith(crm_mon.SERVICE):
                for node in resource.findall("node"):
                    self._running.setdefault(node.get("name", ""), []).append(name)

    def missing_ids(self, ids: Sequence[str]) -> List[str]:
        """Return the IDs among `ids` that are missing from the CIB's configuration."""
        present = {element.get("id") for element in self._cib.iterfind("configuration//*")}
        return [name for name in ids if name not in present]

    def revisions(self) -> Dict[str, Optional[str]]:
        """Return the VIP groups that have a resource in the CIB, each with its parameter `revision`."""
        parameters = (
            {pair.get("name"): pair.get("value") for pair in resource.iterfind("instance_attributes/nvpair")}
            for resource in self._cib.iterfind(".//primitive[@provider='cloudvip'][@type='vips']")
        )
        return {each.get("group") or "": each.get("revision") for each in parameters}

    def failover_problems(self, successor: str, is_fencing: bool) -> Iterator[FailoverProblem]:
        """Simulate the failure of each other active node, and yield what would keep `successor` from taking over."""
        disks = {crm_mon.SERVICE + agent.name for agent in crm_mon.agents(self._status)}
        for holder in sorted(set(self._running) - {successor}):
            simulation = self._simulate(holder, successor)
            if is_fencing:
                yield from self._unfenced(simulation, holder, not disks.isdisjoint(self._running[holder]))
            yield from self._stranded(simulation, holder, successor)

    def _simulate(self, failed: str, successor: str) -> str:
        cib = copy.deepcopy(self._cib)
        # Ban the failed node's resources from all nodes but the successor. The banned nodes still count for the quorum.
        others = {node.get("name", "") for node in self._status.findall("nodes/node")} - {failed, successor}
        for constraints in cib.iterfind("configuration/constraints"):
            for name, node in ((name, node) for name in self._running[failed] for node in others):
                ban = {"id": f"cloudvip.simulated.{len(constraints)}", "rsc": name, "node": node, "score": "-INFINITY"}
                ElementTree.SubElement(constraints, "rsc_location", ban)
        command = ["crm_simulate", "--xml-pipe", "--simulate", "--node-fail", failed]
        return process.run(command, ElementTree.tostring(cib), _SECONDS).decode("utf-8", "replace")

    def _stranded(self, simulation: str, holder: str, successor: str) -> Iterator[FailoverProblem]:
        revised = re.split("Revised cluster status:", simulation, flags=re.IGNORECASE)[-1]
        stranded = set(self._running[holder]) - {name for name, node in _STARTED.findall(revised) if node == successor}
        if stranded:
            groups = {group for name, group in crm_mon.vital_resources(self._status).items() if name in stranded}
            text = f"if {holder} failed, Pacemaker would not start {', '.join(sorted(stranded))} on this node"
            yield FailoverProblem(text, self._remedy(stranded, holder), bool(groups), tuple(sorted(groups)))

    def _remedy(self, stranded: Set[str], holder: str) -> str:
        """Return the command that shows the users' constraints on the stranded resources, or else the scores."""
        groups = (g for g in self._status.findall("resources/group") if any(r.get("id") in stranded for r in g))
        concerned = {*stranded, *(group.get("id") for group in groups)}
        constraints = [
            each.get("id", "")
            for each in self._cib.iterfind("configuration/constraints/*")
            if concerned.intersection(each.attrib.values()) and not each.get("id", "").startswith("cloudvip")
        ]
        if constraints:
            return crm_mon.review_advice(constraints)
        return f"{PLAYBOOK}; if that does not help: crm_simulate --live-check --run --show-scores --node-fail {holder}"

    def _unfenced(self, simulation: str, holder: str, has_disk: bool) -> Iterator[FailoverProblem]:
        # The scheduler assumes that fencing succeeds, so ask the fencer whether a device can fence the holder.
        devices = crm_mon.parse(process.run(["stonith_admin", "--list", holder, "--output-as=xml"], timeout=_SECONDS))
        if devices.find(".//item") is None or self._cib.find(".//primitive[@class='stonith']") is None:
            change = f"crm_resource --resource {crm_mon.DEVICE}"
            enable = f"{change} --meta --delete-parameter target-role; {change} --clear"
            text = f"this node has no device that fences {holder}: {crm_mon.DEVICE} is deleted, disabled or banned"
            yield FailoverProblem(text, PLAYBOOK if self.missing_ids([crm_mon.DEVICE]) else enable, has_disk)
        elif not re.search(rf"Fence \(\w+\) {re.escape(holder)}\s", simulation):
            harm = ", so a disk could run on two nodes" if has_disk else ""
            yield FailoverProblem(
                f"Pacemaker would not fence {holder}{harm}: is stonith-enabled false?", PLAYBOOK, has_disk
            )
