# SPDX-License-Identifier: GPL-3.0-or-later
"""Track the faults injected into a two-node cluster, and predict which nodes should be able to serve the VIPs.

The prediction never queries the real cluster.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Literal

from lab.app import Behaviour
from lab.control import Act, Direction

EngineName = Literal["keepalived", "pacemaker"]
Phase = Literal["slow-start", "slow-stop"]
Action = Literal[
    "kill", "stop", "freeze", "hang", "linkdown", "revive", "partition", "reconnect", "break cloud", "mend cloud",
    "stop proxy", "start proxy", "break service", "mend service", "crash service", "poll status", "end polling",
    "maintenance on", "stop engine", "maintenance off", "maintenance off --force",
    "add VIP", "change router ID", "move", "kill move", "kill move --stand-aside", "repair",
    "break files", "mend files", "deny claims", "allow claims", "cut uplink", "mend uplink", "reset damping", "verdict",
    "fail over", "lose a link on both nodes", "lose a link beside a stale node",
]  # fmt: skip
LOST_LINKS: tuple[Action, ...] = ("lose a link on both nodes", "lose a link beside a stale node")
"""The actions in which a link of some VIPs goes and returns, and a move would gain nothing."""
Defect = Literal[
    "a stopped health service", "a frozen health service", "a full /run", "an old failed start", "an old failed claim"
]
"""A defect of a standby that excuses it from nothing. The cause of an old failure has been repaired."""
MENDS: Mapping[Action, Action] = {
    "break files": "mend files", "deny claims": "allow claims", "cut uplink": "mend uplink",
}  # fmt: skip
"""Maps each fault that clients do not notice while it is on the standby node to the action that repairs it."""


@dataclass(frozen=True)
class Step:
    """One fault, repair or admin action in a generated test sequence.

    `node` is 0 for the node that held the VIPs when the current series of faults began, and 1 for its peer. `seconds`
    is the pause after the action if no node can serve the VIPs. `fault` is the parameter of the action `break cloud`,
    and `behaviour` that of `break service`. With `during`, the action happens while a planned move is slowly starting
    or stopping the clustered service. `fail over` gives the standby its `defect`, breaks the holder's link, and ends
    both.
    """

    action: Action
    node: int = 0
    seconds: float = 0.0
    direction: Direction = "both"
    fault: Mapping[str, Any] = field(default_factory=dict)
    behaviour: Behaviour = "failing-start"
    during: Phase | None = None
    defect: Defect = "a full /run"

    def __str__(self) -> str:
        details: list[str] = [self.direction] if self.action == "partition" else []
        details += [self.behaviour] if self.action == "break service" else []
        details += [f"despite {self.defect}"] if self.action == "fail over" else []
        details += [f"during a {self.during}"] if self.during else []
        return " ".join([self.action, *details, *(f"{key}={value}" for key, value in self.fault.items())])


@dataclass
class Node:
    """The faults currently injected into one node. `missed` lists the configuration changes made while it was off."""

    fault: Act | None = None
    proxy_stopped: bool = False
    service_broken: bool = False
    latent: set[Action] = field(default_factory=set)
    polling: bool = False
    maintenance: bool = False
    engine_stopped: bool = False
    lacks_quorum: bool = False
    may_hold_down: bool = False
    missed: tuple[Action, ...] = ()

    @property
    def is_off(self) -> bool:
        return self.fault in ("kill", "stop")

    @property
    def works(self) -> bool:
        """Whether the node's machine, links, cloud permission, proxy and service are all free of injected faults."""
        return not (self.fault or self.proxy_stopped or self.service_broken or self.latent)

    @property
    def could_serve(self) -> bool:
        return self.works and not (self.maintenance or self.lacks_quorum or self.may_hold_down)


@dataclass
class Model:
    """The faults currently injected into a two-node cluster, its network and its cloud."""

    engine: EngineName
    nodes: tuple[Node, Node] = field(default_factory=lambda: (Node(), Node()))
    partitioned: bool = False
    cloud_fault: Mapping[str, Any] = field(default_factory=dict)

    @property
    def connected(self) -> bool:
        """Whether Pacemaker or keepalived runs on both nodes, and the nodes can reach each other."""
        return not self.partitioned and not any(node.fault or node.engine_stopped for node in self.nodes)

    @property
    def has_stale_node(self) -> bool:
        return any(node.missed for node in self.nodes)

    def servers(self) -> list[int]:
        """Return the nodes that should be able to serve the VIPs. If the list is empty, an outage is acceptable.

        A fault of the cloud's API makes an outage acceptable, unless it ends after one or two requests. Nodes with an
        outdated configuration are left out if an up-to-date node can serve.
        """
        if self.cloud_fault and self.cloud_fault.get("count") not in (1, 2):
            return []
        able = [index for index, node in enumerate(self.nodes) if node.could_serve]
        return [index for index in able if not self.nodes[index].missed] or able

    def apply(self, step: Step) -> None:
        """Update the tracked faults with a step's effect.

        Before a `repair` step, apply the steps that `repairs` yields.
        """
        if self.partitioned:
            # During a partition, either node may lose the VIPs to the other. It then refuses to take them back until it
            # sees its peer again.
            for node in self.nodes:
                node.may_hold_down |= not node.is_off
        self._record(step, self.nodes[step.node], self.nodes[1 - step.node])
        if self.connected:
            for node in self.nodes:
                node.lacks_quorum = node.may_hold_down = False

    def _record(self, step: Step, node: Node, peer: Node) -> None:
        has_votes = self.engine == "pacemaker"
        if step.action in ("kill", "stop", "linkdown"):
            # When the node is revived, all of its links come up, which also ends the fault `cut uplink`.
            node.latent.discard("cut uplink")
        elif step.action in MENDS:
            node.latent.add(step.action)
        node.latent = {fault for fault in node.latent if MENDS[fault] != step.action}
        match step.action:
            case "kill" | "stop":
                node.fault = step.action
                node.proxy_stopped = node.service_broken = node.polling = node.may_hold_down = False
                # corosync's wait_for_all gives no quorum to a node that has not seen its peer since it started.
                node.lacks_quorum = has_votes
                node.engine_stopped = node.maintenance and not has_votes
            case "freeze" | "hang":
                node.fault = step.action
                # A frozen node that resumes may find that its peer has taken the VIPs. As after a partition, it then
                # refuses them until it sees the peer.
                node.may_hold_down = True
            case "linkdown":
                node.fault = step.action
            case "revive":
                node.fault = None
            case "partition" | "reconnect":
                self.partitioned = step.action == "partition"
            case "break cloud" | "mend cloud":
                self.cloud_fault = step.fault
            case "stop proxy" | "start proxy":
                node.proxy_stopped = step.action == "stop proxy"
            case "break service" | "mend service":
                node.service_broken = step.action == "break service"
            case "poll status" | "end polling":
                node.polling = step.action == "poll status"
            case "maintenance on":
                node.maintenance = True
                node.engine_stopped = not has_votes
            case "stop engine":
                node.engine_stopped = node.lacks_quorum = True
            case "maintenance off":
                node.maintenance = node.engine_stopped = False
            case "maintenance off --force":
                node.maintenance = node.engine_stopped = node.lacks_quorum = node.may_hold_down = False
            case "add VIP" | "change router ID":
                peer.missed += (step.action,)
            case "repair":
                node.missed = peer.missed = ()

    def repairs(self) -> Iterator[Step]:
        """Yield the steps that end all injected faults, in a valid order.

        An outdated node's configuration stays outdated.
        """
        if self.cloud_fault:
            yield Step("mend cloud")
        if self.partitioned:
            yield Step("reconnect")
        for index, node in enumerate(self.nodes):
            needed: dict[Action, object] = {
                "revive": node.fault,
                "start proxy": node.proxy_stopped,
                "mend service": node.service_broken,
                "end polling": node.polling,
                **{mend: fault in node.latent for fault, mend in MENDS.items()},
            }
            yield from (Step(action, index) for action, is_needed in needed.items() if is_needed)
        yield from (Step("maintenance off", index) for index, node in enumerate(self.nodes) if node.maintenance)
