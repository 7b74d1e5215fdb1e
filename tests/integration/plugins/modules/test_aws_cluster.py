# SPDX-License-Identifier: GPL-3.0-or-later
"""The refusals, repairs and warnings of the plan for AWS, with the real module against the lab's EC2."""

import json
import re
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import Host
from ansible_collections.cloudvip.ha.plugins.modules import ec2_facts
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.aws import CLOUD

from lab.aws.account import LOCAL_ZONE, OWNER, VPC
from lab.aws.metadata import _values
from lab.topology import REGION
from tests.integration.contract.aws import Aws, instance, interface
from tests.integration.contract.tenancy import Site
from tests.unit.aws import OWN_TABLE, PRIVATE_TABLE, SUBNET

pytestmark = pytest.mark.slow
WEB = {"name": "web", "address": "10.10.1.50/24"}
PUBLIC = {**WEB, "public_ip": True}
NAT = {"name": "nat", "address": "10.99.0.10/32", "public_ip": True, "snat": True}
KEY = f"arn:aws:kms:{REGION}:{OWNER}:key/1"
N1, N2, SECOND = interface("m1"), interface("m2"), instance("m2")


@pytest.fixture(autouse=True)
def cloud(account):
    return Aws(account)


@pytest.fixture
def pair(cloud):
    def pair(*vips, fencing="none", **settings):
        cloud.account.ec2.history.keep()
        variables = {} if fencing == "none" else {"fencing": fencing, "engine": "pacemaker"}
        return Site(cloud, "web", {"n1": "m1", "n2": "m2"}, list(vips or [WEB]), settings, variables)

    return pair


@pytest.fixture
def plan(pair, warnings):
    def plan(*vips, **settings):
        warnings.clear()
        site = pair(*vips, **settings)
        try:
            done = site.step("plan", site.model())
        except RefusalError as refusal:
            return SimpleNamespace(problems=str(refusal))
        return SimpleNamespace(**done["found"], problems="", warnings="\n".join(warnings))

    return plan


@pytest.fixture
def second(account):
    return account.now.objects[SECOND]


@pytest.mark.parametrize("iam", [True, False])
def test_fencing_that_would_erase_a_disk_is_refused(plan, second, iam):
    second["InstanceType"] = "m6id.4xlarge"

    said = plan(fencing="aws", iam=iam).problems

    assert "erases the instance store of n2" in said
    assert "cloudvip_aws_disposable_instance_store: true" in said


def test_an_instance_store_is_accepted_if_it_is_disposable_or_fencing_is_off(plan, second):
    second["InstanceType"] = "m6id.4xlarge"

    assert plan(fencing="aws", disposable_instance_store=True).problems == plan(PUBLIC).problems == ""


def test_stop_protection_is_refused_also_if_the_user_manages_iam(plan, second):
    second["DisableApiStop"] = True

    assert "n2 has stop protection" in plan(fencing="aws", iam=False).problems


@pytest.mark.parametrize(
    ("kind", "tag", "is_refused"),
    [("one-time", "Name", True), ("persistent", "aws:ec2:fleet-id", True), ("persistent", "Name", False)],
)
def test_a_spot_instance_is_fenced_only_if_it_can_be_stopped(plan, account, second, kind, tag, is_refused):
    second.update(InstanceLifecycle="spot", Tags=[{"Key": tag, "Value": "x"}])
    account.now.objects["sir-1"] = {"SpotInstanceRequestId": "sir-1", "InstanceId": SECOND, "Type": kind}

    assert ("n2 is a Spot instance" in plan(fencing="aws", iam=False).problems) == is_refused


@pytest.fixture
def automatic(account):
    account.now.objects[N2]["Association"] = {"PublicIp": "203.0.113.9", "IpOwnerId": "amazon"}


@pytest.mark.usefixtures("automatic")
def test_a_node_that_reaches_ec2_by_an_automatic_public_ip_is_refused_with_fencing_and_else_gets_a_warning(plan):
    fenced, unfenced = plan(PUBLIC, fencing="aws"), plan(PUBLIC)

    assert "releases 203.0.113.9, the public address by which n2 reaches EC2" in fenced.problems
    assert (unfenced.problems, "n2 reaches EC2" in unfenced.warnings) == ("", True)


@pytest.mark.usefixtures("automatic")
def test_fencing_is_refused_if_a_second_interface_prevents_a_new_automatic_public_address(plan, account):
    further = {"NetworkInterfaceId": "eni-2", "Attachment": {"InstanceId": SECOND, "DeviceIndex": 1}}
    account.now.objects["eni-2"], account.now.addresses["eni-2"] = account.now.objects[N1] | further, ["10.10.1.99"]

    assert "with a second interface gets no new one" in plan(fencing="aws").problems


@pytest.mark.usefixtures("automatic")
@pytest.mark.parametrize("way", ["a new address", "an endpoint", "a named endpoint", "a NAT gateway"])
def test_a_node_that_loses_its_public_ip_by_fencing_gets_only_a_warning_if_it_can_still_reach_ec2(plan, account, way):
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
    account.now.objects["vol-1"] = {"VolumeId": "vol-1", "KmsKeyId": KEY, "Attachments": [{"InstanceId": SECOND}]}


@pytest.mark.parametrize(
    ("manager", "denied", "fencing", "keys"),
    [
        ("CUSTOMER", [], "aws", [KEY]),
        ("AWS", ["kms:*"], "aws", [KEY]),
        ("AWS", [], "aws", []),
        ("CUSTOMER", [], "none", []),
    ],
)
def test_the_iam_policy_grants_kms_access_to_restart_a_fenced_node_whose_disk_has_a_customer_managed_key(
    plan, account, manager, denied, fencing, keys
):
    encrypt(account, manager)
    account.now.denied += denied

    statements = plan(PUBLIC, fencing=fencing).statements

    assert [key for each in statements if each["Action"] == ["kms:CreateGrant"] for key in each["Resource"]] == keys


def test_without_managed_iam_a_warning_names_the_kms_permission_that_fencing_needs(plan, account):
    encrypt(account, "CUSTOMER")

    assert f"kms:CreateGrant on {KEY}" in plan(fencing="aws", iam=False).warnings


@pytest.mark.usefixtures("automatic")
def test_missing_read_permissions_for_the_fencing_checks_cause_only_a_warning(plan, account, second):
    second["InstanceLifecycle"] = "spot"
    account.now.denied += [f"ec2:Describe{kind}" for kind in ("Volumes", "Spot*", "VpcEndpoints", "InstanceAttribute")]

    said = plan(fencing="aws")

    assert (said.problems, "ec2:DescribeVolumes" in said.warnings) == ("", True)


@pytest.mark.parametrize(
    ("address", "cause"),
    [("10.99.0.10/24", "or one outside of the VPC's ranges with /32"), ("10.10.1.100/24", "has this address")],
)
def test_a_wrong_vip_address_is_refused_with_its_cause(plan, address, cause):
    assert cause in plan({**WEB, "address": address}).problems


@pytest.fixture
def shared(account):
    for each in (*account.now.all("subnet"), *account.now.all("rtb")):
        each["OwnerId"] = "210987654321"
    account.now.denied.append("ec2:GetSubnetCidrReservations")


@pytest.mark.usefixtures("shared")
def test_in_a_shared_vpc_a_secondary_address_needs_no_cidr_reservation(pair, cloud):
    site, before = pair(PUBLIC), cloud.snapshot()

    site.run()
    assert cloud.served(site)["10.10.1.50"][0]
    assert site.run().changes == []
    site.teardown()

    assert cloud.snapshot() == before


@pytest.mark.usefixtures("shared")
def test_in_a_shared_vpc_a_route_is_refused(plan):
    assert "in a shared VPC, only its owner 210987654321 may change routes" in plan(NAT).problems


@pytest.mark.parametrize("is_old", [False, True])
def test_the_security_group_lets_no_ipv6_out(pair, account, is_old):
    account.now.objects[VPC]["Ipv6CidrBlockAssociationSet"] = [{"Ipv6CidrBlock": "2001:db8::/56"}]
    pair().run()
    group = account.now.all("sg")[-1]
    if is_old:
        group["IpPermissionsEgress"].append({"IpProtocol": "-1", "Ipv6Ranges": [{"CidrIpv6": "::/0"}]})
        pair().run()

    assert [rule["IpProtocol"] for rule in group["IpPermissionsEgress"]] == ["112"]


def test_an_inline_iam_policy_is_refused_exactly_when_it_would_exceed_the_iam_roles_size_limit(pair, plan, cloud):
    cloud.give_role("servers", "m1", "m2")
    ours = len(json.dumps({"Version": "2012-10-17", "Statement": plan(NAT).statements}, separators=(",", ":")))

    def fill(spare):
        theirs = {"Statement": [], "Id": "x" * (10240 - len('{"Statement":[],"Id":""}') - spare)}
        cloud.do("PutRolePolicy", RoleName="servers", PolicyName="theirs", PolicyDocument=json.dumps(theirs))

    fill(ours - 1)
    assert "servers would have 10241 characters" in plan(NAT).problems
    fill(ours)
    assert pair(NAT).run().changes


def test_tags_with_the_prefix_aws_do_not_count_towards_a_route_tables_limit_of_50(plan, account):
    def tag(*keys):
        account.now.objects[OWN_TABLE]["Tags"] += [{"Key": key, "Value": "x"} for key in keys]

    tag("aws:cloudformation:stack-id", *map(str, range(48)))
    assert plan(NAT).problems == ""
    tag("one more")
    assert "would have 51 tags" in plan(NAT).problems


@pytest.mark.parametrize(("quota", "denied", "is_refused"), [(5, "", True), (6, "", False), (6, "*Attributes", False)])
def test_a_sixth_security_group_is_refused_unless_the_quota_is_higher(plan, account, quota, denied, is_refused):
    account.now.objects[N2]["Groups"] *= 5
    account.now.most_groups, account.now.denied = quota, [denied]

    assert (f"{N2} has 5 security groups" in plan().problems) == is_refused


def test_in_a_local_zone_the_elastic_ip_must_belong_to_that_zone(pair, plan, cloud, account):
    account.now.objects[SUBNET]["AvailabilityZone"] = LOCAL_ZONE
    cloud.do("AllocateAddress", TagSpecifications=[{"Tags": [{"Key": "Name", "Value": "company"}]}])
    site, before = pair(PUBLIC), cloud.snapshot()

    assert f"is one of {REGION}" in plan({**PUBLIC, "display_name": "company"}).problems
    site.run()
    site.teardown()
    assert cloud.snapshot() == before


def test_the_iam_policys_arns_use_the_partition_of_the_subnets_arn(plan, account):
    for subnet in account.now.all("subnet"):
        subnet["SubnetArn"] = subnet["SubnetArn"].replace("arn:aws:", "arn:aws-iso-b:")

    assert set(re.findall(r"arn:([^:]*):", str(plan().statements))) == {"aws-iso-b"}


def test_a_run_and_a_teardown_need_no_read_permission_beyond_those_of_0_2_0(pair, account):
    account.now.denied += ["*AvailabilityZones", "*AccountAttributes", "*ListInstanceProfilesForRole", "*Volumes"]
    site = pair(PUBLIC, fencing="aws")

    assert site.run().changes
    assert site.teardown().changes


def test_each_node_of_a_nat_pair_moves_the_elastic_ip_to_an_address_of_its_own(pair, cloud):
    site = pair(NAT)
    site.run()

    config = agent_config(cloud.model, "n2", cloud.fact("m2")["vnics"])

    (vip,), (elastic_ip,) = config["groups"]["main"]["vips"], cloud.now.all("eipalloc")
    assert (vip["interface_id"], vip["allocation_id"], vip["anchor"]) == (N2, elastic_ip["AllocationId"], "10.10.1.253")
    assert [alias["address"] for alias in config["routing"]["aliases"]] == ["10.10.1.253"]


def test_clusters_in_two_vpcs_may_route_the_same_address(plan):
    assert plan(NAT).vips == {"10.99.0.10": {"subnet_id": VPC}}


def test_a_new_route_does_not_exist_before_its_own_step_but_that_of_a_routed_vip_does(pair, cloud):
    site = pair({**NAT, "routes": [cloud.route("192.0.2.0/24")]})

    def routed():
        found = cloud.snapshot()
        return {each for each in ("10.99.0.10/32", "192.0.2.0/24") if f"route {PRIVATE_TABLE} {each}" in found}

    done = site.step("main", site.model())
    assert (routed(), done["has_routers"]) == ({"10.99.0.10/32"}, False)
    site.step("routes", site.model(), done)
    assert routed() == {"10.99.0.10/32", "192.0.2.0/24"}


def test_the_iam_policy_covers_the_route_table_of_an_unlisted_route_until_the_route_is_deleted(pair, cloud):
    pair({**WEB, "routes": [cloud.route("192.0.2.0/24")]}).run()
    site = pair(WEB)

    site.step("main", site.model())
    assert PRIVATE_TABLE in str(cloud.now.roles)
    site.step("absent", site.model())
    assert PRIVATE_TABLE not in str(cloud.now.roles)


def test_a_teardown_removes_the_private_addresses_behind_an_elastic_ip_that_was_released_by_hand(pair, cloud):
    site, before = pair(NAT), cloud.snapshot()
    site.run()
    cloud.delete(next(key for key in cloud.snapshot() if key.startswith("public address")))

    site.run()
    assert len(cloud.now.addresses[N1]) == 2
    site.teardown()
    assert cloud.snapshot() == before


@pytest.mark.parametrize(("old", "new"), [(PUBLIC, "10.10.1.51/24"), (PUBLIC, "10.99.0.11/32"), (NAT, "10.99.0.11/32")])
def test_an_elastic_ip_stays_with_a_vip_whose_address_is_edited(pair, cloud, old, new):
    before = cloud.snapshot()
    pair(old).run()
    site = pair({**old, "address": new}, {"name": "old", "address": old["address"], "state": "absent"})

    site.run()

    (elastic_ip,) = cloud.now.all("eipalloc")
    assert (elastic_ip["PublicIp"], [elastic_ip["PrivateIpAddress"]]) == ("198.51.100.129", cloud.now.addresses[N1][1:])
    site.teardown()
    assert cloud.snapshot() == before


def test_an_adopted_address_keeps_its_existing_elastic_ip(pair, cloud):
    cloud.do("AssignPrivateIpAddresses", NetworkInterfaceId=N2, PrivateIpAddresses=["10.10.1.50"])
    made = cloud.do("AllocateAddress")
    cloud.do(
        "AssociateAddress", AllocationId=made["AllocationId"], NetworkInterfaceId=N2, PrivateIpAddress="10.10.1.50"
    )
    site, before = pair(PUBLIC), cloud.snapshot()

    assert f"has the public address {made['PublicIp']}" in site.run().said
    site.teardown()
    assert cloud.snapshot() == before


def test_an_absent_vip_leaves_an_elastic_ip_that_serves_another_machine(pair, cloud):
    pair(NAT).run()
    key = next(key for key in cloud.snapshot() if key.startswith("public address"))
    cloud.give_away(key)

    said = pair(WEB, {**NAT, "state": "absent"}).run().said

    assert cloud.serves_stranger(key)
    assert "leaves the Elastic IP 198.51.100.129 alone: it serves 10.10.1.100" in said


def test_the_iam_role_of_a_terminated_node_loses_the_clusters_policy(pair, cloud):
    cloud.give_role("second", "m2")
    site = pair()
    site.run()
    cloud.terminate("m2")

    site.nodes["n2"] = "m3"
    site.run()

    assert cloud.now.roles["second"]["policies"] == {}


def test_a_teardown_keeps_a_security_group_that_is_still_referenced_and_an_untagged_instance_profile(pair, cloud):
    site = pair()
    site.run()
    theirs, ours = cloud.now.all("sg")[0], cloud.now.all("sg")[-1]
    theirs["IpPermissions"].append({"IpProtocol": "-1", "UserIdGroupPairs": [{"GroupId": ours["GroupId"]}]})
    (profile,) = cloud.now.profiles
    cloud.now.profile_tags[profile] = []
    cloud.terminate("m2")

    said = site.teardown().said

    assert (ours["GroupId"] in said, f"the instance profile {profile}" in said) == (True, True)
    assert cloud.now.profiles == {profile: [profile]}


@pytest.mark.parametrize("managed", [True, False])
def test_objects_of_0_2_0_are_adopted_and_refused_to_another_cluster_with_the_same_name(pair, cloud, managed):
    site, before = pair(WEB, NAT, security=managed, iam=managed), cloud.snapshot()
    site.run()
    (elastic_ip,) = cloud.now.all("eipalloc")
    for key in (N1, N2):
        elastic_ip["Tags"].append({"Key": f"cloudvip-anchor:{key}", "Value": cloud.now.addresses[key][-1]})
    for each in (*cloud.now.all("eni"), *cloud.now.all("sg")):
        each["Tags"] = [
            tag for tag in each.get("Tags", ()) if tag["Key"] in ("cloudvip-cluster", "cloudvip-forwarding")
        ]
    cloud.account.ec2.history.keep()

    with pytest.raises(RefusalError, match="same name"):
        Site.full(cloud, machines=("m3", "m4"), first=60).run()
    assert [change for change in site.run().changes if not re.search("the (tags|ownership tag) ", change)] == []
    site.teardown()
    assert cloud.snapshot() == before


@pytest.fixture
def on_second(cloud, tmp_path, monkeypatch):
    """A function that gives n2 network files and addresses, and makes the plan use the facts gathered from them."""

    def on_second(files, up=()):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        values, none = _values(cloud.now, SECOND, cloud.account.ec2, 0), frozenset()
        host = Host({values["mac"]: "ens3"}, {"ens3": frozenset(up)}, {}, {}, [], {}, none, {}, None, none, none)
        fact, others = ec2_facts.gather(lambda path: values[path.strip("/")], host, tmp_path), cloud.fact
        monkeypatch.setattr(cloud, "fact", lambda machine: fact if machine == "m2" else others(machine))

    return on_second


@pytest.mark.parametrize(
    ("name", "text", "is_refused"),
    [
        ("etc/netplan/50-cloud-init.yaml", "  addresses:\n  - 10.10.1.50/24\n", True),
        ("etc/netplan/own.yaml", '  addresses: [10.10.1.7/24, "10.10.1.50/24"]\n', True),
        ("etc/netplan/own.yaml", "  addresses:\n  - 10.10.1.50\n  # - 10.10.1.50/24\n  - to: 10.10.1.50/32\n", False),
        ("etc/systemd/network/10-a.network", "[Network]\nAddress=10.10.1.50/24\n", True),
        ("etc/systemd/network/10-a.network", "Gateway=10.10.1.50\nAddress=10.10.1.500\nAddress=\x00", False),
        ("etc/sysconfig/network-scripts/ifcfg-ens3", 'IPADDR1="10.10.1.50"\n', True),
        ("etc/NetworkManager/system-connections/a", "address2=10.10.1.50/24\n", True),
        ("etc/NetworkManager/system-connections/a", "address1=10.10.1.12/24,10.10.1.50\n", False),
        ("etc/network/interfaces.d/a", "  address 10.10.1.50/24\n", True),
    ],
)
def test_a_vip_that_a_nodes_network_files_configure_at_boot_is_refused(plan, on_second, name, text, is_refused):
    on_second({name: text})

    assert (f"/{name} on n2 configures the VIP 10.10.1.50" in plan().problems) == is_refused


ALIASES = {"run/systemd/network/70-ens3.network.d/ec2net_alias.conf": "Address=10.10.1.77/32\nAddress=10.10.1.50/32\n"}

CLOUD_INIT = {"etc/netplan/50-cloud-init.yaml": "- 10.10.1.77/24"}
NM_CLOUD_SETUP = {"etc/systemd/system/NetworkManager.service.wants/nm-cloud-setup.service": ""}


@pytest.mark.parametrize(
    ("files", "tool"),
    [(ALIASES, "amazon-ec2-net-utils"), (CLOUD_INIT, "cloud-init"), (NM_CLOUD_SETUP, "nm-cloud-setup"), ({}, None)],
)
def test_a_users_secondary_ip_that_a_node_would_lose_is_refused_until_a_file_of_the_user_has_it(
    plan, cloud, on_second, files, tool
):
    cloud.do("AssignPrivateIpAddresses", NetworkInterfaceId=N2, PrivateIpAddresses=["10.10.1.77", "10.10.1.50"])

    def said(files, *up):
        on_second(files, up)
        found = plan()
        return found.problems or found.warnings

    # An address that the node does not use is no loss, but cloud-init would bring it up at the next boot.
    assert bool(said(files)) == (files is CLOUD_INIT)
    refusal = said(files, "10.10.1.50", "10.10.1.77")
    assert f"n2 would lose its address 10.10.1.77 at the next boot: {tool} " in refusal if tool else refusal == ""
    assert said({"etc/netplan/own.yaml": "- 10.10.1.77/24"}, "10.10.1.50", "10.10.1.77") == ""


def test_the_networkd_drop_in_of_amazon_ec2_net_utils_is_overridden_whatever_the_network_files_name():
    fact = {"vnics": [{"interface": "ens5", "network_file": "/run/systemd/network/07-ens5.network"}]}

    assert "/etc/systemd/network/07-ens5.network.d/ec2net_alias.conf" in [
        each["dest"] for each in CLOUD.node_files(fact)
    ]


def test_the_nodes_may_fence_until_the_end_of_the_run_that_switches_fencing_off(pair, cloud):
    pair(fencing="aws").run()
    site = pair()

    site.step("main", site.model())
    assert {"StopInstances", "DescribeInstances"} <= set(re.findall(r"ec2:(\w+)", str(cloud.snapshot())))

    site.run()
    assert "ec2:StopInstances" not in str(cloud.snapshot())
    assert site.run().changes == []


def test_the_summary_names_the_node_whose_source_destination_check_was_switched_off(pair, cloud):
    changes = pair({**WEB, "routes": [cloud.route("192.0.2.0/24")]}).run().changes

    assert "cloud: switch off the source/destination check of n2's interface 10.10.1.12" in changes
