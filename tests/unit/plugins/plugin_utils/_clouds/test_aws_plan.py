# SPDX-License-Identifier: GPL-3.0-or-later
"""From an inventory for AWS to the nodes' configuration and policy."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.aws.plan import plan_main
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.preview import Preview
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._settings import Settings

NAT = {"name": "nat", "address": "10.99.0.10/32", "public_ip": True, "snat": True}
FACTS = {
    f"n{n}": {
        "instance_id": f"i-{n}", "tenancy_id": "123456789012", "compartment_id": "vpc-1",
        "region": "us-gov-west-1", "realm_domain": "amazonaws.com",
        "vnics": [
            {
                "vnic_id": f"eni-{n}", "mac": f"02:00:00:00:00:0{n}", "private_ip": f"10.0.{n}.10", "interface": "ens5",
                "subnet_cidr": f"10.0.{n}.0/24", "virtual_router_ip": f"10.0.{n}.1", "table": None,
            }
        ],
    }
    for n in (1, 2)
}  # fmt: skip
OBJECTS = {
    "subnet_id": None,
    "routes": [{"table": "rtb-1", "destination": "10.99.0.10/32"}],
    "allocation_id": "eipalloc-1",
    "public_ip": "203.0.113.7",
    "anchors": {"eni-1": "10.0.1.254", "eni-2": "10.0.2.254"},
}


def planned(vip, existing=None):
    found = review([vip], Settings("nat", list(FACTS), FACTS, cloud="aws"))
    result = {"vips": {"10.99.0.10": OBJECTS}, "ranges": ["10.0.0.0/16"], "existing": existing or {}, "unlisted": []}
    result["stops"] = {}
    cloud = Preview(lambda *_: {**result, "diff": {"before": {}, "after": {}}}, problems=found["problems"])
    given = {"model": found["model"], "route_tables": [], "security": True, "iam": True, "node_endpoint": ""}
    return {} if cloud.problems else plan_main(given, cloud), "\n".join(cloud.problems)


def test_each_node_of_a_nat_pair_moves_the_elastic_ip_to_an_address_of_its_own():
    config = agent_config(planned(NAT)[0]["completed_model"], "n2", FACTS["n2"]["vnics"])

    (vip,) = config["groups"]["main"]["vips"]
    assert (vip["interface_id"], vip["allocation_id"], vip["anchor"]) == ("eni-2", "eipalloc-1", "10.0.2.254")
    assert [alias["address"] for alias in config["routing"]["aliases"]] == ["10.0.2.254"]


def test_the_policy_names_a_dropped_route_until_it_is_deleted():
    plan, _ = planned(NAT, {"10.99.0.10": {"routes": [{"table": "rtb-old"}]}})

    resources = {each["Action"][0]: each["Resource"] for each in plan["requests"]["policy"]["statements"]}
    table = "arn:aws-us-gov:ec2:us-gov-west-1:123456789012:route-table"
    assert resources["ec2:ReplaceRoute"] == [f"{table}/rtb-1", f"{table}/rtb-old"]
    assert "ec2:AssignPrivateIpAddresses" not in resources


def test_clusters_in_two_vpcs_may_route_the_same_address():
    assert planned(NAT)[0]["vips"] == {"10.99.0.10": {"subnet_id": "vpc-1"}}


@pytest.mark.parametrize(
    ("change", "cause"),
    [
        ({"address": "10.99.0.10/24"}, "or one outside of the VPC's ranges with /32"),
        ({"address": "10.0.1.50/24"}, "only n1 can serve this one"),
        ({"routes": [{"route_table_id": "private", "destination": "0.0.0.0/0"}]}, "which begins with rtb-"),
    ],
)
def test_a_mistake_is_refused_with_its_cause(change, cause):
    assert cause in planned({**NAT, **change})[1]
