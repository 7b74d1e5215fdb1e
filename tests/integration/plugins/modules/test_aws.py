# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules for AWS, with boto3 against the lab's EC2."""

import copy
import json

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import (
    aws_assumptions,
    aws_instance_policy,
    aws_instance_policy_info,
    aws_security_group,
    aws_security_group_info,
    aws_vip,
    aws_vip_info,
)

from lab.aws.account import GATEWAY
from tests.unit.aws import CLIENT, INSTANCES, N1, N2, OWN_TABLE, PRIVATE_TABLE, SUBNET

WEB = {"address": "10.10.1.50", "public_ip": True}
NAT = {"address": "10.99.0.1", "public_ip": True, "routes": [{"table": PRIVATE_TABLE, "destination": "0.0.0.0/0"}]}
RULES = [{"direction": "ingress", "protocol": "vrrp", "peer": "self"}]
STATEMENTS = [{"Effect": "Allow", "Action": ["ec2:DescribeRouteTables"], "Resource": ["*"]}]


@pytest.fixture
def play(run, account):
    return lambda module, **options: run(module.main, **account.login, **options)


@pytest.fixture
def vips(play):
    return lambda *entries, **more: play(aws_vip, **{"cluster": "web", "interfaces": [N1, N2], "vips": entries, **more})


def without_empty_tags(account):
    found = copy.deepcopy(account.now)
    found.objects = {key: {k: v for k, v in each.items() if v != []} for key, each in found.objects.items()}
    return found


@pytest.mark.parametrize(
    ("module", "options"),
    [
        (aws_vip, {"interfaces": [N1, N2], "vips": [WEB, NAT]}),
        (aws_security_group, {"interfaces": [N1, N2], "name": "peers", "rules": RULES}),
        (aws_instance_policy, {"instances": INSTANCES, "name": "peers", "statements": STATEMENTS}),
    ],
    ids=["vip", "security_group", "policy"],
)
def test_modules_predict_create_and_remove_correctly_despite_the_eventual_consistency_of_aws(
    play, account, module, options
):
    before = without_empty_tags(account)
    account.fault(effect="stale_reads", delay_s=0.3)

    predicted = play(module, cluster="web", **options, check=True)
    assert without_empty_tags(account) == before
    created = play(module, cluster="web", **options)
    again = play(module, cluster="web", **options)
    removed = play(module, cluster="web", **options, state="absent")

    assert [each["changed"] for each in (predicted, created, again, removed)] == [True, True, False, True]
    assert predicted["diff"] == created["diff"]
    assert without_empty_tags(account) == before


def test_a_new_vip_is_created_on_the_current_holder_and_no_vip_is_moved(vips, play, account):
    vips(WEB)
    move = {"NetworkInterfaceId": N2, "PrivateIpAddresses": [WEB["address"]], "AllowReassignment": True}
    account.admin.call("ec2:AssignPrivateIpAddresses", move)

    anchors = vips(WEB, NAT)["vips"]["10.99.0.1"]["anchors"]

    found = play(aws_vip_info, cluster="web", interfaces=[N1, N2])["vips"]
    assert {found["10.10.1.50"]["interface"], *(route["target"] for route in found["10.99.0.1"]["routes"])} == {N2}
    assert anchors == {N1: "10.10.1.254", N2: "10.10.1.253"}
    assert {each["PrivateIpAddress"] for each in account.now.all("eipalloc")} == {"10.10.1.50", "10.10.1.253"}


@pytest.mark.parametrize(
    ("vip", "cause"),
    [
        ({"address": "10.10.1.100"}, f"the network interface {CLIENT} has this address"),
        ({"address": "10.10.1.2"}, "AWS reserves the first four addresses"),
        ({"address": "10.10.2.9"}, "a subnet that all nodes are in, or outside of 10.10.0.0/16"),
        ({"address": "2001:db8::5"}, "AWS cannot move an IPv6 address in one call"),
        ({**NAT, "routes": [{"table": OWN_TABLE, "destination": "0.0.0.0/0"}]}, "another table than that of the nodes"),
        ({**NAT, "routes": [{"table": "rtb-0", "destination": "0.0.0.0/0"}]}, "expected a route table of vpc-"),
        ({**NAT, "routes": [{"table": PRIVATE_TABLE, "destination": "192.0.2.0/24"}]}, f"it leads to {GATEWAY}"),
    ],
)
def test_a_vip_that_aws_cannot_provide_is_refused_with_the_cause_before_anything_changes(vips, account, vip, cause):
    route = {"RouteTableId": PRIVATE_TABLE, "DestinationCidrBlock": "192.0.2.0/24", "GatewayId": GATEWAY}
    account.admin.call("ec2:CreateRoute", route)
    before = copy.deepcopy(account.now)

    assert cause in vips(WEB, vip)["msg"]
    assert account.now == before


def test_more_addresses_than_an_interface_holds_are_refused(vips):
    many = [{"address": f"10.10.1.{20 + number}"} for number in range(30)]

    assert "would have 31 addresses, including its primary one: expected at most 30" in vips(*many)["msg"]


def test_the_vips_of_another_cluster_are_refused_and_stay(vips, account):
    vips(WEB, NAT)
    before = copy.deepcopy(account.now)

    problems = vips(WEB, NAT, cluster="other")["problems"]
    vips(WEB, NAT, cluster="other", state="absent")

    assert all("cluster web" in problem for problem in problems)
    assert account.now == before


def test_a_vip_that_is_no_longer_listed_is_kept_and_an_unlisted_route_is_deleted_only_with_purge(vips, account):
    vips(WEB, NAT)
    fewer = {**NAT, "routes": []}

    kept = vips(fewer, purge=False)
    assert account.target(PRIVATE_TABLE, "0.0.0.0/0") == N1
    vips(fewer)

    assert (kept["changed"], kept["unlisted"]) == (False, ["10.10.1.50/24"])
    assert account.target(PRIVATE_TABLE, "0.0.0.0/0") is None
    assert account.now.owner("10.10.1.50") == N1


@pytest.mark.parametrize("reserved", [None, "10.10.1.48/28"])
@pytest.mark.parametrize("state", ["present", "absent"])
def test_an_absent_vip_does_not_remove_an_address_that_the_user_has_assigned(vips, account, reserved, state):
    if reserved:
        reservation = {"SubnetId": SUBNET, "Cidr": reserved, "ReservationType": "explicit"}
        account.admin.call("ec2:CreateSubnetCidrReservation", reservation)
    account.admin.call("ec2:AssignPrivateIpAddresses", {"NetworkInterfaceId": N1, "PrivateIpAddresses": ["10.10.1.50"]})

    assert not vips({**WEB, "state": "absent"}, state=state)["changed"]
    assert account.now.owner("10.10.1.50") == N1


@pytest.mark.parametrize("is_brought", [False, True])
@pytest.mark.parametrize("state", ["present", "absent"])
def test_an_absent_vip_leaves_its_address_to_the_machine_that_has_it_now(vips, account, is_brought, state):
    def assign(interface):
        where = {"NetworkInterfaceId": interface, "PrivateIpAddresses": ["10.10.1.50"], "AllowReassignment": True}
        account.admin.call("ec2:AssignPrivateIpAddresses", where)

    if is_brought:
        assign(N1)
    vips({"address": "10.10.1.50"})
    assign(CLIENT)

    assert vips({"address": "10.10.1.50", "state": "absent"}, state=state)["changed"]
    assert account.now.owner("10.10.1.50") == CLIENT


def test_a_vip_in_the_users_cidr_reservation_belongs_to_one_cluster_until_its_teardown(vips, account):
    reservation = {"SubnetId": SUBNET, "Cidr": "10.10.1.48/28", "ReservationType": "explicit"}
    account.admin.call("ec2:CreateSubnetCidrReservation", reservation)
    before, vip = without_empty_tags(account), {"address": "10.10.1.50"}
    vips(vip)

    assert "a VIP of the cluster web" in vips(vip, cluster="other")["msg"]
    assert not vips(vip, cluster="other", state="absent")["changed"]
    assert vips()["unlisted"] == ["10.10.1.50/24"]
    vips(state="absent")
    assert without_empty_tags(account) == before


def test_the_security_group_is_added_to_the_existing_ones_and_has_no_egress_rule(play, account):
    old = copy.deepcopy(account.now.objects[N1]["Groups"])
    play(aws_security_group, cluster="web", name="peers", interfaces=[N1, N2], rules=RULES)

    group = play(aws_security_group_info, name="peers", interfaces=[N1])["security_group"]

    assert account.now.objects[N1]["Groups"] == [*old, {"GroupId": group["id"]}]
    assert [(rule["direction"], rule["protocol"]) for rule in group["rules"]] == [("ingress", "vrrp")]


def test_a_node_keeps_its_existing_instance_profile_and_iam_policies(play, account):
    role, profile = {"RoleName": "theirs"}, {"InstanceProfileName": "theirs"}
    account.admin.call("iam:CreateRole", {**role, "AssumeRolePolicyDocument": "{}"})
    account.admin.call("iam:PutRolePolicy", {**role, "PolicyName": "theirs", "PolicyDocument": json.dumps({})})
    account.admin.call("iam:CreateInstanceProfile", profile)
    account.admin.call("iam:AddRoleToInstanceProfile", {**role, **profile})
    link = {"InstanceId": INSTANCES[0], "IamInstanceProfile": {"Name": "theirs"}}
    account.admin.call("ec2:AssociateIamInstanceProfile", link)
    before, options = copy.deepcopy(account.now), {"name": "ours", "instances": INSTANCES}

    play(aws_instance_policy, cluster="web", statements=STATEMENTS, **options)
    found = play(aws_instance_policy_info, **options)
    play(aws_instance_policy, cluster="web", state="absent", **options)

    assert list(found["profiles"].values()) == ["theirs", "ours"]
    assert sorted(found["policies"]) == ["ours", "theirs"]
    assert account.now == before


def test_the_users_instance_profile_with_the_clusters_name_is_refused_and_kept(play, account):
    account.admin.call("iam:CreateInstanceProfile", {"InstanceProfileName": "ours"})
    before = copy.deepcopy(account.now)

    said = play(aws_instance_policy, cluster="web", name="ours", instances=INSTANCES)
    removed = play(aws_instance_policy, cluster="web", name="ours", instances=INSTANCES, state="absent")

    assert said["problems"] == [
        "The instance profile ours: expected the tag cloudvip-cluster=web. Without that tag it may be somebody "
        "else's, so the run does not use it"
    ]
    assert not removed.get("failed")
    assert account.now == before


def test_an_instance_that_fencing_could_not_stop_is_refused(play, account):
    account.now.objects[INSTANCES[1]]["DisableApiStop"] = True
    account.ec2.history.keep()

    said = play(aws_instance_policy, cluster="web", name="ours", instances=INSTANCES, stoppable=True)

    assert said["problems"] == [
        f"{INSTANCES[1]}: expected an instance that fencing can stop; this one has stop protection"
    ]


@pytest.mark.parametrize("address", ["10.10.1.99", "10.99.0.99"])
def test_the_module_that_verifies_assumptions_about_ec2_passes_on_the_emulator_and_cleans_up(play, account, address):
    before = copy.deepcopy(account.now)

    facts = play(aws_assumptions, interfaces=[N1, N2], address=address)["facts"]

    assert list(facts.values()) in ([True] * 3, [True] * 4)
    assert account.now == before


def test_an_unknown_profile_is_named_with_the_ways_to_log_in(run, account):
    said = run(aws_vip_info.main, **{**account.login, "profile": "other"}, cluster="web", interfaces=[N1])["msg"]

    assert "(other) could not be found. Log in as for the AWS CLI" in said
