# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action verdict; see plugins/modules/verdict.py."""

from __future__ import annotations

import time
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._inventory.clusters import nodes_of
from ..plugin_utils._reports.verdict import Cluster, judge, report

# Seconds between two rounds.
_PAUSE = 2


class ActionModule(Action):
    """Judges the clusters of a play by the answers of their nodes."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the report, the failure of each node, and the nodes to ask again."""
        strict, timeout = arguments["strict"], arguments["timeout"]
        began = arguments["began"] or time.time()
        waited = time.time() - began
        verdicts = [judge(cluster) for cluster in self._clusters(arguments["hosts"], arguments["answers"])]
        healing = [verdict for verdict in verdicts if verdict.may_heal(waited, timeout)]
        if healing:
            awaited = "; ".join(p.text for verdict in healing for p in verdict.problems)
            self._display.display(f"Waiting, {waited:.0f} of at most {timeout} s: {awaited[:300]}")
            time.sleep(_PAUSE)
        judged = {verdict.cluster.name for verdict in verdicts}
        lost = [host for host in arguments["expected"] if host not in arguments["hosts"]]
        names = dict.fromkeys(nodes_of(host, self.variables["hostvars"], self.variables["groups"])[0] for host in lost)
        return {
            "began": began,
            "again": [node for verdict in healing for node in verdict.cluster.nodes],
            "report": report(verdicts, strict, [name for name in names if name not in judged]),
            "failures": {
                node: "\n".join([*verdict.lines(), verdict.result])
                for verdict in verdicts
                if verdict.fails(strict)
                for node in verdict.cluster.nodes
            },
        }

    def _clusters(self, hosts: list[str], answers: str) -> list[Cluster]:
        clusters: dict[str, Cluster] = {}
        for host in hosts:
            asked = self.variable_of(host, answers)
            name, nodes = str(asked["cluster"]), list(asked["nodes"])
            absent = [node for node in nodes if node not in asked["present"]]
            cluster = clusters.setdefault(name, Cluster(name, nodes, absent))
            if host in asked["present"]:
                cluster.take(host, asked["answer"])
        return list(clusters.values())
