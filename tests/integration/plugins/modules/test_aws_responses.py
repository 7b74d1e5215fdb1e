# SPDX-License-Identifier: GPL-3.0-or-later
"""AWS responses with unknown enum values and unusual objects. The contract suite tests missing fields."""

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import Host
from ansible_collections.cloudvip.ha.plugins.module_utils._network.instance_metadata import MetadataError
from ansible_collections.cloudvip.ha.plugins.modules import ec2_facts

from lab.aws import wire
from lab.aws.account import INSTANCE_TYPE
from lab.aws.metadata import _values
from tests.integration.contract.aws import Aws, instance, interface
from tests.integration.contract.tenancy import MACHINES, Site
from tests.integration.contract.test_ownership import assert_refused
from tests.unit.aws import PRIVATE_TABLE, SUBNET

NEW = "something-new"


@pytest.fixture
def cloud(account):
    return Aws(account)


@pytest.fixture
def replace_value(monkeypatch):
    """Replace a value on the wire, because the lab sends only the values that botocore's model lists."""

    def replace_value(element, value):
        answer, old, new = wire.answer, *(f"<{element}>{each}</{element}>".encode() for each in (value, NEW))
        monkeypatch.setattr(wire, "answer", lambda *arguments: answer(*arguments).replace(old, new))

    return replace_value


def test_unknown_enum_values_from_ec2_cause_no_change_and_another_clusters_objects_stay_protected(cloud, replace_value):
    site, before = Site.full(cloud), cloud.snapshot()
    site.run()
    for element, value in (
        ("name", "running"),
        ("status", "in-use"),
        ("state", "active"),
        ("instanceType", INSTANCE_TYPE),
    ):
        replace_value(element, value)

    assert site.run().changes == []
    assert_refused(cloud, Site.full(cloud, machines=MACHINES[2:4], first=60).teardown, "same name")
    site.teardown()
    assert cloud.snapshot() == before


def test_an_unknown_type_of_reservation_or_root_device_is_refused_and_named(cloud, replace_value):
    site = Site.full(cloud)
    site.variables |= {"engine": "pacemaker", "fencing": "aws"}
    cloud.do("CreateSubnetCidrReservation", SubnetId=SUBNET, Cidr="10.10.1.50/32", ReservationType="explicit")
    replace_value("reservationType", "explicit")
    replace_value("rootDeviceType", "ebs")

    assert_refused(cloud, site.run, f"reserves this address for {NEW}", f"root device of type {NEW}")


@pytest.mark.parametrize(
    ("target", "named"), [({"CoreNetworkArn": "arn:aws:core"}, "arn:aws:core"), ({}, "does not know")]
)
def test_an_existing_vpc_route_with_an_unusual_target_is_refused_and_not_replaced(cloud, target, named):
    cloud.now.objects[PRIVATE_TABLE]["Routes"].append({"DestinationCidrBlock": "172.16.50.0/24", **target})
    cloud.account.ec2.history.keep()

    assert_refused(cloud, Site.full(cloud).run, named)


def test_rules_for_prefix_lists_stay_in_the_users_security_group(cloud):
    key = cloud.do("CreateSecurityGroup", GroupName="cloudvip-web")["GroupId"]
    rule = {"IpProtocol": "tcp", "FromPort": 22, "ToPort": 22, "PrefixListIds": [{"PrefixListId": "pl-1"}]}
    cloud.do("AuthorizeSecurityGroupIngress", GroupId=key, IpPermissions=[rule])
    site, before = Site.full(cloud), cloud.snapshot()

    site.run()
    site.teardown()

    assert cloud.snapshot() == before


def facts(cloud, tmp_path):
    values, none = _values(cloud.now, instance("m1"), cloud.account.ec2, 0), frozenset()
    host = Host({values["mac"]: "ens3"}, {}, {}, {}, [], {}, none, {}, None, none, none)
    return ec2_facts.gather(lambda path: values[path.strip("/")], host, tmp_path)


@pytest.mark.parametrize(("addresses", "usable"), [([], []), (["10.10.1.200"], ["eni-2"])], ids=["no IPv4", "IPv4"])
def test_a_further_interface_is_listed_after_the_primary_one_if_it_has_ipv4(cloud, tmp_path, addresses, usable):
    # It is device 0 of a second network card, and the metadata service lists it first.
    second = {"NetworkInterfaceId": "eni-2", "MacAddress": "00:00:00:00:00:01"}
    cloud.now.objects["eni-2"] = {**cloud.now.objects[interface("m1")], **second}
    cloud.now.addresses["eni-2"] = addresses

    assert [each["vnic_id"] for each in facts(cloud, tmp_path)["vnics"]] == [interface("m1"), *usable]


def test_an_ipv6_only_node_is_refused_with_the_missing_field(cloud, tmp_path):
    cloud.now.addresses[interface("m1")] = []

    with pytest.raises(MetadataError, match="has no local-ipv4s"):
        facts(cloud, tmp_path)
