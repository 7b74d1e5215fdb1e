# SPDX-License-Identifier: GPL-3.0-or-later
"""The role `oci`, played against the lab's cloud. The nodes have no machines: the role works on the controller only."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from ipaddress import IPv4Network
from itertools import islice
from pathlib import Path
from types import MappingProxyType
from typing import Any

import pytest

from lab.cloud.names import COMPARTMENT_ID, FURTHER_COMPARTMENT_ID, TENANCY_ID
from lab.cloud.records import now
from lab.cloud.security import NetworkSecurityGroup, SecurityRule
from lab.cloud.state import RouteRule
from lab.cloud.testing import Running, running
from lab.topology import REGION, Topology, ocid
from tests.unit.playing import Played, play

NODES = ("vr1", "vr2", "vr3")
# No route of the topology leads to POD 2's: what something refers to is not removed.
POD1, POD2, WEB = "10.0.0.4", "10.0.0.40", "10.0.0.9"


@pytest.fixture(scope="module")
def server(topology: Topology, keys: Path) -> Iterator[Running]:
    with running(topology, keys, tls=True) as lab:
        yield lab


@dataclass
class Player:
    """Plays the role for the nodes, with the VIPs and the settings that a test wants."""

    lab: Running
    topology: Topology
    folder: Path

    def vip(self, name: str, address: str, interface: str, state: str = "present") -> dict[str, Any]:
        bindings = {
            node: {"vnic_id": v.id, "interface": v.interface, "mac": v.mac, "primary": str(v.address)}
            for node in NODES
            for v in self.topology.instance(node).vnics
            if v.interface == interface
        }
        return {
            "name": name,
            "address": address,
            "prefix": 28,
            "state": state,
            "display_name": f"vrouters-{name}",
            "tags": {},
            "public_ip": None,
            "routes": [],
            "subnet_id": None,
            "group": "main",
            "bindings": bindings,
        }

    def model(self, *vips: dict[str, Any]) -> dict[str, Any]:
        present = [v for v in vips if v["state"] == "present"]
        return {
            "cluster": "vrouters",
            "engine": "pacemaker",
            "router": True,
            "nodes": list(NODES),
            "groups": [{"name": "main", "preferred_node": None, "vips": present}],
            "absent": [v for v in vips if v["state"] == "absent"],
        }

    def play(
        self,
        model: dict[str, Any],
        *arguments: str,
        tasks: str | tuple[str, ...] = ("main", "references"),
        of_nodes: Mapping[str, dict[str, Any]] = MappingProxyType({}),
        players: str = NODES[0],
        **variables: Any,
    ) -> Played:
        """Play the role with these arguments of ansible-playbook, and with more variables of the inventory.

        :param of_nodes: variables of single nodes
        :param players: for whom it is played: the first node works for its cluster, and the others cost as much time
        """
        hosts = {
            node: {
                "ansible_host": "192.0.2.1",
                **of_nodes.get(node, {}),
                "test_vnic": {
                    "instance_id": self.topology.instance(node).id,
                    "tenancy_id": TENANCY_ID,
                    "compartment_id": COMPARTMENT_ID,
                    "region": REGION,
                    "vnics": [
                        {
                            "vnic_id": v.id,
                            "mac": v.mac,
                            "private_ip": str(v.address),
                            "subnet_cidr": str(self.topology.subnet(v.subnet).cidr),
                            "virtual_router_ip": str(self.topology.subnet(v.subnet).gateway),
                            "interface": v.interface,
                        }
                        for v in self.topology.instance(node).vnics
                    ],
                },
            }
            for node in NODES
        }
        settings = {
            "cloudvip_model": model,
            "cloudvip_cluster": "vrouters",
            "cloudvip_nodes": list(NODES),
            "cloudvip_oci_config_file": str(self.lab.sdk_config_file),
            "cloudvip_oci_endpoint": self.lab.url,
            "cloudvip_oci_ca_bundle": str(self.lab.pki.ca_file),
            **variables,
        }
        # As an inventory has it whose user is not root; on the controller nothing is to run as somebody else.
        become = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": "/nonexistent"}
        inventory = {"all": {"vars": become, "children": {"vrouters": {"hosts": hosts, "vars": settings}}}}
        fact = {"ansible.builtin.set_fact": {"cloudvip_vnic": "{{ test_vnic }}", "cacheable": True}}
        entries = (tasks,) if isinstance(tasks, str) else tasks
        roles = [{"ansible.builtin.include_role": {"name": "cloudvip.ha.oci", "tasks_from": e}} for e in entries]
        common = {"gather_facts": False, "become": True}
        playbook = [{"hosts": "all", "tasks": [fact], **common}, {"hosts": players, "tasks": roles, **common}]
        return play(self.folder, playbook, inventory, *arguments)


@pytest.fixture
def player(server: Running, topology: Topology, tmp_path: Path) -> Player:
    server.do(server.cloud.reset())
    server.call(server.faults.clear)
    return Player(server, topology, tmp_path)


@pytest.fixture(scope="module")
def build(server: Running, topology: Topology, tmp_path_factory: pytest.TempPathFactory) -> Callable[[], None]:
    """Have the cloud as the role has left it that was played once for the VIPs `pod1` and `web`."""
    server.reset()
    player = Player(server, topology, tmp_path_factory.mktemp("built"))
    played = player.play(player.model(player.vip("pod1", POD1, "ens5"), player.vip("web", WEB, "ens5")))
    assert played.good, played.output
    return server.remember()


@pytest.fixture
def built(player: Player, build: Callable[[], None]) -> Player:
    build()
    return player


def addresses(lab: Running) -> dict[str, Any]:
    """The secondary private IPs of the cloud, by address."""
    return {str(p.address): p for p in lab.cloud.private_ips.values() if not p.is_primary}


def test_what_check_mode_predicts_is_done_once(player: Player) -> None:
    model = player.model(player.vip("pod1", POD1, "ens5"), player.vip("pod2", POD2, "ens6"))
    cloud = player.lab.cloud

    predicted = player.play(model, "--check", "--diff", players="all")
    assert (predicted.good, predicted.changes) == (True, 5), predicted.output
    assert (len(cloud.iam.dynamic_groups), len(cloud.iam.policies), len(addresses(player.lab))) == (0, 0, 0)

    made = player.play(model, players="all")
    assert (made.good, made.changes) == (True, 5), made.output
    assert {a: p.lifetime for a, p in addresses(player.lab).items()} == {POD1: "RESERVED", POD2: "RESERVED"}
    forwarding = {(v.instance, v.interface) for v in cloud.vnics.values() if v.skip_source_dest_check}
    assert forwarding == {(node, interface) for node in NODES for interface in ("ens5", "ens6")}
    granted = {node: cloud.iam.groups_of(cloud.instance_named(node).id) for node in (*NODES, "pod1-client")}
    assert {group.name for group in granted["vr1"]} == {"cloudvip-vrouters"}
    assert granted["vr1"] == granted["vr2"] == granted["vr3"]
    assert not granted["pod1-client"]

    again = player.play(model, "--check", "--diff", players="all")
    assert (again.good, again.changes) == (True, 0), again.output


DESTINATION = "192.0.2.0/24"


def test_a_public_ip_and_a_route_come_and_go_with_their_vip(player: Player) -> None:
    cloud = player.lab.cloud
    table = next(t.id for t in cloud.route_tables.values() if t.subnet == "isv")
    before = cloud.route_tables[table].rules
    routes = [{"route_table_id": table, "destination": DESTINATION}]
    # Nothing of the topology leads to this address.
    web = {**player.vip("web", WEB, "ens5"), "public_ip": True, "routes": routes}

    made = player.play(player.model(web))
    assert made.good, made.output
    object_id = addresses(player.lab)[WEB].id
    assert [p.private_ip_id for p in cloud.public_ips.values()] == [object_id]
    assert (DESTINATION, object_id) in {
        (str(r.destination), r.network_entity_id) for r in cloud.route_tables[table].rules
    }
    player.lab.call(player.lab.events.clear)
    again = player.play(player.model(web))
    assert (again.good, again.changes) == (True, 0), again.output
    asked = Counter(e["path"].split("/")[2] for e in player.lab.events)
    assert (asked["publicIps"], asked["routeTables"]) == (1, 1)

    private = player.play(player.model({**web, "public_ip": False}))
    assert (private.good, private.changes, len(cloud.public_ips)) == (True, 1, 0), private.output
    assert player.play(player.model(web)).good

    gone = player.play(player.model({**web, "state": "absent"}), tasks="absent")
    assert gone.good, gone.output
    assert addresses(player.lab) == {}
    assert not cloud.public_ips
    assert cloud.route_tables[table].rules == before


def test_the_nodes_are_put_into_a_group_that_lets_them_talk_to_each_other_only(built: Player) -> None:
    (group,) = built.lab.cloud.network_security_groups.values()
    members = {(v.instance, v.interface) for v in built.lab.cloud.vnics.values() if group.id in v.nsg_ids}
    assert members == {(node, "ens3") for node in NODES}
    assert group.rules
    assert {r.peer for r in group.rules} == {group.id}


def test_what_an_engine_of_before_needs_is_let_through_until_it_has_gone(built: Player) -> None:
    switched = {**built.model(built.vip("pod1", POD1, "ens5")), "engine": "keepalived"}

    def protocols() -> set[str]:
        (group,) = built.lab.cloud.network_security_groups.values()
        return {rule.protocol for rule in group.rules}

    assert protocols() == {"17"}
    # What an operator has added is nobody else's business.
    (group,) = built.lab.cloud.network_security_groups.values()
    ping = SecurityRule("INGRESS", "1", "10.0.0.0/8", "CIDR_BLOCK")
    built.lab.do(built.lab.cloud.set_network_security_groups({group.id: replace(group, rules=(*group.rules, ping))}))
    first = built.play(switched)
    assert (first.good, first.changes, protocols()) == (True, 1, {"1", "17", "112"}), first.output
    last = built.play(switched, tasks=("main", "absent"))
    assert (last.good, last.changes, protocols()) == (True, 1, {"1", "112"}), last.output
    again = built.play(switched, tasks=("main", "absent"))
    assert (again.good, again.changes) == (True, 0), again.output


def test_a_switch_leaves_security_to_the_user(player: Player) -> None:
    assert player.play(player.model(player.vip("pod1", POD1, "ens5")), cloudvip_oci_security="false").good

    assert not player.lab.cloud.network_security_groups


def test_the_nodes_may_move_addresses_in_subnets_of_another_compartment(player: Player) -> None:
    cloud, subnet_id = player.lab.cloud, player.topology.subnet("pod1").id
    cloud.subnets[subnet_id] = replace(cloud.subnets[subnet_id], compartment_id=FURTHER_COMPARTMENT_ID)
    model = player.model(player.vip("pod1", POD1, "ens5"), player.vip("pod2", POD2, "ens6"))

    predicted = player.play(model, "--check")
    made = player.play(model)

    assert made.good, made.output
    assert predicted.changes == made.changes
    node = cloud.instance_named("vr1").id
    needed = ("PRIVATE_IP_READ", "PRIVATE_IP_UPDATE", "VNIC_READ", "VNIC_ASSIGN", "VNIC_UNASSIGN")
    for compartment_id in (COMPARTMENT_ID, FURTHER_COMPARTMENT_ID):
        assert all(cloud.iam.permitted(node, permission, compartment_id, {}) for permission in needed)
    again = player.play(model)
    assert (again.good, again.changes) == (True, 0), again.output


def test_a_permission_that_is_missing_in_the_compartment_of_a_subnet_is_named(player: Player) -> None:
    cloud, subnet_id = player.lab.cloud, player.topology.subnet("pod1").id
    cloud.subnets[subnet_id] = replace(cloud.subnets[subnet_id], compartment_id=FURTHER_COMPARTMENT_ID)
    assert player.play(player.model(player.vip("pod1", POD1, "ens5"))).good
    (policy,) = (p for p in cloud.iam.policies.values() if p.compartment_id == FURTHER_COMPARTMENT_ID)
    statements = tuple(s.replace("VNIC_UNASSIGN", "VNIC_UPDATE") for s in policy.statements)
    player.lab.call(cloud.iam.update_policy, policy.id, {"statements": statements})
    refused = [{"permissions": ["PRIVATE_IP_UPDATE", "VNIC_ASSIGN", "VNIC_UNASSIGN"]}]

    played = player.play({}, "-v", tasks="permissions", players="all", vip_agent_failures=refused)

    assert played.good, played.output
    assert re.search(r'"oci_missing_permissions": \[\s*"VNIC_UNASSIGN"\s*\]', played.output)


@pytest.fixture
def wide(topology: Topology, keys: Path, tmp_path: Path) -> Iterator[Player]:
    """A player with room for many VIPs."""
    prefixes = {"transit": 25, "pod1": 27, "pod2": 27}
    subnets = tuple(
        replace(s, cidr=s.cidr.supernet(new_prefix=prefixes.get(s.name, s.cidr.prefixlen))) for s in topology.subnets
    )
    topology = replace(topology, subnets=subnets)
    with running(topology, keys, tls=True) as lab:
        yield Player(lab, topology, tmp_path)


VNICS, GROUPS = "vnics", "networkSecurityGroups"


# OCI has no call that says of several VNICs whether they forward: a router's are read one by one.
@pytest.mark.parametrize(
    ("counts", "calls"),
    [
        ({"ens3": 50}, {VNICS: 1, "privateIps": 1, "dynamicGroups": 1, "policies": 1, GROUPS: 3}),
        (
            {"ens3": 1, "ens5": 24, "ens6": 25},
            {VNICS: 9, "privateIps": 3, "dynamicGroups": 1, "policies": 1, GROUPS: 3},
        ),
    ],
)
def test_with_nothing_to_do_the_cloud_is_asked_as_often_for_fifty_vips_as_for_one(
    wide: Player, counts: dict[str, int], calls: dict[str, int]
) -> None:
    taken = {v.address for i in wide.topology.instances for v in i.vnics}
    vips = []
    for vnic in wide.topology.instance("vr1").vnics:
        free = (a for a in list(wide.topology.subnet(vnic.subnet).cidr.hosts())[1:] if a not in taken)
        vips += [wide.vip(f"v{a}", str(a), vnic.interface) for a in islice(free, counts.get(vnic.interface, 0))]
    model = {**wide.model(*vips), "router": len(counts) > 1}
    made = wide.play(model)
    assert made.good, made.output
    wide.lab.call(wide.lab.events.clear)

    again = wide.play(model)

    assert (len(vips), again.good, again.changes) == (50, True, 0), again.output
    assert Counter(e["path"].split("/")[2] for e in wide.lab.events) == calls


def pods(**changes: str) -> list[dict[str, Any]]:
    return [{"name": "pod2", "address": POD2, "prefix": 28, "subnet_id": "ocid1.subnet.x", **changes}]


def test_nodes_that_have_the_vnics_of_a_pod_get_no_others(player: Player) -> None:
    player.lab.call(player.lab.events.clear)

    played = player.play({}, tasks="pods", cloudvip_pods=pods())

    assert (played.good, played.changes) == (True, 0), played.output
    assert player.lab.events == []


def test_a_long_wait_for_vnics_says_what_is_missing(player: Player) -> None:
    subnet_id = player.topology.subnet("pod3").id
    # Longer than one look of the module lasts.
    player.lab.fault(effect="status", status=503, method="GET", path="/vnicAttachments/", count=8)

    # There are no nodes that could see their interfaces.
    played = player.play(
        {},
        tasks="pods",
        players="all",
        cloudvip_pods=pods(name="pod3", address="10.0.0.68", subnet_id=subnet_id),
        ansible_connection="local",
    )

    said = r"Pods \| Wait for the cloud, (\d+) of at most 120 s, .*GetVnicAttachment failed: 503"
    waited = re.search(said, played.output)
    # The pauses between the tries are random. Together, those of one look last 3.5 s or more.
    assert waited, played.output
    assert int(waited[1]) >= 3
    attached = [v.instance for v in player.lab.cloud.vnics.values() if v.subnet_id == subnet_id and v.instance in NODES]
    assert sorted(attached) == sorted(NODES), played.output


def test_an_address_goes_only_when_the_cluster_has_let_it_go(player: Player) -> None:
    pod1, pod2 = player.vip("pod1", POD1, "ens5"), player.vip("pod2", POD2, "ens6", "absent")
    for vip in (pod1, pod2):
        subnet_id = player.topology.subnet(vip["name"]).id
        reserved = player.lab.cloud.create_private_ip(subnet_id=subnet_id, address=vip["address"])
        player.lab.do(player.lab.cloud.update_private_ip(player.lab.do(reserved).id, {"display_name": "x"}))

    first = player.play(player.model(pod1, pod2))
    assert first.good, first.output
    assert set(addresses(player.lab)) == {POD1, POD2}

    last = player.play(player.model(pod1, pod2), tasks="absent", players="all")
    assert (last.good, last.changes) == (True, 1), last.output
    assert set(addresses(player.lab)) == {POD1}


# Before the nodes give it up, and once more before it is removed.
@pytest.mark.parametrize("entry", ["main", "absent"])
def test_a_vip_that_something_else_needs_keeps_what_belongs_to_it(player: Player, entry: str) -> None:
    cloud, table = player.lab.cloud, ocid("routetable", "isv")
    routes = [{"route_table_id": table, "destination": DESTINATION}]
    web = {**player.vip("web", WEB, "ens5"), "public_ip": True, "routes": routes}
    assert player.play(player.model(web)).good
    rules = cloud.route_tables[table].rules
    theirs = RouteRule(IPv4Network("203.0.113.0/24"), addresses(player.lab)[WEB].id)
    player.lab.do(cloud.update_route_table(table, [*rules, theirs]))

    refused = player.play(player.model({**web, "state": "absent"}), tasks=entry)

    assert not refused.good
    assert f"cloudvip_vips (web).address = '{WEB}': expected nothing else to refer to it" in refused.output
    assert "the rule for 203.0.113.0/24 of route table 'isv'" in refused.output
    assert "the rule for 192.0.2.0/24" not in refused.output
    assert (cloud.route_tables[table].rules, len(cloud.public_ips)) == ((*rules, theirs), 1)


def test_a_cluster_is_not_removable_while_something_needs_a_vip_on_its_second_node(built: Player) -> None:
    cloud, web = built.lab.cloud, built.vip("web", WEB, "ens5", "absent")
    object_id = addresses(built.lab)[WEB].id
    built.lab.do(cloud.update_private_ip(object_id, {"vnic_id": web["bindings"]["vr2"]["vnic_id"]}))
    theirs = RouteRule(IPv4Network("203.0.113.0/24"), object_id)
    built.lab.do(cloud.update_route_table(ocid("routetable", "isv"), [theirs]))

    refused = built.play(built.model(web), tasks="removable")

    assert not refused.good
    assert "the rule for 203.0.113.0/24 of route table 'isv'" in refused.output


def test_what_a_pod_without_vnics_has_left_behind_is_removed(player: Player) -> None:
    cloud, subnet_id = player.lab.cloud, player.topology.subnet("pod2").id
    pod2 = {**player.vip("pod2", POD2, "ens6", "absent"), "bindings": {}, "subnet_id": subnet_id, "public_ip": True}
    model = player.model(player.vip("pod1", POD1, "ens5"), pod2)
    reserved = player.lab.do(cloud.create_private_ip(subnet_id=subnet_id, address=POD2))
    player.lab.do(cloud.create_public_ip(reserved.id, "vrouters-pod2"))
    assert player.play(model).good

    removed = player.play(model, tasks="absent")
    assert (removed.good, removed.changes) == (True, 2), removed.output
    assert (set(addresses(player.lab)), len(cloud.public_ips)) == ({POD1}, 0)
    again = player.play(model, tasks=("main", "absent"))
    assert (again.good, again.changes) == (True, 0), again.output


def test_an_address_of_someone_else_is_refused_before_anything_is_created(player: Player) -> None:
    theirs = player.topology.instance("pod1-client").vnics[0].id
    player.lab.do(player.lab.cloud.create_private_ip(vnic_id=theirs, address=POD1))

    played = player.play(player.model(player.vip("pod1", POD1, "ens5")))

    assert not played.good
    assert f"cloudvip_vips (pod1).address = '{POD1}': expected an address that nothing uses" in played.output
    assert not player.lab.cloud.iam.dynamic_groups


@pytest.mark.parametrize("interface", ["ens5", "ens6"], ids=["one subnet", "two subnets"])
def test_two_clusters_with_the_same_vip_are_refused_before_anything_is_created(player: Player, interface: str) -> None:
    own = {**player.model(player.vip("pod1", POD1, "ens5")), "nodes": ["vr1", "vr2"]}
    other = {**player.model(player.vip("shop", POD1, interface)), "cluster": "shop", "nodes": ["vr3"], "router": False}
    of_shop = {"cloudvip_cluster": "shop", "cloudvip_nodes": ["vr3"], "cloudvip_model": other}

    played = player.play(
        own, "--check", tasks="main", players="all", of_nodes={"vr3": of_shop}, cloudvip_nodes=["vr1", "vr2"]
    )

    refusal = f"VIP {POD1} of cluster 'shop': expected an address of its own; cluster 'vrouters' has it too"
    assert (refusal in played.output) == (interface == "ens5"), played.output
    assert played.good == (interface == "ens6")


def test_a_mistyped_route_table_is_refused_before_anything_is_created(player: Player) -> None:
    table = "ocid1.routetable.oc1..mistyped"
    vip = {**player.vip("web", WEB, "ens5"), "routes": [{"route_table_id": table, "destination": DESTINATION}]}

    played = player.play(player.model(vip))

    assert not played.good
    assert table in played.output
    assert not player.lab.cloud.iam.dynamic_groups
    assert addresses(player.lab) == {}


def test_a_public_ip_of_someone_else_is_refused_before_anything_is_created(player: Player) -> None:
    theirs = player.topology.instance("pod1-client").vnics[0].id
    private_ip = player.lab.do(player.lab.cloud.create_private_ip(vnic_id=theirs))
    player.lab.do(player.lab.cloud.create_public_ip(private_ip.id, "vrouters-web"))

    played = player.play(player.model({**player.vip("web", WEB, "ens5"), "public_ip": True}))

    assert not played.good
    assert "cloudvip_vips (web).public_ip = 'vrouters-web': expected a public IP that is free" in played.output
    assert not player.lab.cloud.iam.dynamic_groups
    assert WEB not in addresses(player.lab)


def test_a_public_ip_in_a_private_subnet_is_refused_before_anything_is_created(player: Player) -> None:
    subnets, subnet_id = player.lab.cloud.subnets, player.topology.subnet("pod1").id
    subnets[subnet_id] = replace(subnets[subnet_id], prohibits_public_ips=True)

    played = player.play(player.model({**player.vip("web", WEB, "ens5"), "public_ip": True}))

    assert not played.good
    assert "cloudvip_vips (web).public_ip = 'vrouters-web': expected a subnet that allows public IPs" in played.output
    assert not player.lab.cloud.iam.dynamic_groups


def test_a_node_without_room_for_the_security_group_is_refused_before_anything_is_created(player: Player) -> None:
    cloud, vnic_id = player.lab.cloud, player.topology.instance("vr2").vnics[0].id
    groups = {str(n): NetworkSecurityGroup(str(n), f"other{n}", "then") for n in range(5)}
    player.lab.do(cloud.set_network_security_groups(groups))
    player.lab.do(cloud.update_vnic(vnic_id, {"nsg_ids": dict.fromkeys(groups, "then")}))

    played = player.play(player.model(player.vip("pod1", POD1, "ens5")))

    assert not played.good
    assert f"{vnic_id} is in 5 others" in played.output
    assert not cloud.iam.dynamic_groups


def test_a_public_ip_and_a_rule_follow_when_an_address_is_made_anew(player: Player) -> None:
    cloud = player.lab.cloud
    table = next(t.id for t in cloud.route_tables.values() if t.subnet == "isv")
    routes = [{"route_table_id": table, "destination": DESTINATION}]
    model = player.model({**player.vip("web", WEB, "ens5"), "public_ip": True, "routes": routes})
    assert player.play(model).good
    (public_ip,) = cloud.public_ips.values()
    player.lab.do(cloud.update_public_ip(public_ip.id, {"private_ip_id": None}))
    player.lab.do(cloud.delete_private_ip(addresses(player.lab)[WEB].id))

    again = player.play(model)

    assert (again.good, again.changes) == (True, 3), again.output
    object_id = addresses(player.lab)[WEB].id
    assert [(p.id, p.private_ip_id) for p in cloud.public_ips.values()] == [(public_ip.id, object_id)]
    rules = {str(r.destination): r.network_entity_id for r in cloud.route_tables[table].rules}
    assert rules[DESTINATION] == object_id


GROUP, GROUP_DESCRIPTION = "cloudvip-vrouters", "The nodes of the cluster vrouters"


def test_a_service_that_does_not_answer_is_not_waited_for_in_silence(player: Player) -> None:
    player.lab.fault(effect="status", status=503, path="/dynamicGroups", count=8)

    played = player.play(player.model(player.vip("pod1", POD1, "ens5")), "--check")

    assert played.good, played.output
    said = r"Plan .*, \d+ of at most 120 s, ListDynamicGroups failed: 503"
    assert re.search(said, played.output), played.output


def test_the_dynamic_group_of_another_cluster_of_the_name_is_refused(player: Player) -> None:
    iam = player.lab.cloud.iam
    theirs = "ANY {instance.id = 'ocid1.instance.oc1.iad.a', instance.id = 'ocid1.instance.oc1.iad.b'}"
    player.lab.call(iam.create_dynamic_group, GROUP, theirs, GROUP_DESCRIPTION)

    played = player.play(player.model(player.vip("pod1", POD1, "ens5")))

    assert not played.good
    assert (
        f"oci_dynamic_group = '{GROUP}': expected a group of this cluster's instances; it has others, "
        "ocid1.instance.oc1.iad.a, ocid1.instance.oc1.iad.b."
    ) in played.output
    assert [g.matching_rule for g in iam.dynamic_groups.values()] == [theirs]
    assert addresses(player.lab) == {}


def test_the_cluster_s_group_gets_the_instance_that_replaces_another(player: Player) -> None:
    iam, mine = player.lab.cloud.iam, player.topology.instance("vr1").id
    rule = f"ANY {{instance.id = '{mine}', instance.id = 'ocid1.instance.oc1.iad.a'}}"
    player.lab.call(iam.create_dynamic_group, GROUP, rule, GROUP_DESCRIPTION)

    played = player.play(player.model(player.vip("pod1", POD1, "ens5")))

    assert played.good, played.output
    (group,) = iam.dynamic_groups.values()
    instances = sorted(player.topology.instance(node).id for node in NODES)
    assert re.findall("ocid1.instance[^']+", group.matching_rule) == instances


def test_a_policy_is_changed_when_only_its_statements_differ(built: Player) -> None:
    model = built.model(built.vip("pod1", POD1, "ens5"), built.vip("web", WEB, "ens5"))

    played = built.play(model, tasks="main", cloudvip_oci_whole_verbs=True)

    assert (played.good, played.changes) == (True, 1), played.output
    (policy,) = built.lab.cloud.iam.policies.values()
    assert not any(" where " in statement for statement in policy.statements)


def test_what_the_administrators_have_made_is_used_and_stays_as_it_is(player: Player) -> None:
    iam, everybody = player.lab.cloud.iam, f"ALL {{instance.compartment.id = '{COMPARTMENT_ID}'}}"
    player.lab.call(iam.create_dynamic_group, "all-servers", everybody, "All servers")
    wide = f"allow dynamic-group all-servers to manage virtual-network-family in compartment id {COMPARTMENT_ID}"
    player.lab.call(iam.create_policy, COMPARTMENT_ID, "servers", "All servers", [wide])
    settings: dict[str, Any] = {"oci_dynamic_group": "all-servers", "oci_policy": "servers"}

    played = player.play(player.model(player.vip("pod1", POD1, "ens5")), **settings)

    assert played.good, played.output
    assert [(g.name, g.matching_rule, g.description) for g in iam.dynamic_groups.values()] == [
        ("all-servers", everybody, "All servers")
    ]
    assert [(p.name, p.statements) for p in iam.policies.values()] == [("servers", (wide,))]


def test_what_others_need_is_refused_before_anything_is_changed(player: Player) -> None:
    cloud, table = player.lab.cloud, ocid("routetable", "isv")
    theirs = "ANY {instance.id = 'ocid1.instance.oc1.iad.a'}"
    player.lab.call(cloud.iam.create_dynamic_group, "databases", theirs, "Databases")
    player.lab.call(
        cloud.iam.create_policy,
        COMPARTMENT_ID,
        "databases",
        "",
        [f"allow dynamic-group databases to inspect vnics in compartment id {COMPARTMENT_ID}"],
    )
    client = player.topology.instance("pod1-client").vnics[0].id
    player.lab.do(cloud.set_network_security_groups({"nsg": NetworkSecurityGroup("nsg", "databases", now())}))
    player.lab.do(cloud.update_vnic(client, {"nsg_ids": {"nsg": now()}}))
    gateway = player.lab.do(cloud.create_private_ip(subnet_id=player.topology.subnet("pod1").id)).id
    rules = (*cloud.route_tables[table].rules, RouteRule(IPv4Network(DESTINATION), gateway))
    player.lab.do(cloud.update_route_table(table, rules))
    routes = [{"route_table_id": table, "destination": DESTINATION}]
    names: dict[str, Any] = dict.fromkeys(
        ("oci_dynamic_group", "oci_policy", "oci_network_security_group"), "databases"
    )

    played = player.play(player.model({**player.vip("web", WEB, "ens5"), "routes": routes}), **names)

    assert not played.good
    assert "Refuse to change what somebody else has made" in played.output, played.output
    assert (
        "oci_dynamic_group = 'databases': expected a group that the nodes are in; vr1, vr2, vr3 are not"
        in played.output
    )
    assert "oci_policy = 'databases': expected a policy that lets the nodes move their addresses" in played.output
    assert "oci_network_security_group = 'databases': expected a group for this cluster alone" in played.output
    assert f"cloudvip_vips (web).routes: expected no rule for {DESTINATION} in {table}" in played.output
    assert played.changes == 0
    assert [g.matching_rule for g in cloud.iam.dynamic_groups.values()] == [theirs]
    assert cloud.route_tables[table].rules == rules
    assert "nsg" in cloud.vnics[client].nsg_ids
    assert WEB not in addresses(player.lab)


def test_a_cluster_that_was_renamed_is_refused_before_anything_is_made_for_the_new_name(built: Player) -> None:
    vip = {**built.vip("pod1", POD1, "ens5"), "display_name": "edge-pod1"}

    played = built.play({**built.model(vip), "cluster": "edge"}, cloudvip_cluster="edge")

    assert not played.good
    assert f"cloudvip_vips (pod1).address = '{POD1}': expected an address of the cluster 'edge'" in played.output
    assert "write cloudvip_cluster: vrouters into the group_vars of the new group" in played.output
    assert played.changes == 0
    iam = built.lab.cloud.iam
    assert [g.name for g in iam.dynamic_groups.values()] == [p.name for p in iam.policies.values()] == [GROUP]


def test_a_vip_that_was_dropped_from_the_list_is_named_with_the_line_that_deletes_it(built: Player) -> None:
    played = built.play(built.model(built.vip("pod1", POD1, "ens5")), tasks=("main", "absent"))

    assert (played.good, played.changes) == (True, 0), played.output
    assert f"- {{name: web, address: '{WEB}', prefix: 28, state: absent}}" in played.output


@pytest.mark.parametrize(
    ("given", "region"), [({}, REGION), ({"cloudvip_oci_region": "eu-frankfurt-1"}, "eu-frankfurt-1")]
)
def test_the_region_is_the_nodes_unless_it_is_given(player: Player, given: dict[str, Any], region: str) -> None:
    # ansible-core 2.21 says what a module was called with only if it is asked to.
    given = {**given, "ansible_inject_invocation": "true"}
    played = player.play(player.model(player.vip("pod1", POD1, "ens5")), "-vvv", "--check", **given)

    assert played.good, played.output
    # The first one is in the fact.
    assert set(re.findall(r'"region": ("[^"]*"|null)', played.output)) == {f'"{REGION}"', f'"{region}"'}
