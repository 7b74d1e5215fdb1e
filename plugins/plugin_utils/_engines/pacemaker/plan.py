# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the work of the role `pacemaker` on one node, from the results of `pacemaker_info` on all nodes."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._pacemaker.totem import RELOADED
from ..._base.problems import RefusalError
from ..._base.types import Model
from . import corosync, new_key, out_of_service, votes
from .membership import NodeState, pacemaker_membership
from .node_ids import corosync_ids

# Milliseconds. The agent continues a claim after a freeze this long, so no other node may take over within that time.
TOLERATED_FREEZE = 1000
# Extract the same settings from corosync-cmapctl and from corosync.conf, to detect a missed reload.
_RELOADED = "|".join(["token|consensus|knet_ping_interval|knet_ping_timeout|ring0_addr|host|exec_holder", *RELOADED])
_RUNNING_KEYS = re.compile(rf"\.({_RELOADED}) \(\w+\) = (.+)")
_IN_FILE = re.compile(rf"^ +({_RELOADED}): (.+)", re.MULTILINE)
# Extracts the addresses of the nodes and the quorum device, from corosync.conf or from corosync-cmapctl.
_PEERS = re.compile(r"\b(?:ring0_addr|host)(?::| \(str\) =) (.+)")


class PacemakerCluster:
    """The Pacemaker and corosync state of a cluster's reachable nodes, from which each node's work is planned.

    :param states: node -> the result of ``pacemaker_info``
    :param mark: a text in every ``corosync.conf`` that the role has written
    :param leaving: a node that the same run removes
    :param device: the address of the model's quorum device
    """

    def __init__(
        self, model: Model, states: Mapping[str, NodeState], mark: str, leaving: str = "", device: str = ""
    ) -> None:
        """Determine the membership, and collect in `problems` the reasons to refuse the run."""
        self._model = model
        self._states = states
        self._leaving = leaving
        self._membership = pacemaker_membership(states, model, mark, leaving, device)
        self.problems: list[str] = self._membership["problems"]
        members = {node: states[node] for node in self._membership["members"]}
        self._out_of_service = out_of_service.out_of_service(members)
        self._stopped = [node for node in self._out_of_service if not out_of_service.runs(states[node])]
        self._is_forced = any(map(votes.is_forced, members.values()))
        self._lacks_quorum = all(map(votes.lacks_quorum, states.values()))
        self._needs_device = any(map(votes.depends_on_device, members.values()))
        has_absent = not set(model.get("nodes", ())) <= set(states)
        reload_costs_quorum = self._is_forced or self._needs_device
        self._new_key = new_key.steps(members, has_absent, reload_costs_quorum)
        if model["engine"] == "pacemaker":
            self.problems += new_key.problems(members, not (has_absent or leaving or reload_costs_quorum))
            self.problems += out_of_service.problems(members, self._stopped, model)
            self.problems += self._quorum_problems(device)
            self.problems += [] if leaving else self._lost_quorum_problems(device)

    def _lost_quorum_problems(self, device: str) -> list[str]:
        """Refuse a run that cannot bring the quorum back: only absent nodes are missing, and the members stay."""
        absent = [node for node in self._model.get("nodes", ()) if node not in self._states]
        states = self._states.values()
        are_together = all(votes.members_seen(state) == len(states) for state in states)
        if not (absent and self._lacks_quorum and are_together):
            return []
        wanted = set(filter(None, [device, *self._model["addresses"].values()]))
        if any(set(_PEERS.findall(state["running"])) != wanted for state in states):
            return []
        return [
            f"The cluster has no quorum, so Pacemaker would apply no change. Bring {', '.join(absent)} back; or, if "
            f"they are off, first run this on {next(iter(self._states))}: cloudvip maintenance off --force\n"
            "Nothing was touched."
        ]

    def _quorum_problems(self, device: str) -> list[str]:
        """Refuse new peers, which need a reload or a restart of corosync-qdevice, if that would cost the quorum."""
        running = [state["running"] for state in self._states.values() if state["running"]]
        known = {address for text in running for address in _PEERS.findall(text)}
        if self._needs_device and device and device not in known:
            cause = "this run changes the quorum device, and the cluster has quorum only with the present one's vote"
        elif self._is_forced and not known.issuperset(filter(None, [device, *self._model["addresses"].values()])):
            cause = "this run adds a node or a quorum device, which would end the forced quorum"
        else:
            return []
        return [
            f"The VIPs would stop: {cause}. Bring the missing nodes back, or first remove dead ones in a run of their "
            "own. If only one node lives, keep a dead one in hosts.yml and in cloudvip_absent_nodes for that run, and "
            "replace it in the next. Nothing was touched."
        ]

    def _postpones_reload(self, conf: str) -> bool:
        """Return whether a reload has to wait until the missing nodes are back or removed."""
        running = [state["running"] for state in self._states.values() if state["running"]]
        peers = set(_PEERS.findall(conf))
        if all(set(_PEERS.findall(text)) == peers for text in running):
            return self._is_forced or self._needs_device
        # In a pair, one node keeps the quorum.
        return self._is_forced and len(peers) > 2 and 2 * len(running) <= len(peers)

    def membership_of(self, node: str) -> dict[str, Any]:
        """Return a node's membership state: who owns its cluster, and whether the authkey must be distributed."""
        members = self._membership["members"]
        own = node in self._membership["own"]
        return {
            "is_own": own,
            "has_foreign_conf": self._states[node]["conf"] != "" and not own,
            "is_in_charge": node in self._membership["deciding"],
            "outdated": self._membership["outdated"],
            "members": members,
            "is_running_member": node in members and self._states[node]["running"] != "",
            "is_out_of_service": node in self._out_of_service,
            "serving": [name for name in self._states if name not in self._stopped] or list(self._states),
            "needs_key": not set(self._states) <= set(members),
            "key_source": [*members, *self._states][0],
            "new_key": self._new_key,
            "uses_device": any("quorum.device." in state["running"] for state in self._states.values()),
        }

    def check_left(self) -> None:
        """Raise RefusalError if the leaving node is still online, because it would go on as a separate cluster."""
        for running in (state["running"] for state in self._states.values()):
            online = corosync.online(running)
            if any(node.name == self._leaving and node.number in online for node in corosync.running_members(running)):
                raise RefusalError(
                    f"pacemaker_leaving_node = '{self._leaving}': expected a node whose corosync has stopped. "
                    "Run the entry point leave there first. Nothing was touched."
                )

    def running_settings(self) -> list[str]:
        """Return the settings of each member whose corosync runs, as corosync-cmapctl prints them."""
        return [text for node in self._membership["members"] if (text := self._states[node]["running"])]

    def node_ids(self) -> dict[str, int]:
        """Return each node's id: the one in the members' corosync.conf, or a free one. Raises RefusalError."""
        model = self._model
        device = bool(model.get("quorum_device"))
        return corosync_ids(model["nodes"], device=device, addresses=model["addresses"], **self._membership["corosync"])

    def work_on(self, node: str, conf: str) -> dict[str, Any]:
        """Return the node's work besides packages, files and units, given its new corosync.conf in `conf`."""
        state = self._states[node]
        # An earlier run may have been interrupted after writing corosync.conf and before reloading corosync.
        missed_reload = state["running"] != "" and (
            set(_RUNNING_KEYS.findall(state["running"])) != set(_IN_FILE.findall(state["conf"]))
        )
        # Ignore changed comments, because a reload also restarts corosync-qdevice.
        needs_reload = missed_reload or _settings(conf) != _settings(state["conf"])
        is_postponed = needs_reload and self._postpones_reload(conf)
        needs_qdevice = bool(self._model.get("quorum_device")) or state["services"]["corosync-qdevice"]["enabled"]
        is_suspended = bool(self._model.get("quorum_device")) and votes.has_suspended_device(state)
        reasons = {
            "join the corosync cluster": node not in self._membership["members"],
            "change the key of corosync": bool(self._new_key),
            "check that corosync has read its file": missed_reload,
            "check the quorum device": needs_qdevice,
            "restore the quorum, which no node has": self._lacks_quorum,
            "stop and disable keepalived.service": state["services"]["cloudvip-vrrp"]["installed"],
        }
        return {
            "missed_reload": missed_reload and not is_postponed,
            "needs_reload": needs_reload and not is_postponed,
            "postpones_reload": is_postponed,
            "may_restart_qdevice": not self._needs_device,
            # During a change of the key, the members' files may differ, and a reload would split the cluster.
            "only_removes_node": not self._new_key
            and all(self._only_removes_node(each["running"], conf) for each in self._states.values()),
            "needs_qdevice": needs_qdevice and not is_suspended,
            "pcs_hosts": [word for name in self._states for word in (name, f"addr={self._model['addresses'][name]}")],
            "reasons": [reason for reason, holds in reasons.items() if holds],
        }

    def _only_removes_node(self, running: str, conf: str) -> bool:
        """Return whether the new `conf` only removes the leaving node. A new peer would need keys and ports first."""
        leaving = {node.address for node in corosync.running_members(running) if node.name == self._leaving}
        return bool(leaving) and set(_PEERS.findall(running)) - leaving == set(_PEERS.findall(conf))


def without_pacemaker(model: Model) -> Model:
    """Return the model for checking whether Pacemaker may stop. If it names no new engine, this is a teardown."""
    return {**model, "engine": "none"} if model["engine"] == "pacemaker" else model


def _settings(conf: str) -> list[str]:
    return re.sub(r"#.*", "", conf).split()


def check_shell(shell: str, shells: Sequence[str], has_password: bool, distribution: str) -> None:
    """Raise RefusalError if the platform lacks `pacemaker_shell`, or a pcs password is set for another shell."""
    if shell == "pcs" or (shell in shells and not has_password):
        return
    why = "as pacemaker_pcs_password is set"
    lines = "one of the two lines"
    if shell not in shells:
        why = f"the only one that {distribution} has"
        lines = "the line"
    raise RefusalError(
        f"pacemaker_shell = '{shell}': expected pcs, {why}. Write pacemaker_shell: pcs, or remove {lines}. "
        "Nothing was touched."
    )


def check_absent(absent: Sequence[str], listed: str) -> None:
    """Raise RefusalError if a node that is listed as absent is online. It would get the new CIB but no new config.json.

    :param listed: the output of ``crm_node --list``
    """
    online = [node for node in re.findall(r"^\d+ (\S+) member", listed, re.MULTILINE) if node in absent]
    if online:
        pronoun = "it" if len(online) == 1 else "them"
        raise RefusalError(
            f"cloudvip_absent_nodes = {', '.join(online)}: expected nodes that are down. This run cannot reach "
            f"{pronoun}, but the cluster can, and may have VIPs there. Power {pronoun} off, or see why SSH fails. "
            "Nothing was touched."
        )


def consensus(token: int, wanted: int) -> int:
    """Return corosync's consensus timeout in milliseconds: the wanted one, unless a node would be replaced too soon."""
    return max(wanted, TOLERATED_FREEZE + 1 - token)
