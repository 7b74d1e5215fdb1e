# SPDX-License-Identifier: GPL-3.0-or-later
"""A user's `cloudvip_vips` and `cloudvip_pods` are merged with the lists that Terraform has generated."""

from collections import defaultdict
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import Settings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.removal import belongings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.inputs import OciInputs
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.pods import plan_pods

NODES = ["first1", "first2"]
SERVICE = {"name": "service", "address": "10.20.0.50/24", "public_ip": True}
SHOP = {"name": "shop", "address": "10.20.0.51/24"}
POD = {"name": "pod1", "address": "10.20.1.50/24", "subnet_id": "ocid1.subnet.oc1..one"}
OWN_POD = {"name": "own", "address": "10.20.9.50/24", "subnet_id": "ocid1.subnet.oc1..nine"}


def reviewed(vips, **settings):
    return review(vips, Settings(cluster="first", nodes=NODES, **{"generated_vips": [SERVICE], **settings}))


def served(vips, **settings):
    model = reviewed(vips, **settings)["model"]
    return [(vip["name"], vip["address"], vip["public_ip"]) for group in model["groups"] for vip in group["vips"]]


@pytest.mark.parametrize("own", [[SHOP], SHOP, {"shop": {"address": SHOP["address"]}}, [SERVICE, SHOP]])
def test_terraform_generated_vips_are_kept_when_the_user_adds_vips(own):
    assert served(own) == [("service", "10.20.0.50", True), ("shop", "10.20.0.51", None)]


@pytest.mark.parametrize(
    ("own", "expected"),
    [
        ({"name": "web", "address": "10.20.0.50", "prefix": 24}, [("web", "10.20.0.50", None)]),
        ({"name": "service", "address": "10.20.0.70/24"}, [("service", "10.20.0.70", None)]),
        ({**SERVICE, "state": "absent"}, []),
    ],
)
def test_a_users_vip_replaces_a_terraform_generated_one_with_the_same_name_or_address(own, expected):
    assert served([own, SHOP]) == [*expected, ("shop", "10.20.0.51", None)]


def test_terraform_generated_customer_subnets_are_kept_when_the_user_adds_more():
    assert [name for name, *_ in served([], generated_pods=[POD], pods=[OWN_POD])] == ["service", "pod1", "own"]


def test_the_error_for_an_invalid_vip_names_the_generated_or_user_list_and_the_index_in_it():
    problems = reviewed([{**SHOP, "address": "x/24"}], generated_vips=[{**SERVICE, "state": "off"}])["problems"]

    assert [problem.partition(" = ")[0] for problem in problems] == [
        "cloudvip_generated_vips[0] (service).state",
        "cloudvip_vips[0] (shop).address",
    ]


def test_the_teardown_confirmation_lists_the_generated_vips():
    variables = {"cloudvip_cluster": "first", "cloudvip_nodes": NODES, "cloudvip_vips": [SHOP]}
    variables |= {"cloudvip_generated_vips": [SERVICE], "cloudvip_generated_pods": [POD]}

    assert "VIPs: service 10.20.0.50, shop 10.20.0.51, pod1 10.20.1.50" in belongings(["first1"], {"first1": variables})


def test_both_terraform_generated_and_user_defined_customer_subnets_get_vnic_attachments():
    given = OciInputs(
        "first1", {"first1": {"instance_id": "i", "vnics": []}}, cluster="first", pods=[OWN_POD], generated_pods=[POD]
    )
    empty_cloud = SimpleNamespace(require=lambda *_, **__: {"private_ips": defaultdict(lambda: {"id": None})})

    attachments = plan_pods(given, empty_cloud)["attachments"]

    assert [each["subnet_id"] for each in attachments] == [POD["subnet_id"], OWN_POD["subnet_id"]]
