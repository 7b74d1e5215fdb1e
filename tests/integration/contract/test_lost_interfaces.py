# SPDX-License-Identifier: GPL-3.0-or-later
"""A VIP can be deleted although some or all nodes have no interface in its subnet."""

import re
from dataclasses import replace
from ipaddress import IPv4Address

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError

from lab import topology
from lab.aws.account import History, create_account, stable_id
from lab.openstack.instances import launch
from tests.integration.contract.oci import SHAPE
from tests.integration.contract.tenancy import MACHINES, Site

NODES = MACHINES[:2]
SUBNET, VIP = "10.10.2.0/24", "10.10.2.50"
POD = SHAPE.subnet("pod").id
only_oci = pytest.mark.parametrize("cloud", ["oci"], indirect=True)


def attach_in_oci(cloud, _monkeypatch):
    attachments = [cloud.lab.do(cloud.cloud.attach_vnic(SHAPE.instance(machine).id, POD)) for machine in NODES]
    cloud.lab.call(cloud.cloud.settle, attachments)
    return lambda machine: cloud.lab.do(cloud.cloud.detach_vnic(attachments[NODES.index(machine)].id))


def report_second_interfaces(cloud, monkeypatch, interfaces):
    """Extend each machine's fact by its entry in `interfaces`, which is looked up again at each call."""
    first = cloud.fact

    def fact(machine):
        common = {"subnet_cidr": SUBNET, "virtual_router_ip": "10.10.2.1", "interface": "eth1"}
        second = [{**common, **interfaces[machine]}] if machine in interfaces else []
        return {**first(machine), "vnics": [*first(machine)["vnics"], *second]}

    monkeypatch.setattr(cloud, "fact", fact)


def attach_in_aws(cloud, monkeypatch):
    added = {m: topology.VnicSpec("eth1", "private", IPv4Address(f"10.10.2.1{m[1]}"), m) for m in NODES}
    nodes = (replace(i, vnics=(*i.vnics, added[i.name])) if i.name in added else i for i in cloud.shape.instances)
    cloud.account.ec2.reset(History(create_account(replace(cloud.shape, instances=tuple(nodes)))))
    interfaces = {
        machine: {"vnic_id": stable_id("eni", f"{machine}/eth1"), "mac": vnic.mac, "private_ip": str(vnic.address)}
        for machine, vnic in added.items()
    }
    report_second_interfaces(cloud, monkeypatch, interfaces)

    def detach(machine):
        key = interfaces.pop(machine)["vnic_id"]
        del cloud.now.objects[key], cloud.now.addresses[key]
        cloud.account.ec2.history.keep()

    return detach


def attach_in_openstack(cloud, monkeypatch):
    network = cloud.neutron.create_network(name="second")
    cloud.neutron.create_subnet(network_id=network.id, ip_version=4, cidr=SUBNET, is_dhcp_enabled=False)
    ports = {m: launch(cloud.plane, network, f"10.10.2.1{m[1]}", device_id=cloud.machines[m].device_id) for m in NODES}
    interfaces = {
        machine: {"vnic_id": port.mac_address, "mac": port.mac_address, "private_ip": port.fixed_ips[0]["ip_address"]}
        for machine, port in ports.items()
    }
    report_second_interfaces(cloud, monkeypatch, interfaces)

    def detach(machine):
        del interfaces[machine]
        cloud.plane.connect("admin").network.delete_port(ports[machine].id)

    return detach


# Each function attaches both nodes to SUBNET, and returns a function that detaches one node.
ATTACH = {"oci": attach_in_oci, "aws": attach_in_aws, "openstack": attach_in_openstack}


def offered(site):
    return yaml.safe_load("\n".join(re.findall(r"(?m)^ *- \{.*", site.run().said))) or []


def has_vip(cloud):
    return any(VIP in f"{key} {thing.state}" for key, thing in cloud.snapshot().items())


def plain_site(cloud):
    return Site(
        cloud, "web", dict(zip(("n1", "n2"), NODES, strict=True)), [{"name": "app", "address": cloud.address(50)}]
    )


@pytest.mark.parametrize(
    ("cloud", "lost"),
    # Only in OpenStack does a run see the VIPs of a subnet that all nodes have left.
    [("oci", 1), ("aws", 1), ("openstack", 1), ("openstack", 2)],
    indirect=["cloud"],
)
def test_the_suggested_state_absent_entry_deletes_a_vip_in_a_subnet_that_nodes_have_left(cloud, monkeypatch, lost):
    detach = ATTACH[cloud.name](cloud, monkeypatch)
    site = plain_site(cloud)
    site.vips.append({"name": "second", "address": f"{VIP}/24"})
    site.run()
    site.vips.pop()
    for machine in NODES[-lost:]:
        detach(machine)
    assert has_vip(cloud)

    site.vips += offered(site)

    assert site.run().said == ""
    assert not has_vip(cloud)


@only_oci
def test_a_vip_with_state_absent_is_deleted_in_a_removed_pods_subnet_and_gets_a_warning_in_an_unknown_subnet(cloud):
    cloud.further(site := Site(cloud, "web", {"n1": "m1", "n2": "m2"}, [{"name": "app", "address": cloud.address(51)}]))
    site.run()
    site.variables["pods"][0]["state"] = "absent"
    site.run()
    tags = {"cloudvip-cluster": "web"}
    cloud.lab.do(cloud.cloud.create_private_ip(subnet_id=POD, address=VIP, freeform_tags=tags))
    site.vips += offered(site)
    pods = site.variables.pop("pods")

    assert f"has not looked for cloudvip_vips (old1) {VIP}" in site.run().said

    site.variables["pods"] = pods
    assert site.run().said == ""
    assert not has_vip(cloud)


@only_oci
def test_the_suggested_state_absent_entry_deletes_the_vip_of_a_pod_whose_vnic_only_one_node_got(cloud):
    site = plain_site(cloud)
    site.run()
    for host in set(range(2, 254)) - {50, 100}:
        cloud.lab.do(cloud.cloud.create_private_ip(subnet_id=POD, address=f"10.10.2.{host}"))
    cloud.further(site)
    with pytest.raises(RefusalError, match="no free private IP"):
        site.run()
    assert sorted(len(cloud.vnics(machine)) for machine in NODES) == [1, 2]
    site.variables.clear()

    site.vips += offered(site)
    site.run()

    assert not has_vip(cloud)


@only_oci
def test_deleting_a_vip_needs_no_interface_name_although_nodes_have_two_interfaces_in_its_subnet(cloud, monkeypatch):
    for _ in range(2):
        attach_in_oci(cloud, monkeypatch)
    site = plain_site(cloud)
    site.vips.append({"name": "second", "address": f"{VIP}/24", "interface": "ens6"})
    site.run()
    site.vips.pop()

    site.vips += offered(site)
    site.run()

    assert not has_vip(cloud)


@only_oci
@pytest.mark.parametrize("is_brought", [False, True])
def test_a_teardown_after_all_machines_were_replaced_deletes_a_pods_vip_only_if_the_cluster_created_it(
    cloud, is_brought
):
    if is_brought:
        cloud.lab.do(cloud.cloud.create_private_ip(subnet_id=POD, address=VIP))
    site = Site.full(cloud)
    site.run()
    for machine in NODES:
        cloud.terminate(machine)
    site.nodes = dict(zip(site.nodes, MACHINES[2:4], strict=True))

    outcome = site.teardown()

    assert has_vip(cloud) == is_brought
    assert (VIP in outcome.said) == is_brought
    assert [key for key, thing in cloud.snapshot().items() if "cloudvip" in str(thing.state)] == []
