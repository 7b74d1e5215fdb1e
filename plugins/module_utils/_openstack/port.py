# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find the port of a node."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .._cloud_errors import PlanError
from .resources import NeutronPort, canonical


@dataclass(frozen=True)
class NodePort:
    """The data that identifies a node's Neutron port. An empty string means unknown."""

    address: str
    instance_id: str = ""
    mac_address: str = ""

    @classmethod
    def from_param(cls, param: Mapping[str, Any]) -> NodePort:
        """Parse one entry of the module option `ports`. Raises ValueError."""
        instance_id = param["instance_id"] or ""
        mac_address = param["mac_address"] or ""
        try:
            return cls(canonical(param["address"]), instance_id.lower(), mac_address.lower())
        except ValueError as error:
            raise ValueError(f"{error} in `ports`, not {param['address']!r}") from None

    def matches(self, port: NeutronPort) -> bool:
        """Return whether a port has the node's address and, if the instance ID is known, belongs to that instance."""
        return self.address in port.addresses and self.instance_id in ("", port.device_id)

    def __str__(self) -> str:
        return f"{self.address} of the instance {self.instance_id}" if self.instance_id else f"the node {self.address}"


def parse_nodes(params: Iterable[Mapping[str, Any]]) -> list[NodePort]:
    """Parse the module option `ports`. Raises a PlanError that lists all problems."""
    nodes = []
    problems = []
    for index, param in enumerate(params):
        try:
            nodes.append(NodePort.from_param(param))
        except ValueError as error:
            problems.append(f"ports[{index}]: {error}")
    if problems:
        raise PlanError(problems)
    return nodes


@dataclass
class NodePorts:
    """Matches nodes to Neutron ports, and collects in `problems` an error for each node without a unique match.

    :param visible: the candidates: at least the ports of the nodes' instances, and the ports with the nodes' addresses
    :param project_id: the project that was searched, for error messages
    """

    visible: Sequence[NeutronPort]
    project_id: str
    problems: list[str] = field(default_factory=list)

    def find_each(self, nodes: Iterable[NodePort]) -> list[NeutronPort]:
        """Return each node's port; the nodes may be in different networks.

        Raises a PlanError that lists all problems.
        """
        found = [port for node in nodes for port in self.find([node])]
        if self.problems:
            raise PlanError(self.problems)
        return found

    def find(self, nodes: Iterable[NodePort], missing_ok: bool = False) -> list[NeutronPort]:
        """Return the ports of nodes that share a network. A missing or ambiguous port is added to `problems`."""
        matching = {node: self._matching(node) for node in nodes}
        networks = [{port.network_id for port in ports} for ports in matching.values() if ports]
        common = set.intersection(*networks) if networks else set()
        found = []
        for node, ports in matching.items():
            # Networks may have overlapping addresses. If several ports match, choose the network that all nodes share.
            choice = [port for port in ports if port.network_id in common] if len(ports) > 1 else ports
            if len(choice) == 1:
                found += choice
            elif ports:
                listed = "; ".join(map(str, ports))
                self._add(f"{node}: expected one port with this address; there are {listed}. Give its mac_address too")
            elif not missing_ok:
                self._add(f"{node}: {self._missing(node)}")
        return found

    def _matching(self, node: NodePort) -> list[NeutronPort]:
        ports = [port for port in self.visible if node.matches(port)]
        return [port for port in ports if port.mac_address == node.mac_address] or ports

    def _missing(self, node: NodePort) -> str:
        others = [port for port in self.visible if node.instance_id and port.device_id == node.instance_id]
        if others:
            return f"expected a port with this address; the instance has {'; '.join(map(str, others))}"
        return (
            f"expected a port, and the project {self.project_id} has none. Another project's ports are not visible: "
            "use credentials for the project of the instance"
        )

    def _add(self, problem: str) -> None:
        # Avoid duplicate errors: the same node is looked up once for each VIP.
        if problem not in self.problems:
            self.problems.append(problem)
