# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Wrappers for the Neutron API calls, which return the records of `resources.py`."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from typing import Any, TypeVar
from urllib.parse import parse_qs, urlsplit

from .._cloud_errors import ApiError, ModuleError
from .._peers import SELF
from .._response import ApiResponse
from .._retry import RetryPolicy
from .._security_rules import SecurityRule
from .errors import classify
from .port import NodePort, NodePorts
from .resources import FloatingIp, NeutronPort, NeutronSubnet, Pair, SecurityGroup, Tagged

T = TypeVar("T")

# A revision number that no object has. An update conditional on it is validated but never applied: a dry run.
_NEVER = -1

# The device_owner values of router ports: for distributed, ordinary and HA routers.
_DISTRIBUTED = "network:router_interface_distributed"
_ROUTER_INTERFACES = [_DISTRIBUTED, "network:router_interface", "network:ha_router_replicated_interface"]

# Each record type's name in the SDK's methods, such as `update_ip`.
_KINDS = {NeutronPort: "port", FloatingIp: "ip", SecurityGroup: "security_group"}
# Each record type's URL path, and its key in a response body.
_RESOURCES = {
    NeutronPort: ("ports", "port"),
    FloatingIp: ("floatingips", "floatingip"),
    SecurityGroup: ("security-groups", "security_group"),
}


class Neutron:
    """Client for the Neutron API. Every method raises ApiError or ResponseFieldError.

    Reads parse Neutron's raw JSON, because the SDK's objects do not distinguish a missing field from an empty one.

    :param connection: an openstacksdk Connection
    """

    def __init__(self, connection: Any, retry: RetryPolicy) -> None:
        self._connection = connection
        self.retry = retry
        self._answers: dict[tuple[str, ...], Any] = {}

    def _call(self, operation: str, function: Callable[[Any], T], repeatable: bool = True) -> T:
        """Call `function` with the SDK's network client. Retry transient errors if `repeatable`."""

        def once() -> T:
            try:
                return function(self._connection.network)
            except Exception as error:
                known = classify(operation, error)
                if known is None:
                    raise
                raise known from error

        return self.retry.call(once, lambda error: repeatable and error.kind == "retryable")

    def _request(self, operation: str, method: str, path: str, **options: Any) -> ApiResponse:
        """Send a request through the SDK's session, and return the parsed response."""

        def send(network: Any) -> Any:
            # This import cannot fail: the connection already comes from the SDK.
            from openstack.exceptions import raise_from_response

            answer = network.request(f"/{path}", method, **options)
            raise_from_response(answer)
            return answer.json()

        return ApiResponse.of(operation, self._call(operation, send), ["id"])

    def _list(self, operation: str, path: str, **filters: Any) -> list[ApiResponse]:
        """Return all objects of a collection, following pagination links."""
        key = path.replace("-", "_")
        found = []
        while True:
            page = self._request(operation, "GET", path, params=filters)
            found += page[key]
            following = [link["href"] for link in page.get(f"{key}_links") or () if link["rel"] == "next"]
            if not following or not page[key]:
                return found
            # Behind a proxy, the link may have Neutron's internal host name, so only its query is used.
            filters = parse_qs(urlsplit(following[0]).query)

    def _cached(self, key: Iterable[str], read: Callable[[], T]) -> T:
        """Return the result of `read`, cached under `key`. Only for data that a run does not change."""
        question = tuple(key)
        if question not in self._answers:
            self._answers[question] = read()
        answer: T = self._answers[question]
        return answer

    def _has_extension(self, alias: str) -> bool:
        """Return whether Neutron has the API extension with this alias."""
        extensions = self._cached(["extensions"], lambda: self._list("List extensions", "extensions"))
        return any(each["alias"] == alias for each in extensions)

    @property
    def project_id(self) -> str:
        """Return the ID of the project that the credentials are scoped to."""
        return str(self._call("Authentication", lambda _network: self._connection.current_project_id))

    def owner_attributes(self, project_id: str) -> dict[str, str]:
        """Return the attributes that create an object in a project: none for the caller's own, else `project_id`.

        Only an administrator may create objects in another project.
        """
        return {} if project_id == self.project_id else {"project_id": project_id}

    def ports(self, **filters: Any) -> list[NeutronPort]:
        """Return the ports that match all filters. A filter with a list matches any of its values."""
        return [NeutronPort.read(each, self._has_extension) for each in self._list("List ports", "ports", **filters)]

    def ports_at(self, network_ids: Iterable[str], addresses: Iterable[str]) -> list[NeutronPort]:
        """Return the ports that have one of the addresses in one of the networks."""
        networks = list(network_ids)
        fixed_ips = [f"ip_address={address}" for address in addresses]
        # Neutron would treat an empty filter as matching every port.
        return self.ports(network_id=networks, fixed_ips=fixed_ips) if networks and fixed_ips else []

    def node_ports(self, nodes: Iterable[NodePort]) -> NodePorts:
        """Fetch the candidate ports of nodes: by instance ID, or by address for nodes without an instance ID."""
        nodes = list(nodes)
        instances = sorted({node.instance_id for node in nodes if node.instance_id})
        addresses = sorted({node.address for node in nodes if not node.instance_id})
        found = self.ports(device_id=instances) if instances else []
        if addresses:
            found += self.ports(fixed_ips=[f"ip_address={address}" for address in addresses])
        return NodePorts(list({port.id: port for port in found}.values()), self.project_id)

    def subnets(self, network_ids: Iterable[str]) -> list[NeutronSubnet]:
        """Return the subnets of the given networks. The result is cached."""
        wanted = sorted(set(network_ids))
        if not wanted:
            return []
        found = self._cached(["subnets", *wanted], lambda: self._list("List subnets", "subnets", network_id=wanted))
        return list(map(NeutronSubnet.read, found))

    def check_creation(self, subnet: NeutronSubnet) -> None:
        """Dry-run the creation of a port with a fixed IP. Raises ApiError if the policy or the quota forbids it."""
        nowhere = "::" if ":" in subnet.cidr else "0.0.0.0"
        try:
            self.create_port(subnet, nowhere)
        except ApiError as error:
            # A 400 means that policy and quota passed: Neutron validates the address last, and this one is invalid.
            if error.status != 400:
                raise

    def create_port(self, subnet: NeutronSubnet, address: str, **attributes: Any) -> None:
        """Create a disabled, unattached port that only reserves an address."""
        self._call(
            "Create a port",
            lambda network: network.create_port(
                network_id=subnet.network_id,
                fixed_ips=[{"subnet_id": subnet.id, "ip_address": address}],
                is_admin_state_up=False,
                security_group_ids=[],
                **attributes,
            ),
        )

    def reread(self, port: NeutronPort) -> NeutronPort:
        """Read a port again to get its current revision, which every update increments."""
        return NeutronPort.read(self._request("Read a port", "GET", f"ports/{port.id}")["port"], self._has_extension)

    def update_port(self, port: NeutronPort, **attributes: Any) -> None:
        """Update a port. Fails if somebody else has changed the port since it was read."""
        self._call("Change a port", lambda n: n.update_port(port.id, if_revision=port.revision, **attributes))

    def set_pairs(self, port: NeutronPort, pairs: Sequence[Pair]) -> None:
        """Replace a port's allowed address pairs. Fails if somebody else has changed the port since it was read."""
        self.update_port(port, allowed_address_pairs=_attributes(port, pairs))

    def check_pairs(self, port: NeutronPort, pairs: Sequence[Pair]) -> None:
        """Dry-run `set_pairs`, and raise the ApiError that it would cause. Does nothing if no dry run is possible."""
        # Without revision checks, Neutron would really apply the update.
        if port.revision is None or not self._has_extension("revision-if-match"):
            return
        attributes = _attributes(port, pairs)
        try:
            self._call(
                "Change a port",
                lambda n: n.update_port(port.id, if_revision=_NEVER, allowed_address_pairs=attributes),
            )
        except ApiError as error:
            if error.kind != "changed":
                raise

    def retag(self, found: Tagged, added: Collection[str], removed: Collection[str]) -> None:
        """Add and remove tags. The current tags are read first, so tags added since `found` was read are kept."""
        path, key = _RESOURCES[type(found)]
        now = self._request("Read tags", "GET", f"{path}/{found.id}")[key]["tags"]
        self._request("Set tags", "PUT", f"{path}/{found.id}/tags", json={"tags": sorted({*now, *added} - {*removed})})

    def clear_description(self, found: Tagged) -> None:
        """Set the description of a port, floating IP or security group to ""."""
        self._call("Set a description", lambda n: getattr(n, f"update_{_KINDS[type(found)]}")(found.id, description=""))

    def delete_port(self, port: NeutronPort) -> None:
        """Delete a port. Fails if the port has changed since it was read; succeeds if it is already gone."""
        self._call("Delete a port", lambda network: network.delete_port(port.id, if_revision=port.revision))

    def floating_ips(self, **filters: Any) -> list[FloatingIp]:
        """Return the floating IPs that match all filters."""
        return [
            FloatingIp.read(each, self._has_extension)
            for each in self._list("List floating IPs", "floatingips", **filters)
        ]

    def create_floating_ip(self, network_id: str, port_id: str, description: str, project_id: str) -> None:
        """Create a floating IP for a port."""
        attributes = {"floating_network_id": network_id, "port_id": port_id, "description": description}
        attributes |= self.owner_attributes(project_id)
        # A retry after a lost response creates no duplicate: it fails because the port already has a floating IP.
        self._call("Create a floating IP", lambda network: network.create_ip(**attributes))

    def assign_floating_ip(self, found: FloatingIp, port_id: str | None) -> None:
        """Assign a floating IP to a port, or unassign it if `port_id` is None."""
        self._call("Assign a floating IP", lambda network: network.update_ip(found.id, port_id=port_id))

    def delete_floating_ip(self, found: FloatingIp) -> None:
        """Delete a floating IP. Succeeds if it is already gone."""
        self._call("Delete a floating IP", lambda network: network.delete_ip(found.id))

    def external_networks(self) -> dict[str, str]:
        """Return the names of the external networks, which provide floating IPs, by network ID."""
        found = self._cached(["networks"], lambda: self._list("List networks", "networks", **{"router:external": True}))
        return {each["id"]: each["name"] for each in found}

    def subnet_of(self, port_id: str | None) -> str | None:
        """Return the ID of the first subnet of a port."""
        ports = self.ports(id=port_id) if port_id else []
        return next((subnet_id for port in ports for subnet_id in port.addresses.values()), None)

    def gateways(self, subnet_id: str) -> list[str | None]:
        """Return the external network ID of each visible router on a subnet; None for a router without a gateway."""
        ports = self._router_ports([subnet_id], fixed_ips=f"subnet_id={subnet_id}", device_owner=_ROUTER_INTERFACES)
        routers = [self._router(router_id) for router_id in sorted({port.device_id for port in ports})]
        gateways = (router.nullable("external_gateway_info") for router in routers if router is not None)
        return [None if gateway is None else gateway["network_id"] for gateway in gateways]

    def distributed_routers(self, network_ids: Iterable[str]) -> dict[NeutronSubnet, str]:
        """Return the ID of the distributed router (DVR) on each subnet of these networks that has a visible one."""
        wanted = sorted(set(network_ids))
        ports = self._router_ports(wanted, network_id=wanted, device_owner=_DISTRIBUTED) if wanted else []
        routers = {subnet_id: port.device_id for port in ports for subnet_id in port.addresses.values()}
        return {s: routers[s.id] for s in self.subnets(port.network_id for port in ports) if s.id in routers}

    def _router_ports(self, key: Iterable[str], **filters: Any) -> list[NeutronPort]:
        return self._cached(["ports", *key], lambda: self.ports(**filters))

    def _router(self, router_id: str) -> ApiResponse | None:
        path = f"routers/{router_id}"
        try:
            router: ApiResponse = self._cached([path], lambda: self._request("Read a router", "GET", path)["router"])
        except ApiError as error:
            # A project can see the port of an operator's router in its own network, but gets 404 for the router.
            if error.kind != "absent":
                raise
            return None
        return router

    def security_groups(self, **filters: Any) -> list[SecurityGroup]:
        """Return the security groups that match all filters, with their rules."""
        found = self._list("List security groups", "security-groups", **filters)
        return [SecurityGroup.read(each, self._has_extension) for each in found]

    def quota_left(self, project_id: str, resource: str) -> int | None:
        """Return how many more objects of a kind a project may create; None if that is unlimited or unknown."""
        try:
            quota = self._request("Read the quota", "GET", f"quotas/{project_id}/details")["quota"][resource]
            return None if quota["limit"] < 0 else int(quota["limit"] - quota["used"])
        except ModuleError:
            # Neutron shows the usage only with the extension quota_details. It enforces the quota in any case.
            return None

    def create_security_group(self, name: str, description: str, project_id: str) -> None:
        """Create a security group. Neutron adds its default egress rules."""
        attributes = {"name": name, "description": description, **self.owner_attributes(project_id)}
        # Do not retry: if the response was lost, a retry would create a second group.
        self._call("Create a security group", lambda n: n.create_security_group(**attributes), repeatable=False)

    def add_rule(self, group_id: str, rule: SecurityRule, project_id: str) -> None:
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
        """Delete a security group rule. Succeeds if it is already gone."""
        self._call("Remove a security group rule", lambda network: network.delete_security_group_rule(rule_id))

    def delete_security_group(self, group_id: str) -> None:
        """Delete a security group. Succeeds if it is already gone."""
        self._call("Delete a security group", lambda network: network.delete_security_group(group_id))


def _attributes(port: NeutronPort, pairs: Iterable[Pair]) -> list[dict[str, str]]:
    # Omit the port's own MAC address, which Neutron fills in: specifying a MAC address needs an extra permission.
    return [
        {"ip_address": ip, **({} if mac.lower() == port.mac_address else {"mac_address": mac})} for ip, mac in pairs
    ]
