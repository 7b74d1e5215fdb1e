# SPDX-License-Identifier: GPL-3.0-or-later
"""The changes and the refusals of a second `apply` of terraform/oci."""

import json
from ipaddress import IPv4Network

import oci
import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import present_vips

from lab.cloud.names import COMPARTMENT_ID
from lab.cloud.state import RouteRule
from lab.topology import ocid
from tests.integration.collection import package

pytestmark = pytest.mark.slow

RELEASED = "41aa3d85"
A1, A2, X86 = (f"VM.Standard.{name}.Flex" for name in ("A1", "A2", "E4"))
NODES = ["first1", "first2"]


def of_nodes(clone, attribute):
    return [getattr(clone.cloud.instance_named(name), attribute) for name in NODES]


def subnets(clone):
    return sorted(subnet.name for subnet in clone.cloud.subnets.values())


def test_applying_over_the_released_versions_state_replaces_and_restarts_nothing(clone):
    clone.check_out(RELEASED)
    assert "imds-disable-v1" in clone.tofu("apply", pods=1, status=1)
    clone.cloud.refuses_legacy_imds = False
    clone.tofu("apply", pods=1)
    objects, inventory, asked = set(clone.cloud.given), clone.inventory, len(clone.lab.events)

    clone.check_out()
    clone.tofu("apply", pods=1)

    assert {event.get("method", "GET") for event in clone.lab.events[asked:]} == {"GET", "PUT"}
    assert (set(clone.cloud.given), clone.restarted) == (objects, [])
    assert of_nodes(clone, "fault_domain") == ["FAULT-DOMAIN-1", "FAULT-DOMAIN-2"]
    for key in of_nodes(clone, "id"):
        assert clone.cloud.given[key]["instanceOptions"] == {"areLegacyImdsEndpointsDisabled": True}
    assert inventory.items() <= clone.inventory.items()
    assert "No changes." in clone.tofu("plan", pods=1)


def test_a_hand_written_inventory_is_never_overwritten_and_blocks_no_destroy(clone):
    own = "cloudvip: {children: {mine: {hosts: {n1: }}}}\n"
    clone.hosts.parent.mkdir(parents=True)
    clone.hosts.write_text(own)

    assert "inventory/first/hosts.yml was not written by Terraform" in clone.refused()
    assert clone.hosts.read_text() == own

    clone.hosts.unlink()
    clone.tofu("apply")
    clone.hosts.write_text(own)
    clone.refused(pods=1)
    clone.tofu("destroy")
    assert (clone.hosts.read_text(), subnets(clone)) == (own, [])


def test_lists_in_group_vars_add_to_the_generated_ones(clone):
    clone.tofu("apply", pods=1)
    own = {"cloudvip_vips": [{"name": "shop", "address": "10.20.0.51/24"}], "cloudvip_pods": []}
    (folder := clone.hosts.parent / "group_vars").mkdir()
    (folder / "first.yml").write_text(json.dumps(own))

    read = package.run(clone.root, "ansible-inventory", "-i", "inventory/first", "--host", "first1")

    vips = present_vips(json.loads(package.done(read)), "first", NODES)
    assert [(vip.name, vip.public_ip) for vip in vips] == [("service", True), ("shop", None), ("pod1", None)]
    assert read.stderr == ""


def test_terraform_keeps_a_removed_pods_subnet_until_the_playbook_has_deleted_its_vip(clone):
    wanted = {"ocpus": [3, 3], "pods": 1}
    clone.tofu("apply", **{**wanted, "pods": 2})
    vip = clone.lab.do(clone.cloud.create_private_ip(subnet_id=ocid("subnet", "first-pod2"), address="10.20.2.50"))

    said = clone.tofu("apply", **wanted)

    assert "first-pod2 stays, because it has the private IPs 10.20.2.50" in said
    assert "ansible-playbook site.yml -i inventory/first" in said
    pods = [(pod["name"], pod.get("state"), pod["routes"]) for pod in clone.inventory["cloudvip_generated_pods"]]
    assert pods == [("pod1", None, []), ("pod2", "absent", [])]

    clone.lab.do(clone.cloud.delete_private_ip(vip.id))
    assert "Warning" not in clone.tofu("apply", **wanted)
    assert subnets(clone) == ["first-nodes", "first-pod1"]
    assert [pod["name"] for pod in clone.inventory["cloudvip_generated_pods"]] == ["pod1"]


def test_a_failed_apply_leaves_the_inventory_and_the_next_one_repairs_it(clone):
    clone.tofu("apply")
    before = clone.hosts.read_text()
    clone.lab.fault(effect="status", status=400, code="LimitExceeded", method="POST", path="subnets")

    assert "LimitExceeded" in clone.tofu("apply", pods=1, status=1)

    assert clone.hosts.read_text() == before
    clone.lab.call(clone.lab.faults.clear)
    clone.tofu("apply", pods=1)
    assert len(clone.inventory["cloudvip_pods"]) == 1
    clone.hosts.unlink()
    clone.tofu("apply", pods=1)
    assert len(clone.inventory["cloudvip_pods"]) == 1


def test_terraform_plans_no_change_for_a_route_to_a_vip_that_was_added_to_the_nodes_route_table(clone):
    clone.tofu("apply")
    table = clone.cloud.route_tables[ocid("routetable", "first-nodes")]
    vip = clone.lab.do(clone.cloud.create_private_ip(subnet_id=ocid("subnet", "first-nodes"), address="10.20.0.50"))
    rules = [*table.rules, RouteRule(IPv4Network("192.0.2.0/24"), vip.id, None)]
    clone.lab.do(clone.cloud.update_route_table(table.id, rules))

    assert "No changes." in clone.tofu("plan")


def test_an_apply_that_would_restart_both_nodes_at_once_is_refused(clone):
    clone.tofu("apply")

    for both in ({"ocpus": [2, 2]}, {"fault_domains": [1, 3]}, {"availability_domain": 2}):
        assert "first1 and first2 while no other node runs" in clone.refused(**both)
    assert "one node at a time" in clone.refused("-var", f"shape={A2}")
    clone.lab.call(clone.cloud.set_instance_state, "first1", "STOPPED")
    assert "first2 while no other node runs" in clone.refused(shape=[A1, A2])
    clone.lab.call(clone.cloud.set_instance_state, "first1", "RUNNING")

    clone.tofu("apply", "-var", f'shape=["{A1}", "{A2}"]')
    assert clone.restarted == ["first2"]
    clone.tofu("apply", shape=A2)
    assert clone.restarted == ["first2", "first1"]
    clone.tofu("apply", shape=A2, fault_domains=[1, 2])
    assert of_nodes(clone, "fault_domain") == ["FAULT-DOMAIN-1", "FAULT-DOMAIN-2"]


def test_another_architecture_needs_a_destroy_also_after_a_shortage_of_capacity(clone):
    clone.lab.fault(
        effect="status", status=400, message="Out of host capacity.", method="POST", path="instances", count=1
    )
    clone.tofu("apply", status=1)
    assert len(clone.cloud.instances) == 1

    assert "destroy first" in clone.refused(shape=X86)
    clone.tofu("plan", shape=A2)

    clone.tofu("destroy", shape=X86)
    clone.tofu("apply", shape=X86)
    assert of_nodes(clone, "lifecycle_state") == ["RUNNING", "RUNNING"]


def test_a_destroy_is_refused_until_the_teardown_has_deleted_the_clusters_objects(clone):
    teardown = "ansible-playbook playbooks/teardown.yml -i inventory/first -e cloudvip_teardown=first"
    clone.tofu("apply", pods=1)
    clone.use_ansible()
    network = oci.core.VirtualNetworkClient(clone.lab.sdk_config, service_endpoint=clone.lab.url)
    network.base_client.session.trust_env, network.base_client.session.verify = False, str(clone.lab.pki.ca_file)
    inventory = clone.hosts.read_text()

    details = {"compartmentId": COMPARTMENT_ID, "vcnId": clone.cloud.vcn_id, "displayName": "cloudvip-first"}
    group = network.create_network_security_group(details).data
    assert teardown in clone.refused(command="destroy", pods=1)
    network.delete_network_security_group(group.id)

    details = {"subnetId": ocid("subnet", "first-pod1"), "freeformTags": {"cloudvip-cluster": "first"}}
    vip = network.create_private_ip({**details, "ipAddress": "10.20.1.50", "lifetime": "RESERVED"}).data
    assert teardown in clone.refused(command="destroy", pods=1)
    assert "0 added, 0 changed, 0 destroyed" in clone.tofu("apply", pods=1)
    assert clone.hosts.read_text() == inventory
    network.delete_private_ip(vip.id)

    clone.tofu("destroy", pods=1)
    assert subnets(clone) == []


def test_a_destroy_whose_check_cannot_run_prints_how_to_skip_the_check(clone):
    clone.tofu("apply")
    known_hosts = clone.hosts.parent / ".known_hosts"
    known_hosts.touch()

    assert "delete inventory/first/.known_hosts to skip this check" in clone.refused(command="destroy")

    known_hosts.unlink()
    clone.tofu("destroy")

    assert subnets(clone) == []


def test_one_variable_puts_the_nodes_into_two_availability_domains(clone):
    clone.tofu("apply", availability_domain=[1, 2])

    assert [name[-4:] for name in of_nodes(clone, "availability_domain")] == ["AD-1", "AD-2"]
    assert not any("faultDomain" in clone.cloud.given[key] for key in of_nodes(clone, "id"))
    said = clone.refused(availability_domain=[1, 2, 3], fault_domains=[0, 1], shape=[])
    assert said.count("Invalid value for variable") == 3
