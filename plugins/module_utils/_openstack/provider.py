# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan all of a cluster's objects in OpenStack."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from functools import cache, partial
from ipaddress import ip_network
from typing import Any

from .._cloud import security_group
from .._cloud.cluster import ClusterSpec, VipSpec
from .._cloud.migrations import NODES_TAGGED, lacks_port_tags
from .._cloud.names import described
from .._cloud.port_groups import plan_port_groups
from .._cloud.rule_sets import security_view
from .._cloud.steps import Plan
from .._security_rules import parse
from . import floating_ip, vip
from .address_pair import allowed, merge, notices, result
from .floating_ip import FloatingIps
from .machines import identify, node_port, tagged_ports, with_history
from .neutron import Neutron
from .nodes import NodePlans, node_of
from .ownership import CLUSTER, is_made, mark_of, marks, value
from .port import NodePorts
from .resources import NeutronPort, Tagged
from .security_group import MAX_RULES, NeutronSecurityGroups, ports_description
from .vip import Reservations, device, main_address


class OpenStackProvider:
    """The implementation of `Provider` for OpenStack. `cluster` is completed with instance IDs from Neutron's ports."""

    def __init__(self, neutron: Neutron, cluster: ClusterSpec) -> None:
        self._neutron = neutron
        self.retry = neutron.retry
        self.cluster, self._projects = identify(neutron, replace(cluster, name=cluster.settings["cluster"]))
        self._name = self.cluster.name
        self._settings = cluster.settings
        self._read()
        self.cluster = with_history(self.cluster, self._ports)
        self._is_planned = False

    def _read(self) -> None:
        self._ports = self._neutron.ports(project_id=self._projects)
        self._nodes = NodePorts(self._ports, self._projects[0])
        # Cluster traffic between the nodes uses each node's first interface.
        lookups = [node_port(node, node.interfaces[0]) for node in self.cluster.nodes]
        self._primary_ports = [port for own in lookups for port in self._nodes.find([own], self.cluster.is_removed)]
        groups = self._neutron.security_groups
        name = self._settings["security_group"]
        self._groups = groups(project_id=self._projects[0], tags=marks(self._name)[0])
        if not any(group.name == name for group in self._groups):
            self._groups += groups(project_id=self._projects[0], name=name)
        # A new group has no tags yet.
        for_ports = groups(project_id=self._projects[0], description=ports_description(self._name))
        self._groups += [group for group in for_ports if group not in self._groups]

    def members(self) -> Collection[str]:
        """Return the instances whose ports are tagged as the cluster's nodes, or use its untracked objects."""
        groups = {group.id for group in self._groups if self._is_untracked(group)}
        locations = {
            (port.network_id, a) for port in self._ports if self._is_untracked(port, True) for a in port.addresses
        }
        return {
            port.device_id
            for port in self._ports
            if node_of(port, self._name)
            or groups.intersection(port.security_group_ids)
            or locations.intersection((port.network_id, address) for address in allowed(port))
        } - {""}

    def _is_untracked(self, found: Tagged, or_brought: bool = False) -> bool:
        """Return whether an object is the cluster's, and no tags record which ports use it."""
        return value(found, CLUSTER) == self._name and (or_brought or is_made(found)) and lacks_port_tags(found.tags)

    def existing(self, instances: Collection[str]) -> Collection[str]:
        """Return the given instances that still have a port, which shows that they exist."""
        return {port.device_id for port in self._ports}.intersection(instances)

    def plan(self) -> Plan:
        if self._is_planned:
            self._read()
        self._is_planned = True
        plan = Plan(problems=list(self._settings.get("problems", ())))
        reserved = self._reservations()
        ours = self._of_nodes()
        nodes = self._plan_nodes(reserved, ours)
        plan.include(nodes.tags)
        plan.include(self._plan_port_groups(plan.include(self._plan_group())))
        vips = plan.include(reserved.plan())
        unlisted = [port for port in reserved.unlisted if mark_of(port)]
        absent = [
            port for each in self.cluster.vips if not each.is_wanted and (port := reserved.found.get(each.address))
        ]
        users = {port.id: device(port) or self._other_instances(port, ours) for port in (*absent, *unlisted)}
        ending = Plan()
        for port in [*absent, *unlisted] if self.cluster.is_removed else absent:
            reserved.plan_removal(ending, port, users[port.id])
        plan.include(ending)
        plan.include(nodes.pairs)
        public = plan.include(self._plan_public(reserved, vips, users))
        plan.names = self._names()
        plan.result = {
            "vips": vips,
            "public": {
                each.address: public[each.name]["address"] for each in self.cluster.wanted if each.name in public
            },
            "unlisted": [
                f"{address}/{ip_network(reserved.subnets[port.addresses[address]].cidr).prefixlen}"
                for port in unlisted
                if (address := main_address(port, reserved.subnets)) and not self.cluster.is_removed
            ],
            "notices": self._notices(reserved),
        }
        return plan

    def _names(self) -> dict[str, str]:
        names = {port.id: described("port", port.id, port.name, ", ".join(port.addresses)) for port in self._ports}
        of_nodes = self.cluster.names
        return names | {port.id: of_nodes[key] for key, port in self._node_ports().items()}

    def missing_on_ports(self) -> dict[str, Any]:
        """Return the address pairs and group memberships that the nodes' ports lack, in the public modules' format."""
        reserved = self._reservations()
        ports = {port.id: port for port in self._ports}
        added = {key: merge(ports[key], wanted, ()).added for key, wanted in self._addresses_by_port(reserved).items()}
        return {
            "ports": {key: {**result(ports[key]), "added": addresses} for key, addresses in added.items()},
            "joined": {key: result(ports[key]) for key in self._plan_group().result.get("joining", ())},
            "notices": self._notices(reserved),
            "msg": "; ".join(self._nodes.problems),
        }

    def _reservations(self) -> Reservations:
        nodes = {node.name: node for node in self.cluster.nodes}
        requests = [
            vip.VipPortRequest(
                each.address,
                each.name,
                "present" if each.is_wanted else "absent",
                each.display_name if each.is_named else None,
                (NODES_TAGGED, *(f"{key}={text}" for key, text in each.tags.items())),
                tuple(node_port(nodes[name], interface) for name, interface in each.interfaces.items()),
                f"{each.label}.address",
            )
            for each in self.cluster.vips
        ]
        return Reservations(self._neutron, self._name, requests, self._nodes, self._ports)

    def _addresses_by_port(self, reserved: Reservations) -> dict[str, list[str]]:
        """Return the VIP addresses that each node port must be allowed to use, by port ID."""
        carried: dict[str, list[str]] = {port.id: [] for port in self._primary_ports}
        for each in self.cluster.wanted:
            for port in reserved.carriers[each.address]:
                carried.setdefault(port.id, []).append(each.address)
        return carried

    def _notices(self, reserved: Reservations) -> list[str]:
        addresses = [each.address for each in self.cluster.wanted]
        networks = (port.network_id for address in addresses for port in reserved.carriers[address])
        return notices(addresses, self._neutron.distributed_routers(networks))

    def _of_nodes(self) -> list[NeutronPort]:
        """Return the ports of the current and former nodes."""
        instances = {*self.cluster.former, *(node.instance_id for node in self.cluster.nodes)} - {""}
        tagged = tagged_ports(self.cluster, self._ports)
        return [
            port
            for port in self._ports
            if port.device_id in instances or port.id in tagged or port in self._primary_ports
        ]

    def _other_instances(self, reservation: NeutronPort, ours: Collection[NeutronPort]) -> str:
        """Describe the instances outside the cluster that have an address pair for a VIP port's address; "" if none."""
        return ", ".join(
            f"the instance {port.device_id}, whose port {port.id} has an address pair for it"
            for port in self._ports
            if port.device_id and port.network_id == reservation.network_id and port not in ours
            if not allowed(port).isdisjoint(reservation.addresses)
        )

    def _plan_nodes(self, reserved: Reservations, ours: Collection[NeutronPort]) -> NodePlans:
        unrecorded = [address for port in reserved.own if self._is_untracked(port) for address in port.addresses]
        absent = [each.address for each in self.cluster.vips if not each.is_wanted]
        plans = NodePlans(self._neutron, self._name, unrecorded, absent)
        carried = self._addresses_by_port(reserved)
        names = {node.instance_id: node.name for node in self.cluster.nodes}
        for port in ours:
            stays = port.id in carried and not self.cluster.is_removed
            plans.add(port, names.get(port.device_id) if stays else None, carried.get(port.id, ()))
        return plans

    def _security_groups(self) -> NeutronSecurityGroups:
        former = [port.id for port in self._ports if port.device_id in self.cluster.former]
        return NeutronSecurityGroups(self._neutron, self._projects[0], self._groups, self._ports, former)

    def _node_ports(self) -> dict[str, NeutronPort]:
        """Return the ports of the nodes' interfaces by the interfaces' IDs, which are MAC addresses here."""
        ports = NodePorts(self._ports, self._projects[0])
        lookups = ((each.id, node_port(node, each)) for node in self.cluster.nodes for each in node.interfaces)
        return {key: port for key, lookup in lookups for port in ports.find([lookup], missing_ok=True)}

    def _plan_port_groups(self, cluster_group: Mapping[str, Any]) -> Plan:
        """Plan the groups for the VIPs' `ports`. `cluster_group` is the result of `_plan_group`."""
        ports = self._node_ports()
        groups = self._security_groups()
        vips = [
            replace(
                each, interfaces={n: i._replace(id=ports[i.id].id) for n, i in each.interfaces.items() if i.id in ports}
            )
            for each in self.cluster.vips
        ]
        secured = [port.id for port in ports.values() if port.port_security]
        plan = plan_port_groups(replace(self.cluster, vips=vips), groups.port_groups(self._name, secured), ())
        if planned := plan.result.get("groups"):
            plan.problems += groups.quota_problems([each for each in (*planned, cluster_group) if each])
        return plan

    def security(self) -> dict[str, Any]:
        """Return the security groups of the serving ports. Without port security, a port admits everything."""
        ports = self._node_ports()
        groups = self._security_groups()
        read = cache(partial(groups.rule_set, nodes=[port.id for port in ports.values()]))
        serving = {key: ports[key] for key in self.cluster.serving if key in ports}
        return security_view(
            {key: list(map(read, p.security_group_ids)) if p.port_security else None for key, p in serving.items()},
            address_pairs={key: [pair.ip_address for pair in p.pairs] for key, p in serving.items() if p.port_security},
            for_ports=[each.id for each in groups.port_groups(self._name, ()).found],
        )

    def _plan_group(self) -> Plan:
        groups = self._security_groups()
        rules = parse(self.cluster.rules, MAX_RULES)
        # A port with port security disabled cannot be in a security group.
        members = [port.id for port in self._primary_ports if port.port_security]
        request = security_group.SecurityGroupRequest(
            self._settings["security_group"], self._name, not self.cluster.is_removed, rules, members
        )
        if self._settings["security"] or self.cluster.is_removed:
            return groups.plan(request)
        # Keep an existing group: it may be the only one that allows the traffic between the nodes.
        text = "The security group {} stays until teardown, though cloudvip_openstack_security is false."
        return Plan(notes=[text.format(group.name) for group in groups.chosen(request)])

    def _plan_public(self, reserved: Reservations, vips: Mapping[str, Any], users: Mapping[str, str]) -> Plan:
        """Plan the floating IPs of the VIPs, and the cleanup of unused ones.

        :param users: for each VIP port that is no longer needed, a description of who else uses it, or ""
        """
        requests = []
        for each in self.cluster.vips:
            port = reserved.found.get(each.address)
            port_id = port.id if port and not users.get(port.id) else None
            subnet_id = vips.get(each.address, {}).get("subnet_id")
            label = f"{each.label}.public_ip"
            requests.append(
                floating_ip.FloatingIpRequest(each.name, each.address, port_id, subnet_id, _state(each), label)
            )
        network = self._settings["external_network"] or None
        floating = FloatingIps(self._neutron, self._name, requests, self._projects[0], network)
        spare = [key for key, user in users.items() if not user]
        plan = floating.plan(spare)
        ports = {port.id for port in reserved.own}
        for found in filter(mark_of, floating.unmatched):
            if self.cluster.is_removed and found.port_id in (None, *spare):
                floating.plan_removal(plan, found)
            elif self.cluster.is_removed and found.port_id in ports:
                plan.notes.append(f"The floating IP {found.address} stays with the port {found.port_id}.")
            elif self.cluster.is_removed:
                floating.plan_removal(plan, found, f"the port {found.port_id}")
            elif found.port_id not in ports:
                plan.notes.append(f"The cluster's floating IP {found.address} serves none of its VIPs.")
        return plan


def _state(each: VipSpec) -> floating_ip.State:
    if not each.is_wanted:
        return "gone"
    if each.public_ip is None:
        return "kept"
    return "present" if each.public_ip else "absent"
