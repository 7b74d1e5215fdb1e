# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plans of the role `oci` decide, with the real modules against the lab's cloud."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from ipaddress import IPv4Network
from itertools import islice
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.oci.creation import plan_main, plan_references
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.oci.identity import plan_permissions, plan_policies
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.oci.pods import plan_pods
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.oci.removal import (
    plan_absent,
    plan_removable,
    plan_remove,
)

from lab.cloud.names import COMPARTMENT_ID, FURTHER_COMPARTMENT_ID
from lab.cloud.records import now
from lab.cloud.security import NetworkSecurityGroup
from lab.cloud.state import RouteRule
from lab.cloud.testing import Running, running
from lab.topology import Topology
from tests.unit.roles.oci.cluster import DESTINATION, NAME, POD1, POD2, ROUTES, TABLE, WEB, Cluster

GROUP_DESCRIPTION = "The nodes of the cluster vrouters"


@pytest.fixture(scope="module")
def server(topology: Topology, keys: Path) -> Iterator[Running]:
    with running(topology, keys) as lab:
        yield lab


@pytest.fixture
def cluster(server: Running, topology: Topology) -> Cluster:
    server.reset()
    return Cluster(server, topology)


def web(cluster: Cluster, **keys: Any) -> dict[str, Any]:
    """A model with one VIP."""
    return cluster.model({**cluster.vip("web", WEB, "ens5"), **keys})


def calls(cluster: Cluster, model: dict[str, Any]) -> Counter[str]:
    """The calls of a plan that finds nothing to do."""
    cluster.build(model)
    cluster.lab.call(cluster.lab.events.clear)
    plan = cluster.plan(plan_main, model)
    assert not any(plan[key] for key in ("refusal", "requests", "changes_references", "has_leftovers")), plan
    return Counter(event["path"].split("/")[2] for event in cluster.lab.events)


@pytest.fixture
def wide(topology: Topology, keys: Path) -> Iterator[Cluster]:
    """A cluster with room for many VIPs."""
    prefixes = {"transit": 25, "pod1": 27, "pod2": 27}
    subnets = tuple(
        replace(s, cidr=s.cidr.supernet(new_prefix=prefixes.get(s.name, s.cidr.prefixlen))) for s in topology.subnets
    )
    topology = replace(topology, subnets=subnets)
    with running(topology, keys) as lab:
        yield Cluster(lab, topology)


VNICS, GROUPS = "vnics", "networkSecurityGroups"


# OCI has no call that says of several VNICs whether they forward: a router's are read one by one.
@pytest.mark.parametrize(
    ("counts", "expected"),
    [
        ({"ens3": 50}, {VNICS: 1, "privateIps": 1, "dynamicGroups": 1, "policies": 1, GROUPS: 3}),
        (
            {"ens3": 1, "ens5": 24, "ens6": 25},
            {VNICS: 9, "privateIps": 3, "dynamicGroups": 1, "policies": 1, GROUPS: 3},
        ),
    ],
)
def test_with_nothing_to_do_the_cloud_is_asked_as_often_for_fifty_vips_as_for_one(
    wide: Cluster, counts: dict[str, int], expected: dict[str, int]
) -> None:
    taken = {v.address for i in wide.topology.instances for v in i.vnics}
    vips = []
    for vnic in wide.topology.instance("vr1").vnics:
        free = (a for a in list(wide.topology.subnet(vnic.subnet).cidr.hosts())[1:] if a not in taken)
        vips += [wide.vip(f"v{a}", str(a), vnic.interface) for a in islice(free, counts.get(vnic.interface, 0))]

    assert len(vips) == 50
    assert calls(wide, {**wide.model(*vips), "router": len(counts) > 1}) == expected


def test_with_nothing_to_do_public_ips_and_a_route_table_are_read_once(cluster: Cluster) -> None:
    asked = calls(cluster, web(cluster, public_ip=True, routes=ROUTES))

    assert (asked["publicIps"], asked["routeTables"]) == (1, 1)


def test_a_public_ip_that_is_no_longer_wanted_is_the_only_change(cluster: Cluster) -> None:
    cluster.build(web(cluster, public_ip=True))

    plan = cluster.plan(plan_main, web(cluster, public_ip=False))

    assert (plan["requests"], plan["changes_references"]) == ({}, True)
    references = cluster.plan(plan_references, web(cluster, public_ip=False), private_ips=plan["private_ips"])
    assert [request["state"] for request in references["public_ips"]] == ["absent"]


def test_a_public_ip_and_a_rule_follow_an_address_that_is_made_anew(cluster: Cluster) -> None:
    cloud, model = cluster.lab.cloud, web(cluster, public_ip=True, routes=ROUTES)
    cluster.build(model)
    (public_ip,) = cloud.public_ips
    cluster.lab.do(cloud.update_public_ip(public_ip, {"private_ip_id": None}))
    cluster.lab.do(cloud.delete_private_ip(cluster.addresses()[WEB].id))

    plan = cluster.plan(plan_main, model)

    assert (plan["refusal"], list(plan["requests"]), plan["changes_references"]) == ("", ["private_ips"], True)


def test_the_rules_of_the_previous_engine_stay_until_absent(cluster: Cluster) -> None:
    cluster.build(web(cluster))
    switched = {**web(cluster), "engine": "keepalived"}

    plan = cluster.plan(plan_main, switched)
    absent = cluster.plan(plan_absent, switched, security_rules=plan["security_rules"])

    assert {rule["description"] for rule in plan["security_rules"]} == {"Corosync", "VRRP"}
    assert (list(plan["requests"]), plan["has_leftovers"]) == (["security_group"], True)
    assert {(r["description"], r["state"]) for r in absent["security_group"]["rules"]} == {("Corosync", "absent")}


def test_a_switch_leaves_security_to_the_user(cluster: Cluster) -> None:
    assert "security_group" not in cluster.plan(plan_main, web(cluster), security=False)["requests"]


def test_a_policy_is_changed_when_only_its_statements_differ(cluster: Cluster) -> None:
    cluster.build(web(cluster))

    assert cluster.plan(plan_main, web(cluster), whole_verbs=True)["requests"] == {"policies": [COMPARTMENT_ID]}
    (policy,) = cluster.plan(plan_policies, web(cluster), whole_verbs=True, compartments=[COMPARTMENT_ID])["policies"]
    assert not any(" where " in statement for statement in policy["statements"])


def test_a_policy_in_another_compartment_has_its_own_name_and_no_power_over_instances(cluster: Cluster) -> None:
    places = [COMPARTMENT_ID, FURTHER_COMPARTMENT_ID]

    own, other = cluster.plan(plan_policies, {**web(cluster), "fencing": "oci"}, compartments=places)["policies"]

    assert (own["name"], other["name"]) == (NAME, f"{NAME}-{FURTHER_COMPARTMENT_ID[-8:]}")
    assert ["INSTANCE_POWER_ACTIONS" in str(policy["statements"]) for policy in (own, other)] == [True, False]


def test_the_cluster_s_group_gets_the_instance_that_replaces_another(cluster: Cluster) -> None:
    rule = f"ANY {{instance.id = '{cluster.facts('vr1')['instance_id']}', instance.id = 'ocid1.instance.oc1.iad.a'}}"
    cluster.lab.call(cluster.lab.cloud.iam.create_dynamic_group, NAME, rule, GROUP_DESCRIPTION)

    plan = cluster.plan(plan_main, web(cluster))

    assert (plan["refusal"], "dynamic_group" in plan["requests"]) == ("", True)


def test_what_the_administrators_have_made_is_used_and_neither_changed_nor_removed(cluster: Cluster) -> None:
    iam, everybody = cluster.lab.cloud.iam, f"ALL {{instance.compartment.id = '{COMPARTMENT_ID}'}}"
    cluster.lab.call(iam.create_dynamic_group, "all-servers", everybody, "All servers")
    wide = f"allow dynamic-group all-servers to manage virtual-network-family in compartment id {COMPARTMENT_ID}"
    cluster.lab.call(iam.create_policy, COMPARTMENT_ID, "servers", "All servers", [wide])
    names = {"dynamic_group": "all-servers", "policy": "servers"}

    plan, removal = (cluster.plan(step, web(cluster), **names) for step in (plan_main, plan_remove))

    assert (plan["refusal"], set(plan["requests"])) == ("", {"private_ips", "routers", "security_group"})
    assert (removal["policies"], removal["dynamic_group"]) == ([], {})


def test_what_others_need_is_refused_at_once(cluster: Cluster) -> None:
    lab, cloud = cluster.lab, cluster.lab.cloud
    lab.call(cloud.iam.create_dynamic_group, "databases", "ANY {instance.id = 'ocid1.instance.oc1.iad.a'}", "Databases")
    statement = f"allow dynamic-group databases to inspect vnics in compartment id {COMPARTMENT_ID}"
    lab.call(cloud.iam.create_policy, COMPARTMENT_ID, "databases", "", [statement])
    lab.do(cloud.set_network_security_groups({"nsg": NetworkSecurityGroup("nsg", "databases", now())}))
    lab.do(cloud.update_vnic(cluster.topology.instance("pod1-client").vnics[0].id, {"nsg_ids": {"nsg": now()}}))
    gateway = lab.do(cloud.create_private_ip(subnet_id=cluster.topology.subnet("pod1").id)).id
    lab.do(cloud.update_route_table(TABLE, [RouteRule(IPv4Network(DESTINATION), gateway)]))
    names = dict.fromkeys(("dynamic_group", "policy", "security_group"), "databases")

    refusal = cluster.plan(plan_main, web(cluster, routes=ROUTES), **names)["refusal"]

    assert "oci_dynamic_group = 'databases': expected a group that the nodes are in; vr1, vr2, vr3 are not" in refusal
    assert "oci_policy = 'databases': expected a policy that lets the nodes move their addresses" in refusal
    assert "oci_network_security_group = 'databases': expected a group for this cluster alone" in refusal
    assert f"cloudvip_vips (web).routes: expected no rule for {DESTINATION} in {TABLE}" in refusal


def test_the_dynamic_group_of_another_cluster_of_the_name_is_refused(cluster: Cluster) -> None:
    theirs = "ANY {instance.id = 'ocid1.instance.oc1.iad.a', instance.id = 'ocid1.instance.oc1.iad.b'}"
    cluster.lab.call(cluster.lab.cloud.iam.create_dynamic_group, NAME, theirs, GROUP_DESCRIPTION)

    assert (
        f"oci_dynamic_group = '{NAME}': expected a group of this cluster's instances; it has others, "
        "ocid1.instance.oc1.iad.a, ocid1.instance.oc1.iad.b."
    ) in cluster.plan(plan_main, web(cluster))["refusal"]


def test_an_address_of_someone_else_is_refused(cluster: Cluster) -> None:
    theirs = cluster.topology.instance("pod1-client").vnics[0].id
    cluster.lab.do(cluster.lab.cloud.create_private_ip(vnic_id=theirs, address=WEB))

    refusal = cluster.plan(plan_main, web(cluster))["refusal"]

    assert f"cloudvip_vips (web).address = '{WEB}': expected an address that nothing uses" in refusal


def test_a_mistyped_route_table_is_refused(cluster: Cluster) -> None:
    table = "ocid1.routetable.oc1..mistyped"

    assert table in cluster.plan(plan_main, web(cluster, routes=[{**ROUTES[0], "route_table_id": table}]))["refusal"]


def test_a_public_ip_in_a_private_subnet_is_refused(cluster: Cluster) -> None:
    subnets, subnet_id = cluster.lab.cloud.subnets, cluster.topology.subnet("pod1").id
    subnets[subnet_id] = replace(subnets[subnet_id], prohibits_public_ips=True)

    refusal = cluster.plan(plan_main, web(cluster, public_ip=True))["refusal"]

    assert "cloudvip_vips (web).public_ip = 'vrouters-web': expected a subnet that allows public IPs" in refusal


def test_a_node_without_room_for_the_security_group_is_refused(cluster: Cluster) -> None:
    cloud, vnic_id = cluster.lab.cloud, cluster.topology.instance("vr2").vnics[0].id
    groups = {str(n): NetworkSecurityGroup(str(n), f"other{n}", "then") for n in range(5)}
    cluster.lab.do(cloud.set_network_security_groups(groups))
    cluster.lab.do(cloud.update_vnic(vnic_id, {"nsg_ids": dict.fromkeys(groups, "then")}))

    assert f"{vnic_id} is in 5 others" in cluster.plan(plan_main, web(cluster))["refusal"]


def test_a_cluster_that_was_renamed_is_refused(cluster: Cluster) -> None:
    cluster.build(web(cluster))

    refusal = cluster.plan(plan_main, {**web(cluster, display_name="edge-web"), "cluster": "edge"})["refusal"]

    assert f"cloudvip_vips (web).address = '{WEB}': expected an address of the cluster 'edge'" in refusal
    assert "write cloudvip_cluster: vrouters into the group_vars of the new group" in refusal


def test_an_absent_address_stays_until_the_cluster_has_released_it(cluster: Cluster) -> None:
    pod1 = cluster.vip("pod1", POD1, "ens5")
    cluster.build(cluster.model(pod1, cluster.vip("web", WEB, "ens5")))
    model = cluster.model(pod1, cluster.vip("web", WEB, "ens5", "absent"))

    assert cluster.plan(plan_main, model)["requests"] == {}
    assert [(r["address"], r["state"]) for r in cluster.plan(plan_absent, model)["private_ips"]] == [(WEB, "absent")]


# Before the nodes release it, once more before it is deleted, and before a teardown.
@pytest.mark.parametrize("step", [plan_main, plan_absent, plan_removable])
def test_a_vip_that_something_else_needs_is_not_deleted_whichever_node_holds_it(cluster: Cluster, step: Any) -> None:
    cloud = cluster.lab.cloud
    cluster.build(web(cluster, public_ip=True, routes=ROUTES))
    object_id = cluster.addresses()[WEB].id
    cluster.lab.do(cloud.update_private_ip(object_id, {"vnic_id": cluster.facts("vr2")["vnics"][1]["vnic_id"]}))
    theirs = RouteRule(IPv4Network("203.0.113.0/24"), object_id)
    cluster.lab.do(cloud.update_route_table(TABLE, [*cloud.route_tables[TABLE].rules, theirs]))

    refusal = cluster.plan(step, web(cluster, public_ip=True, routes=ROUTES, state="absent"))["refusal"]

    assert f"cloudvip_vips (web).address = '{WEB}': expected nothing else to refer to it" in refusal
    assert "the rule for 203.0.113.0/24 of route table 'isv'" in refusal
    assert f"the rule for {DESTINATION}" not in refusal


def test_what_a_pod_without_vnics_has_left_behind_is_found(cluster: Cluster) -> None:
    cloud, subnet_id = cluster.lab.cloud, cluster.topology.subnet("pod2").id
    pod2 = {**cluster.vip("pod2", POD2, "ens6", "absent"), "bindings": {}, "subnet_id": subnet_id, "public_ip": True}
    model = cluster.model(cluster.vip("pod1", POD1, "ens5"), pod2)
    reserved = cluster.lab.do(cloud.create_private_ip(subnet_id=subnet_id, address=POD2))
    cluster.lab.do(cloud.create_public_ip(reserved.id, "vrouters-pod2"))

    main, absent = cluster.plan(plan_main, model), cluster.plan(plan_absent, model)

    assert (main["refusal"], absent["refusal"]) == ("", "")
    assert [request["private_ip_id"] for request in absent["public_ips"]] == [reserved.id]
    assert [(r["address"], r["subnet_id"]) for r in absent["private_ips"]] == [(POD2, subnet_id)]


@pytest.mark.parametrize(("check_mode", "detached"), [(False, 3), (True, 0)])
def test_the_vnics_of_an_absent_pod_are_detached_except_in_check_mode(
    cluster: Cluster, check_mode: bool, detached: int
) -> None:
    pod2 = {**cluster.vip("pod2", POD2, "ens6", "absent"), "subnet_id": cluster.topology.subnet("pod2").id}

    assert len(cluster.plan(plan_absent, cluster.model(pod2), check_mode=check_mode)["attachments"]) == detached


def test_nodes_that_have_the_vnics_of_a_pod_get_no_others(cluster: Cluster) -> None:
    pods = [{"name": "pod2", "address": POD2, "prefix": 28, "subnet_id": "ocid1.subnet.x"}]

    assert cluster.plan(plan_pods, {}, pods=pods, cluster="vrouters")["attachments"] == []
    assert cluster.lab.events == []


def test_without_a_dynamic_group_every_needed_permission_is_missing(cluster: Cluster) -> None:
    assert "missing_permissions" not in cluster.plan(plan_permissions, {}, failures=[{"permissions": []}])
    assert cluster.lab.events == []

    plan = cluster.plan(plan_permissions, {}, failures=[{"permissions": ["VNIC_READ", "VNIC_ASSIGN"]}])

    assert plan["missing_permissions"] == ["VNIC_ASSIGN", "VNIC_READ"]
