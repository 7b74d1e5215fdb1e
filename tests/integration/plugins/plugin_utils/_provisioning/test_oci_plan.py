# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans of the role `oci` beyond the contract suite, with the real modules against the lab's cloud."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from ipaddress import IPv4Network
from itertools import islice
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.identity import plan_permissions
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.inputs import OciInputs
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.pods import plan_pods
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.preview import Preview

from lab.cloud.names import COMPARTMENT_ID, FURTHER_COMPARTMENT_ID, TENANCY_ID
from lab.cloud.records import now
from lab.cloud.security import NetworkSecurityGroup
from lab.cloud.state import RouteRule
from lab.cloud.testing import running
from lab.topology import Topology
from tests.integration.roles.oci.cluster import DESTINATION, NAME, NODES, POD1, POD2, ROUTES, TABLE, WEB, Cluster
from tests.unit.plugins.world import World

GROUP_DESCRIPTION = "The nodes of the cluster vrouters"


@pytest.fixture
def cluster(world: World) -> Cluster:
    return Cluster(world.lab, world.topology)


def web(cluster: Cluster, **keys: Any) -> dict[str, Any]:
    """A model with one VIP."""
    return cluster.model({**cluster.vip("web", WEB, "ens5"), **keys})


def calls(cluster: Cluster, model: dict[str, Any]) -> Counter[str]:
    """Build the model, and count the API calls of the next plan, which has nothing to do, by resource."""
    cluster.build(model)
    cluster.lab.call(cluster.lab.events.clear)
    plan = cluster.step(model)
    assert (plan["refusal"], plan["pending"]) == ("", [])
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


@pytest.mark.parametrize("counts", [{"ens3": 50}, {"ens3": 1, "ens5": 24, "ens6": 25}])
def test_an_idle_plan_for_fifty_vips_makes_no_api_call_per_vip(wide: Cluster, counts: dict[str, int]) -> None:
    taken = {v.address for i in wide.topology.instances for v in i.vnics}
    vips = []
    for vnic in wide.topology.instance("vr1").vnics:
        free = (a for a in list(wide.topology.subnet(vnic.subnet).cidr.hosts())[1:] if a not in taken)
        vips += [wide.vip(f"v{a}", str(a), vnic.interface) for a in islice(free, counts.get(vnic.interface, 0))]

    assert len(vips) == 50
    # OCI has no call that lists the source/destination check of several VNICs, so each VNIC is read by itself.
    assert calls(wide, {**wide.model(*vips), "router": len(counts) > 1}) == {
        "vnics": 9,
        "subnets": 3,
        # A list of addresses or of IAM objects ends with an empty page.
        "privateIps": 6,
        "ipv6": 3,
        "publicIps": 1,
        # A route table is read a second time if its rule to a private IP has no description, and the dynamic group is
        # read for its matching rule.
        "routeTables": 2 if len(counts) == 1 else 3,
        "dynamicGroups": 3,
        "policies": 2,
        "networkSecurityGroups": 6,
        "securityLists": len(counts),
    }


def test_a_public_ip_is_removed_only_with_public_ip_false_and_nothing_else_changes(cluster: Cluster) -> None:
    cluster.build(web(cluster, public_ip=True))

    assert cluster.build(web(cluster)) == []
    assert cluster.build(web(cluster, public_ip=False)) == ["cloud: remove the public IP 198.18.113.1"]


def test_a_public_ip_follows_a_vip_whose_address_is_edited(cluster: Cluster) -> None:
    cluster.build(web(cluster, public_ip=True))

    cluster.build(web(cluster, public_ip=True, address="10.0.0.8"))

    assert [p.private_ip_id for p in cluster.lab.cloud.public_ips.values()] == [cluster.addresses()["10.0.0.8"].id]


def test_after_an_engine_switch_the_old_engines_security_rules_stay_until_the_cleanup_step(cluster: Cluster) -> None:
    cluster.build(web(cluster))

    for step, engines in (("main", {"Corosync", "VRRP"}), ("absent", {"VRRP"})):
        cluster.step({**web(cluster), "engine": "keepalived"}, step)
        (group,) = cluster.lab.cloud.network_security_groups.values()
        assert {rule.description for rule in group.rules} == engines


def test_with_security_false_no_security_group_is_created(cluster: Cluster) -> None:
    cluster.build(web(cluster), security=False)

    assert cluster.lab.cloud.network_security_groups == {}


def test_with_iam_false_the_run_makes_no_iam_call_and_prints_the_matching_rule_and_policy_statements(cluster):
    cluster.build(web(cluster), iam=False, domain="Other")
    told = "\n".join(cluster.step(web(cluster), iam=False)["found"]["for_administrator"])
    cluster.step(web(cluster), "remove", iam=False)
    asked = {event["path"].split("/")[2] for event in cluster.lab.events}
    cluster.build(web(cluster))

    (group,), (policy,) = cluster.lab.cloud.iam.dynamic_groups.values(), cluster.lab.cloud.iam.policies.values()
    assert not asked & {"dynamicGroups", "policies", "domains", "tenancies", "compartments"}
    assert all(text.replace(group.id, "GROUP") in told for text in (group.matching_rule, *policy.statements))


def test_a_vips_private_and_public_ip_get_its_defined_tags_and_keep_other_ones(cluster):
    made = cluster.build(web(cluster, public_ip=True, defined_tags={"Ops": {"Team": "web", "Cost": "1"}}))
    edited = web(cluster, public_ip=True, defined_tags={"ops": {"cost": "2"}})
    cluster.build(edited)

    both = [cluster.addresses()[WEB], *cluster.lab.cloud.public_ips.values()]
    assert not [line for line in made if "change" in line and " IP " in line]
    assert [each.defined_tags for each in both] == [{"Ops": {"Team": "web", "Cost": "2"}}] * 2
    assert cluster.build(edited) == []


def test_a_policy_is_changed_when_only_its_statements_differ(cluster: Cluster) -> None:
    cluster.build(web(cluster))

    # The new statements are added first, and the old ones are removed after the switch.
    assert cluster.build(web(cluster), whole_verbs=True) == [f"cloud: change the policy {NAME}"] * 2
    (policy,) = cluster.lab.cloud.iam.policies.values()
    assert not any(" where " in statement for statement in policy.statements)


def test_the_iam_policy_for_a_second_compartment_has_its_own_name_and_permits_no_power_actions(
    cluster: Cluster,
) -> None:
    cluster.move_to_another_compartment("pod1")

    cluster.build({**web(cluster), "fencing": "oci"})

    fences = {p.name: "INSTANCE_POWER_ACTIONS" in str(p.statements) for p in cluster.lab.cloud.iam.policies.values()}
    assert fences == {NAME: True, f"{NAME}-{FURTHER_COMPARTMENT_ID[-8:]}": False}


def as_released(cluster: Cluster) -> None:
    """Leave a cluster as version 0.2.0 has made it: only its private IP has a tag."""
    cluster.build(web(cluster, public_ip=True, routes=[*ROUTES, {**ROUTES[0], "destination": "198.18.113.0/24"}]))
    lab, cloud = cluster.lab, cluster.lab.cloud
    ((public_id, _),), (group,) = cloud.public_ips.items(), cloud.network_security_groups.values()
    lab.do(cloud.update_public_ip(public_id, {"freeform_tags": {}}))
    lab.do(cloud.set_network_security_groups({group.id: replace(group, freeform_tags={})}))
    lab.do(
        cloud.update_route_table(
            TABLE, [replace(r, description="vrouters-web") for r in cloud.route_tables[TABLE].rules]
        )
    )


@pytest.mark.parametrize("is_upgraded", [False, True])
def test_a_teardown_deletes_the_objects_of_0_2_0_except_its_untagged_public_ip(
    cluster: Cluster, is_upgraded: bool
) -> None:
    as_released(cluster)
    cloud, model = cluster.lab.cloud, web(cluster, public_ip=True, routes=ROUTES)
    if is_upgraded:
        cluster.build(model)
        assert "The inventory lacks the rule for 198.18.113.0/24" in str(cluster.step(model)["messages"])
        assert len(cloud.route_tables[TABLE].rules) == 2

    said = cluster.step(model, "remove")["messages"]

    assert not any((cluster.addresses(), cloud.route_tables[TABLE].rules, cloud.network_security_groups))
    assert [(p.private_ip_id, p.freeform_tags) for p in cloud.public_ips.values()] == [(None, {})]
    assert "does not delete the public IP 198.18.113.1" in str(said)


def test_conflicts_with_a_foreign_dynamic_group_policy_security_group_and_route_are_reported_together(
    cluster: Cluster,
) -> None:
    lab, cloud = cluster.lab, cluster.lab.cloud
    lab.call(cloud.iam.create_dynamic_group, "databases", "ANY {instance.id = 'ocid1.instance.oc1.iad.a'}", "Databases")
    statement = f"allow dynamic-group databases to inspect vnics in compartment id {COMPARTMENT_ID}"
    lab.call(cloud.iam.create_policy, COMPARTMENT_ID, "databases", "", [statement])
    lab.do(cloud.set_network_security_groups({"nsg": NetworkSecurityGroup("nsg", "databases", now())}))
    lab.do(cloud.update_vnic(cluster.topology.instance("pod1-client").vnics[0].id, {"nsg_ids": {"nsg": now()}}))
    gateway = lab.do(cloud.create_private_ip(subnet_id=cluster.topology.subnet("pod1").id)).id
    lab.do(cloud.update_route_table(TABLE, [RouteRule(IPv4Network(DESTINATION), gateway)]))
    names = dict.fromkeys(("dynamic_group", "policy", "network_security_group"), "databases")

    refusal = cluster.step(web(cluster, routes=ROUTES), **names)["refusal"]

    assert "oci_dynamic_group = 'databases': expected a group that the nodes are in; vr1, vr2, vr3 are not" in refusal
    assert "oci_policy = 'databases': expected a policy that lets the nodes move their addresses" in refusal
    assert "oci_network_security_group = 'databases': expected a group for this cluster alone" in refusal
    assert f"cloudvip_vips (web).routes: expected no rule for {DESTINATION} in {TABLE}" in refusal


@pytest.mark.parametrize(
    ("instance", "compartment", "is_refused"),
    [
        pytest.param("ocid1.instance.oc99.lab.a", COMPARTMENT_ID, False, id="gone"),
        pytest.param("ocid1.instance.oc99.iad.a", COMPARTMENT_ID, True, id="in another region"),
        pytest.param("ocid1.instance.oc99.lab.a", FURTHER_COMPARTMENT_ID, True, id="in another compartment"),
    ],
)
def test_a_missing_instance_counts_as_deleted_only_in_the_same_region_and_compartment(
    cluster: Cluster, instance: str, compartment: str, is_refused: bool
) -> None:
    lab, iam = cluster.lab, cluster.lab.cloud.iam
    group = lab.call(iam.create_dynamic_group, NAME, f"ANY {{instance.id = '{instance}'}}", GROUP_DESCRIPTION)
    statement = f"allow dynamic-group id {group.id} to use vnics in compartment id {compartment}"
    lab.call(
        iam.create_policy, compartment, NAME, "Lets the nodes of the cluster vrouters move its addresses", [statement]
    )

    assert ("same name" in cluster.step(web(cluster))["refusal"]) == is_refused


def test_an_address_that_another_vnic_has_is_refused(cluster: Cluster) -> None:
    theirs = cluster.topology.instance("pod1-client").vnics[0].id
    cluster.lab.do(cluster.lab.cloud.create_private_ip(vnic_id=theirs, address=WEB))

    refusal = cluster.step(web(cluster))["refusal"]

    assert f"cloudvip_vips (web).address = '{WEB}': expected an address that nothing uses" in refusal


def test_a_mistyped_route_table_is_refused(cluster: Cluster) -> None:
    table = "ocid1.routetable.oc1..mistyped"

    assert table in cluster.step(web(cluster, routes=[{**ROUTES[0], "route_table_id": table}]))["refusal"]


def test_a_public_ip_in_a_private_subnet_is_refused(cluster: Cluster) -> None:
    subnets, subnet_id = cluster.lab.cloud.subnets, cluster.topology.subnet("pod1").id
    subnets[subnet_id] = replace(subnets[subnet_id], prohibits_public_ips=True)

    refusal = cluster.step(web(cluster, public_ip=True))["refusal"]

    assert "cloudvip_vips (web).public_ip = 'vrouters-web': expected a subnet that allows public IPs" in refusal


def test_a_node_without_room_for_the_security_group_is_refused(cluster: Cluster) -> None:
    cloud, vnic_id = cluster.lab.cloud, cluster.topology.instance("vr2").vnics[0].id
    groups = {str(n): NetworkSecurityGroup(str(n), f"other{n}", now()) for n in range(5)}
    cluster.lab.do(cloud.set_network_security_groups(groups))
    cluster.lab.do(cloud.update_vnic(vnic_id, {"nsg_ids": dict.fromkeys(groups, "then")}))

    assert f"{vnic_id} is in 5 others" in cluster.step(web(cluster))["refusal"]


def test_the_private_ip_of_a_vip_with_state_absent_is_deleted_only_in_the_cleanup_step(cluster: Cluster) -> None:
    pod1 = cluster.vip("pod1", POD1, "ens5")
    cluster.build(cluster.model(pod1, cluster.vip("web", WEB, "ens5")))
    model = cluster.model(pod1, cluster.vip("web", WEB, "ens5", "absent"))

    assert cluster.step(model)["pending"] == ["leftovers"]
    assert cluster.step(model, "absent")["cloud_changes"] == [f"cloud: remove the private IP {WEB}"]


# The check runs before the nodes release the VIP, again before its deletion, and before a teardown.
@pytest.mark.parametrize("step", ["plan", "absent", "removable"])
def test_a_vip_that_a_foreign_route_refers_to_is_not_deleted_whichever_node_holds_it(
    cluster: Cluster, step: Any
) -> None:
    cloud = cluster.lab.cloud
    cluster.build(web(cluster, public_ip=True, routes=ROUTES))
    object_id = cluster.addresses()[WEB].id
    cluster.lab.do(cloud.update_private_ip(object_id, {"vnic_id": cluster.facts("vr2")["vnics"][1]["vnic_id"]}))
    theirs = RouteRule(IPv4Network("198.18.113.0/24"), object_id)
    cluster.lab.do(cloud.update_route_table(TABLE, [*cloud.route_tables[TABLE].rules, theirs]))

    refusal = cluster.step(web(cluster, public_ip=True, routes=ROUTES, state="absent"), step)["refusal"]

    assert f"cloudvip_vips (web).address = '{WEB}': expected nothing else to refer to it" in refusal
    assert "the rule for 198.18.113.0/24 of route table 'isv'" in refusal
    assert f"the rule for {DESTINATION}" not in refusal


def test_the_private_ip_of_an_absent_pod_without_vnics_is_deleted(cluster: Cluster) -> None:
    cloud, subnet_id = cluster.lab.cloud, cluster.topology.subnet("pod2").id
    pod2 = {**cluster.vip("pod2", POD2, "ens6", "absent"), "bindings": {}, "subnet_id": subnet_id}
    model = cluster.model(cluster.vip("pod1", POD1, "ens5"), pod2)
    reserved = cloud.create_private_ip(
        subnet_id=subnet_id, address=POD2, freeform_tags={"cloudvip-cluster": "vrouters"}
    )
    cluster.lab.do(reserved)

    assert f"cloud: remove the private IP {POD2}" in cluster.build(model)


@pytest.mark.parametrize("is_absent", [True, False])
def test_vnics_that_an_older_version_has_attached_are_detached_with_their_pod_or_reported(
    cluster: Cluster, is_absent: bool
) -> None:
    cloud, subnet_id = cluster.lab.cloud, cluster.topology.subnet("pod2").id
    pod2 = {**cluster.vip("pod2", POD2, "ens6", "absent"), "subnet_id": subnet_id}
    vr1, vr2, vr3 = (pod2["bindings"][node]["vnic_id"] for node in NODES)
    for vnic_id in (vr1, vr2):
        cluster.lab.do(cloud.update_vnic(vnic_id, {"display_name": f"vrouters-{subnet_id[-8:]}"}))

    done = cluster.step(cluster.model(pod2) if is_absent else cluster.model(), "absent")

    assert {vr1, vr2, vr3} - set(cloud.vnics) == ({vr1, vr2} if is_absent else set())
    assert (subnet_id in str(done["messages"])) != is_absent


def planned(cluster: Cluster, step: Any, /, **options: Any) -> dict[str, Any]:
    place = {"tenancy_id": TENANCY_ID, "compartment_id": COMPARTMENT_ID, "dynamic_group": NAME}
    return step(
        OciInputs("vr1", {node: cluster.facts(node) for node in NODES}, **place, **options), Preview(cluster.run)
    )


def test_no_vnic_is_attached_to_nodes_that_already_have_one_in_a_pods_subnet(cluster: Cluster) -> None:
    pods = [{"name": "pod2", "address": POD2, "prefix": 28, "subnet_id": "ocid1.subnet.x"}]

    assert planned(cluster, plan_pods, pods=pods)["attachments"] == []
    assert cluster.lab.events == []


def test_without_a_dynamic_group_every_needed_permission_is_missing(cluster: Cluster) -> None:
    assert "missing_permissions" not in planned(cluster, plan_permissions, failures=[{"permissions": []}])
    assert cluster.lab.events == []

    plan = planned(cluster, plan_permissions, failures=[{"permissions": ["VNIC_READ", "VNIC_ASSIGN"]}])

    assert plan["missing_permissions"] == ["VNIC_ASSIGN", "VNIC_READ"]


def test_the_nodes_may_fence_until_the_end_of_the_run_that_switches_fencing_off(cluster: Cluster) -> None:
    cluster.build({**web(cluster), "fencing": "oci"})

    assert cluster.step(web(cluster))["pending"] == ["leftovers"]

    assert cluster.build(web(cluster)) == [f"cloud: change the policy {NAME}"]
    assert "INSTANCE_POWER_ACTIONS" not in str(cluster.lab.cloud.iam.policies)


@pytest.mark.parametrize("is_brought", [False, True])
def test_a_new_pods_address_gets_a_display_name_and_an_existing_address_keeps_its_own(cluster, is_brought):
    subnet_id = cluster.lab.cloud.topology.subnet("pod3").id
    if is_brought:
        cluster.run("oci_private_ip", {"private_ips": [{"address": "10.0.0.68", "subnet_id": subnet_id}]}, False)
    pods = [{"name": "pod3", "address": "10.0.0.68", "prefix": 28, "subnet_id": subnet_id}]

    (address,) = planned(cluster, plan_pods, cluster="vrouters", pods=pods)["private_ips"]

    assert address["display_name"] == (None if is_brought else "vrouters-pod3")
