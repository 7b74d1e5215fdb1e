# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan for AWS refuses or warns of, with the real modules against the lab's EC2."""

import importlib
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._action import argument_spec
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.aws.plan import plan_main
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.preview import Preview
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._settings import Settings

from lab.aws.account import OWNER, VPC
from lab.topology import REGION
from tests.unit.aws import INSTANCES, N1, N2, OWN_TABLE, account, served_account

__all__ = ["account", "served_account"]

WEB = {"name": "web", "address": "10.10.1.50/24"}
PUBLIC = {**WEB, "public_ip": True}
KEY = f"arn:aws:kms:{REGION}:{OWNER}:key/1"


def facts(number, instance, interface):
    vnic = {
        "vnic_id": interface, "mac": f"02:00:00:00:00:0{number}", "private_ip": f"10.10.1.1{number}", "table": None,
        "interface": "ens3", "subnet_cidr": "10.10.1.0/24", "virtual_router_ip": "10.10.1.1",
    }  # fmt: skip
    place = {"tenancy_id": OWNER, "compartment_id": VPC, "region": REGION, "realm_domain": "amazonaws.com"}
    return {"instance_id": instance, **place, "vnics": [vnic]}


@pytest.fixture
def plan(run, account):
    def module(name, options):
        found = importlib.import_module(f"ansible_collections.cloudvip.ha.plugins.modules.{name}")
        return run(found.main, **account.login, **options, check=True)

    def plan(*vips, fencing="none", **given):
        account.ec2.history.keep()
        nodes = {"n1": facts(1, INSTANCES[0], N1), "n2": facts(2, INSTANCES[1], N2)}
        found = review(list(vips or [WEB]), Settings("web", list(nodes), nodes, cloud="aws", fencing=fencing))
        cloud = Preview(module, problems=found["problems"])
        defaults = {name: option.get("default") for name, option in argument_spec("aws_plan").items()}
        result = plan_main({**defaults, "model": found["model"], **given}, cloud)
        warnings = "\n".join(getattr(cloud, "warnings", ()))
        return SimpleNamespace(**result, problems="\n".join(cloud.problems), warnings=warnings)

    return plan


@pytest.fixture
def second(account):
    return account.now.objects[INSTANCES[1]]


@pytest.mark.parametrize("iam", [True, False])
def test_fencing_that_would_erase_a_disk_is_refused(plan, second, iam):
    second["InstanceType"] = "m6id.4xlarge"

    said = plan(fencing="aws", iam=iam).problems

    assert "erases the instance store of n2" in said
    assert "cloudvip_aws_disposable_instance_store: true" in said


def test_an_instance_store_is_no_problem_if_it_is_disposable_or_nothing_fences(plan, second):
    second["InstanceType"] = "m6id.4xlarge"

    assert plan(fencing="aws", disposable_instance_store=True).problems == plan(PUBLIC).problems == ""


def test_stop_protection_is_refused_also_if_a_person_writes_the_policy(plan, second):
    second["DisableApiStop"] = True

    assert "n2 has stop protection" in plan(fencing="aws", iam=False).problems


@pytest.mark.parametrize(
    ("kind", "tag", "is_refused"),
    [("one-time", "Name", True), ("persistent", "aws:ec2:fleet-id", True), ("persistent", "Name", False)],
)
def test_a_spot_instance_is_fenced_only_if_it_can_be_stopped(plan, account, second, kind, tag, is_refused):
    second.update(InstanceLifecycle="spot", Tags=[{"Key": tag, "Value": "x"}])
    account.now.objects["sir-1"] = {"SpotInstanceRequestId": "sir-1", "InstanceId": INSTANCES[1], "Type": kind}

    assert ("n2 is a Spot instance" in plan(fencing="aws", iam=False).problems) == is_refused


@pytest.fixture
def automatic(account):
    account.now.objects[N2]["Association"] = {"PublicIp": "203.0.113.9", "IpOwnerId": "amazon"}


@pytest.mark.usefixtures("automatic")
def test_a_node_that_would_start_without_a_way_to_ec2_is_refused_with_fencing_and_else_warned_of(plan):
    fenced, unfenced = plan(PUBLIC, fencing="aws"), plan(PUBLIC)

    assert "releases 203.0.113.9, the public address by which n2 reaches EC2" in fenced.problems
    assert (unfenced.problems, "n2 reaches EC2" in unfenced.warnings) == ("", True)


@pytest.mark.usefixtures("automatic")
def test_a_second_interface_also_costs_a_fenced_node_its_public_address(plan, account):
    further = {"NetworkInterfaceId": "eni-2", "Attachment": {"InstanceId": INSTANCES[1], "DeviceIndex": 1}}
    account.now.objects["eni-2"], account.now.addresses["eni-2"] = account.now.objects[N1] | further, ["10.10.1.99"]

    assert "with a second interface gets no new one" in plan(fencing="aws").problems


@pytest.mark.usefixtures("automatic")
@pytest.mark.parametrize("way", ["a new address", "an endpoint", "a named endpoint", "a NAT gateway"])
def test_a_node_that_keeps_a_way_to_ec2_only_gets_a_warning_of_its_changing_address(plan, account, way):
    if way == "an endpoint":
        service = {"ServiceName": f"com.amazonaws.{REGION}.ec2", "PrivateDnsEnabled": True}
        account.now.objects["vpce-1"] = {"VpcEndpointId": "vpce-1", "VpcId": VPC, **service}
    if way == "a NAT gateway":
        account.now.objects[OWN_TABLE]["Routes"][-1] = {"DestinationCidrBlock": "0.0.0.0/0", "NatGatewayId": "nat-1"}
    endpoint = "https://ec2.example.com" if way == "a named endpoint" else ""

    said = plan(WEB if way == "a new address" else PUBLIC, fencing="aws", node_endpoint=endpoint)

    assert (said.problems, "Fencing releases 203.0.113.9" in said.warnings) == ("", True)


def encrypt(account, manager):
    account.now.keys[KEY] = manager
    account.now.objects["vol-1"] = {"VolumeId": "vol-1", "KmsKeyId": KEY, "Attachments": [{"InstanceId": INSTANCES[1]}]}


@pytest.mark.parametrize(
    ("manager", "denied", "fencing", "keys"),
    [
        ("CUSTOMER", [], "aws", [KEY]),
        ("AWS", ["kms:*"], "aws", [KEY]),
        ("AWS", [], "aws", []),
        ("CUSTOMER", [], "none", []),
    ],
)
def test_the_nodes_may_start_a_fenced_node_whose_disk_has_a_customers_key(
    plan, account, manager, denied, fencing, keys
):
    encrypt(account, manager)
    account.now.denied += denied

    statements = plan(PUBLIC, fencing=fencing).requests["policy"]["statements"]

    assert [key for each in statements if each["Action"] == ["kms:CreateGrant"] for key in each["Resource"]] == keys


def test_who_writes_the_policy_by_hand_hears_of_the_key(plan, account):
    encrypt(account, "CUSTOMER")

    assert f"kms:CreateGrant on {KEY}" in plan(fencing="aws", iam=False).warnings


@pytest.mark.usefixtures("automatic")
def test_a_controller_that_may_not_read_what_fencing_needs_goes_on_with_a_warning(plan, account, second):
    second["InstanceLifecycle"] = "spot"
    account.now.denied += [f"ec2:Describe{kind}" for kind in ("Volumes", "Spot*", "VpcEndpoints", "InstanceAttribute")]

    said = plan(fencing="aws")

    assert (said.problems, "ec2:DescribeVolumes" in said.warnings) == ("", True)
