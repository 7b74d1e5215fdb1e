# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action verdict; see plugins/modules/verdict.py."""

from __future__ import annotations

import time
from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._base.rounds import pause, rounds
from ..plugin_utils._inventory.clusters import nodes_of
from ..plugin_utils._reports.answers import Cluster
from ..plugin_utils._reports.verdict import judge, left_out, report

# Seconds between two rounds.
_SHORTEST_PAUSE = 2


class ActionModule(Action):
    """Judges the clusters of a play by the answers of their nodes."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the report, the failure of each node, and the rounds that may follow."""
        hosts, strict, timeout = arguments["hosts"], arguments["strict"], arguments["timeout"]
        clusters = self._clusters(hosts, arguments["answers"], arguments["cloud"])
        reminders = [] if strict else left_out(clusters, arguments["expected"])
        began = arguments["began"] or time.monotonic()
        undecided: dict[str, Any] = {"began": began, "rounds": [], "report": [], "passed": [], "failures": {}}
        if self.check_mode and not strict:
            return {**undecided, "report": reminders, "passed": hosts}
        waited = time.monotonic() - began
        verdicts = [judge(cluster) for cluster in clusters]
        if healing := [verdict for verdict in verdicts if verdict.may_heal(waited, timeout)]:
            awaited = "; ".join(problem.text for verdict in healing for problem in verdict.problems)
            self._display.display(f"Waiting, {waited:.0f} of at most {timeout} s: {awaited[:300]}")
            time.sleep(min(pause(waited, _SHORTEST_PAUSE), timeout - waited))
            return {**undecided, "rounds": rounds(timeout, _SHORTEST_PAUSE)}
        lost = [host for host in arguments["expected"] if host not in hosts]
        names = dict.fromkeys(nodes_of(host, self.hostvars, self.variables["groups"])[0] for host in lost)
        unfinished = [name for name in names if name not in {cluster.name for cluster in clusters}]
        failures = {
            node: "\n".join([*verdict.lines(), verdict.result])
            for verdict in verdicts
            if verdict.fails(strict)
            for node in verdict.cluster.nodes
        }
        return {
            **undecided,
            "report": [*reminders, *report(verdicts, strict, unfinished)],
            "passed": [host for host in hosts if host not in failures],
            "failures": failures,
        }

    def _clusters(self, hosts: list[str], answers: str, cloud: str) -> list[Cluster]:
        clusters: dict[str, Cluster] = {}
        for host in hosts:
            asked = self.variable_of(host, answers)
            name, nodes = str(asked["cluster"]), list(asked["nodes"])
            absent = [node for node in nodes if node not in asked["present"]]
            cluster = clusters.setdefault(name, Cluster(name, nodes, absent))
            if cloud and self.in_play(asked["present"])[:1] == [host]:
                examined = self.variable_of(host, cloud, {})
                cluster.lacks, cluster.unexamined = examined.get("lacks", ()), examined.get("unexamined", "")
            if asked["ask"]:
                cluster.take(host, asked["answer"])
        return list(clusters.values())
