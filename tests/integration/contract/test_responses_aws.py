# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove each field from AWS's responses: a run must still give the right result, or name the field."""

import copy
import re
from dataclasses import replace

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._aws import session
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud_errors import ApiError

from lab.aws.account import OWNER, VPC, History, stable_id
from lab.topology import REGION
from tests.integration.contract.api_response import ApiResponseSubject
from tests.integration.contract.aws import STRANGER, instance, interface
from tests.integration.contract.tenancy import Site
from tests.unit.aws import CLIENT, OWN_TABLE, PRIVATE_TABLE, SUBNET
from tests.unit.omissions import STAGES

pytestmark = pytest.mark.parametrize("cloud", ["aws"], indirect=True)
ROUTED = {"name": "nat", "address": "10.99.0.10/32", "public_ip": True}


class Account(ApiResponseSubject):
    session = session
    # XML has no null.
    forms = ("absent",)
    generated = re.compile(r"\b[a-z]+-0[0-9a-f]{16}\b|198\.51\.100\.\d+")
    ambiguous = (
        # IAM cannot filter by tag. The object counts as brought, and stays.
        "iam:GetRole Role.Tags absent",
        "iam:GetInstanceProfile InstanceProfile.Tags absent",
        # Only its description shows that a rule in a brought group is the cluster's, so the rule stays.
        "ec2:DescribeSecurityGroups SecurityGroups.IpPermissions.UserIdGroupPairs.Description absent",
        "ec2:DescribeSecurityGroups SecurityGroups.IpPermissionsEgress.UserIdGroupPairs.Description absent",
    )

    def save(self):
        saved = copy.deepcopy(self.cloud.now)
        return lambda: self.cloud.account.ec2.reset(History(copy.deepcopy(saved)))

    def intercept(self):
        fetch = session.AwsSession.fetch

        def cached(aws, action, parameters):
            def send():
                try:
                    return fetch(aws, action, parameters)
                except ApiError as error:
                    return error

            is_read = re.match(r"\w+:(Describe|Get|List)", action)
            response = self.replay.call((action, repr(parameters)), send, lambda _: not is_read)
            if isinstance(response, ApiError):
                raise replace(response)
            return copy.deepcopy(response)

        self.monkeypatch.setattr(session.AwsSession, "fetch", cached)


@pytest.fixture
def tenancy(cloud):
    """An account with IPv6 and a main route table, in which other people have an object of each kind."""
    objects, theirs = cloud.now.objects, {"NetworkInterfaceId": CLIENT}
    objects[VPC]["Ipv6CidrBlockAssociationSet"] = [{"Ipv6CidrBlock": "2001:db8::/56"}]
    objects[PRIVATE_TABLE]["Associations"].append({"Main": True})
    objects[CLIENT]["Ipv4Prefixes"] = [{"Ipv4Prefix": "10.10.1.224/28"}]
    tagged = {"TagSpecifications": [{"Tags": [{"Key": "cloudvip-cluster", "Value": "other"}]}]}
    cloud.do("AssignPrivateIpAddresses", **theirs, PrivateIpAddresses=["10.10.1.200"])
    cloud.do(
        "CreateSubnetCidrReservation", SubnetId=SUBNET, Cidr="10.10.1.200/32", ReservationType="explicit", **tagged
    )
    cloud.do("AssociateAddress", **theirs, AllocationId=cloud.do("AllocateAddress", **tagged)["AllocationId"])
    cloud.do("CreateRoute", **theirs, RouteTableId=PRIVATE_TABLE, DestinationCidrBlock="192.0.2.0/24")
    cloud.give_role("theirs")
    cloud.do("AssociateIamInstanceProfile", InstanceId=STRANGER, IamInstanceProfile={"Name": "theirs"})
    return cloud


def made(tenancy):
    """Return a cluster that creates every kind of object, and fences a Spot instance with an encrypted disk."""
    objects, second, key = tenancy.now.objects, instance("m2"), f"arn:aws:kms:{REGION}:{OWNER}:key/1"
    objects[second]["InstanceLifecycle"] = "spot"
    objects["sir-1"] = {"SpotInstanceRequestId": "sir-1", "InstanceId": second, "Type": "persistent"}
    objects["vol-1"] = {
        "VolumeId": "vol-1",
        "Encrypted": True,
        "KmsKeyId": key,
        "Attachments": [{"InstanceId": second}],
    }
    tenancy.now.keys[key] = "CUSTOMER"
    tenancy.account.ec2.history.keep()
    site = Site.full(tenancy)
    site.vips.append(ROUTED)
    site.variables |= {"engine": "pacemaker", "fencing": "aws"}
    return site


def brought(tenancy):
    """Return a cluster that uses objects which the user has created."""
    site = Site.full(tenancy)
    tenancy.bring(site)
    return site


def in_default_vpc(tenancy):
    """A cluster whose subnet uses the main table, and whose nodes have automatic public addresses."""
    objects = tenancy.now.objects
    objects[OWN_TABLE]["Associations"] = [objects[PRIVATE_TABLE]["Associations"].pop()]
    objects[interface("m1")]["Association"] = {"PublicIp": "203.0.113.5", "IpOwnerId": "amazon"}
    endpoint = {"ServiceName": f"com.amazonaws.{REGION}.ec2", "PrivateDnsEnabled": True}
    objects[stable_id("vpce", "ec2")] = {"VpcEndpointId": stable_id("vpce", "ec2"), "VpcId": VPC, **endpoint}
    tenancy.account.ec2.history.keep()
    return Site(tenancy, "web", {"n1": "m1", "n2": "m2"}, [ROUTED], {"iam": False, "security": False})


@pytest.mark.parametrize("stage", STAGES)
@pytest.mark.parametrize("inventory", [made, brought, in_default_vpc])
def test_a_missing_response_field_gives_the_right_result_or_an_error_that_names_it(
    swept, tenancy, monkeypatch, inventory, stage
):
    swept(Account(inventory(tenancy), monkeypatch), stage)
