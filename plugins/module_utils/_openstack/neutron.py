# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Call Neutron, and return its objects in the form that the plans need."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cached_property
from typing import Any, TypeVar

from .._cloud_errors import CloudError
from .._peers import SELF
from .._retry import Patience
from .._security_rules import Rule
from .errors import classify
from .port import NodePort, NodePorts
from .resources import FloatingIp, Pair, Port, SecurityGroup, Subnet, Tagged

T = TypeVar("T")

# No object ever has this revision. So Neutron checks a change for it, and never makes it.
_NEVER = -1

# The device owners of a router's ports: a distributed one, an ordinary one and a redundant one.
_DISTRIBUTED = "network:router_interface_distributed"
_ROUTER_INTERFACES = [_DISTRIBUTED, "network:router_interface", "network:ha_router_replicated_interface"]

# What the methods of the SDK call them.
_KINDS = {Port: "port", FloatingIp: "ip", SecurityGroup: "security_group"}


class Neutron:
    """The virtual networks that a project can see. Every method raises CloudError.

    :param connection: the SDK's
    """

    def __init__(self, connection: Any, patience: Patience) -> None:
        self._connection = connection
        self.patience = patience
        self._answers: dict[tuple[str, ...], Any] = {}

    def _call(self, operation: str, function: Callable[[Any], T], again: bool = True) -> T:
        """Return what `function` does with the SDK's client. Repeat it while there is no answer, unless told not to."""

        def once() -> T:
            try:
                return function(self._connection.network)
            except Exception as error:
                known = classify(operation, error)
                if known is None:
                    raise
                raise known from error

        return self.patience.call(once, lambda error: again and error.kind == "retryable")

    def _once(self, operation: str, key: Iterable[str], function: Callable[[Any], T]) -> T:
        """Call for what no plan changes, unless an earlier plan has."""
        question = (operation, *key)
        if question not in self._answers:
            self._answers[question] = self._call(operation, function)
        answer: T = self._answers[question]
        return answer

    @property
    def project_id(self) -> str:
        """Return the ID of the project for which the credentials are."""
        return str(self._call("Authentication", lambda _network: self._connection.current_project_id))

    def owner_attributes(self, project_id: str) -> dict[str, str]:
        """Return the attributes of a new object of a project. Only an administrator may name another than his own."""
        return {} if project_id == self.project_id else {"project_id": project_id}

    def ports(self, **filters: Any) -> list[Port]:
        """Return the ports that fit all filters. One with a list fits any of its values."""
        return self._call("List ports", lambda network: [Port.from_sdk(port) for port in network.ports(**filters)])

    def ports_at(self, network_ids: Iterable[str], addresses: Iterable[str]) -> list[Port]:
        """Return the ports that have one of the addresses in one of the networks."""
        networks, fixed_ips = list(network_ids), [f"ip_address={address}" for address in addresses]
        # Without a value, a filter would fit everything.
        return self.ports(network_id=networks, fixed_ips=fixed_ips) if networks and fixed_ips else []

    def node_ports(self, nodes: Iterable[NodePort]) -> NodePorts:
        """Return the ports of the nodes' instances, and those with the addresses of nodes without an instance ID."""
        nodes = list(nodes)
        instances = sorted({node.instance_id for node in nodes if node.instance_id})
        addresses = sorted({node.address for node in nodes if not node.instance_id})
        found = self.ports(device_id=instances) if instances else []
        if addresses:
            found += self.ports(fixed_ips=[f"ip_address={address}" for address in addresses])
        return NodePorts(list({port.id: port for port in found}.values()), self.project_id)

    def subnets(self, network_ids: Iterable[str]) -> list[Subnet]:
        """Return the subnets of networks."""
        wanted = sorted(set(network_ids))
        if not wanted:
            return []
        return self._once("List subnets", wanted, lambda n: [Subnet.from_sdk(s) for s in n.subnets(network_id=wanted)])

    def check_creation(self, subnet: Subnet) -> None:
        """Raise the CloudError that a new port with a chosen address would cause, for its policy or the quota."""
        nowhere = "::" if ":" in subnet.cidr else "0.0.0.0"
        try:
            self.create_port(subnet, nowhere)
        except CloudError as error:
            # Neutron looks at the address last. This one is in no subnet.
            if error.status != 400:
                raise

    def create_port(self, subnet: Subnet, address: str, **attributes: Any) -> Port:
        """Create a port that belongs to no device and carries no traffic."""
        return self._call(
            "Create a port",
            lambda network: Port.from_sdk(
                network.create_port(
                    network_id=subnet.network_id,
                    fixed_ips=[{"subnet_id": subnet.id, "ip_address": address}],
                    is_admin_state_up=False,
                    security_group_ids=[],
                    **attributes,
                )
            ),
        )

    def fresh(self, port: Port) -> Port:
        """Read a port again: each step that changes it gives it a new revision."""
        return self._call("Read a port", lambda network: Port.from_sdk(network.get_port(port.id)))

    def update_port(self, port: Port, **attributes: Any) -> None:
        """Change a port, unless somebody else has changed it since it was read."""
        self._call("Change a port", lambda n: n.update_port(port.id, if_revision=port.revision, **attributes))

    def set_pairs(self, port: Port, pairs: Sequence[Pair]) -> None:
        """Replace the allowed address pairs of a port, unless somebody else has changed it since it was read."""
        self.update_port(port, allowed_address_pairs=_attributes(port, pairs))

    def check_pairs(self, port: Port, pairs: Sequence[Pair]) -> None:
        """Raise the CloudError that `set_pairs` would cause, without a change. Tell nothing if that cannot be tried."""
        # Where Neutron does not compare revisions, it would carry the change out.
        if port.revision is None or not self._compares_revisions:
            return
        attributes = _attributes(port, pairs)
        try:
            self._call(
                "Change a port",
                lambda n: n.update_port(port.id, if_revision=_NEVER, allowed_address_pairs=attributes),
            )
        except CloudError as error:
            if error.kind != "changed":
                raise

    @cached_property
    def _compares_revisions(self) -> bool:
        """Tell whether Neutron refuses to change an object that has another revision than the request says."""
        return self._call("List extensions", lambda n: any(e.alias == "revision-if-match" for e in n.extensions()))

    def retag(self, found: Tagged, added: Collection[str], removed: Collection[str]) -> None:
        """Add and remove tags. The object keeps those that it has got since it was read."""

        def retag(network: Any) -> None:
            now = getattr(network, f"get_{_KINDS[type(found)]}")(found.id)
            network.set_tags(now, sorted({*now.tags, *added} - {*removed}))

        self._call("Set tags", retag)

    def clear_description(self, found: Tagged) -> None:
        """Remove the description of an object."""
        self._call("Set a description", lambda n: getattr(n, f"update_{_KINDS[type(found)]}")(found.id, description=""))

    def delete_port(self, port: Port) -> None:
        """Delete a port, unless somebody else has changed it since it was read. One that has gone is no error."""
        self._call("Delete a port", lambda network: network.delete_port(port.id, if_revision=port.revision))

    def floating_ips(self, **filters: Any) -> list[FloatingIp]:
        """Return the floating IPs that fit all filters."""
        return self._call("List floating IPs", lambda n: [FloatingIp.from_sdk(ip) for ip in n.ips(**filters)])

    def create_floating_ip(self, network_id: str, port_id: str, description: str, project_id: str) -> None:
        """Create a floating IP for a port."""
        attributes = {"floating_network_id": network_id, "port_id": port_id, "description": description}
        attributes |= self.owner_attributes(project_id)
        # A second call, after a lost answer, fails because the port already has one.
        self._call("Create a floating IP", lambda network: network.create_ip(**attributes))

    def assign_floating_ip(self, found: FloatingIp, port_id: str | None) -> None:
        """Assign a floating IP to a port, or to none."""
        self._call("Assign a floating IP", lambda network: network.update_ip(found.id, port_id=port_id))

    def delete_floating_ip(self, found: FloatingIp) -> None:
        """Delete a floating IP. One that has gone is no error."""
        self._call("Delete a floating IP", lambda network: network.delete_ip(found.id))

    def external_networks(self) -> dict[str, str]:
        """Return the names of the networks that have floating IPs, by their IDs."""
        return self._once("List networks", (), lambda n: {e.id: e.name for e in n.networks(is_router_external=True)})

    def subnet_of(self, port_id: str | None) -> str | None:
        """Return the ID of the first subnet of a port."""
        ports = self.ports(id=port_id) if port_id else []
        return next((subnet_id for port in ports for subnet_id in port.addresses.values()), None)

    def gateways(self, subnet_id: str) -> list[str | None]:
        """Return, for each visible router of a subnet, the external network to which it leads, or None."""
        ports = self._router_ports([subnet_id], fixed_ips=f"subnet_id={subnet_id}", device_owner=_ROUTER_INTERFACES)
        routers = [self._router(router_id) for router_id in sorted({port.device_id for port in ports})]
        return [(router.external_gateway_info or {}).get("network_id") for router in routers if router]

    def distributed_routers(self, network_ids: Iterable[str]) -> dict[Subnet, str]:
        """Return the subnets of networks that have a visible port of a distributed router, with the router's ID."""
        wanted = sorted(set(network_ids))
        ports = self._router_ports(wanted, network_id=wanted, device_owner=_DISTRIBUTED) if wanted else []
        routers = {subnet_id: port.device_id for port in ports for subnet_id in port.addresses.values()}
        return {s: routers[s.id] for s in self.subnets(port.network_id for port in ports) if s.id in routers}

    def _router_ports(self, key: Iterable[str], **filters: Any) -> list[Port]:
        return self._once("List ports", key, lambda network: [Port.from_sdk(p) for p in network.ports(**filters)])

    def _router(self, router_id: str) -> Any:
        try:
            return self._once("Read a router", [router_id], lambda network: network.get_router(router_id))
        except CloudError as error:
            # The port of an operator's router is visible in one's own network, but the router is not.
            if error.kind != "absent":
                raise
            return None

    def security_groups(self, **filters: Any) -> list[SecurityGroup]:
        """Return the security groups that fit all filters, with their rules."""
        return self._call(
            "List security groups", lambda n: [SecurityGroup.from_sdk(group) for group in n.security_groups(**filters)]
        )

    def create_security_group(self, name: str, description: str, project_id: str) -> None:
        """Create a security group without rules."""
        owner = self.owner_attributes(project_id)

        def create(network: Any) -> None:
            # Neutron gives each new group rules that permit all outgoing packets.
            for rule in network.create_security_group(name=name, description=description, **owner).security_group_rules:
                network.delete_security_group_rule(rule["id"])

        # If the answer is lost, a second call would create a second group.
        self._call("Create a security group", create, again=False)

    def add_rule(self, group_id: str, rule: Rule, project_id: str) -> None:
        """Add a rule to a security group."""
        low, high = rule.ports or (None, None)
        peer = {"remote_group_id": group_id} if rule.peer == SELF else {"remote_ip_prefix": rule.peer}
        owner = self.owner_attributes(project_id)
        self._call(
            "Add a security group rule",
            lambda network: network.create_security_group_rule(
                security_group_id=group_id,
                direction=rule.direction,
                ether_type="IPv6" if ":" in rule.peer else "IPv4",
                protocol=None if rule.protocol == "all" else rule.protocol,
                port_range_min=low,
                port_range_max=high,
                description=rule.description,
                **peer,
                **owner,
            ),
        )

    def remove_rule(self, rule_id: str) -> None:
        """Remove a rule from its security group. One that has gone is no error."""
        self._call("Remove a security group rule", lambda network: network.delete_security_group_rule(rule_id))

    def delete_security_group(self, group_id: str) -> None:
        """Delete a security group. One that has gone is no error."""
        self._call("Delete a security group", lambda network: network.delete_security_group(group_id))


def _attributes(port: Port, pairs: Iterable[Pair]) -> list[dict[str, str]]:
    # Neutron adds the port's own MAC address. To name one is a permission of its own.
    return [
        {"ip_address": ip, **({} if mac.lower() == port.mac_address else {"mac_address": mac})} for ip, mac in pairs
    ]
