# SPDX-License-Identifier: GPL-3.0-or-later
"""The home region and the identity domains of the emulated identity service."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

import oci
import pytest
import urllib3.util.connection
from oci.identity.models import CreateDynamicGroupDetails, CreatePolicyDetails, UpdateDynamicGroupDetails
from oci.identity_domains.models import DynamicResourceGroup

from lab.cloud.names import FURTHER_DOMAIN, FURTHER_REGION, TENANCY_ID
from lab.cloud.testing import Running
from lab.topology import REALM_DOMAIN, REGION

SCHEMA = "urn:ietf:params:scim:schemas:oracle:idcs:DynamicResourceGroup"
RULE = "ANY {instance.id = 'x'}"


@pytest.fixture
def domain(lab: Running, identity: Any) -> Any:
    """A client of the identity domain that is not the default one."""
    found = identity.list_domains(TENANCY_ID, display_name=FURTHER_DOMAIN).data
    return oci.identity_domains.IdentityDomainsClient(lab.sdk_config, service_endpoint=found[0].url)


def refusal(act: Callable[..., Any], *args: Any, **kwargs: Any) -> Any:
    with pytest.raises(oci.exceptions.ServiceError) as caught:
        act(*args, **kwargs)
    return caught.value


# ---- home region ----


@pytest.fixture
def regional(lab: Running, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[[str], Any]]:
    """A factory of clients whose endpoint has a region in its host name, but which connect to the emulator."""
    port = int(lab.url.rpartition(":")[2])
    connect = urllib3.util.connection.create_connection
    monkeypatch.setattr(
        "urllib3.util.connection.create_connection",
        lambda _address, *args, **kwargs: connect(("127.0.0.1", port), *args, **kwargs),
    )

    def client(region: str) -> Any:
        endpoint = f"http://identity.{region}.oci.{REALM_DOMAIN}"
        return oci.identity.IdentityClient(lab.sdk_config, service_endpoint=endpoint)

    yield client
    lab.cloud.iam.home_region = REGION


def group_details(name: str = "g") -> CreateDynamicGroupDetails:
    return CreateDynamicGroupDetails(compartment_id=TENANCY_ID, name=name, description="d", matching_rule=RULE)


def test_iam_changes_are_accepted_only_in_the_home_region(lab: Running, regional: Callable[[str], Any]) -> None:
    lab.cloud.iam.home_region = FURTHER_REGION
    here, home = regional(REGION), regional(FURTHER_REGION)
    group = home.create_dynamic_group(group_details()).data
    statements = [f"allow dynamic-group id {group.id} to inspect vnics in tenancy"]
    policy = home.create_policy(
        CreatePolicyDetails(compartment_id=TENANCY_ID, name="p", description="d", statements=statements)
    ).data
    for change in (
        lambda: here.create_dynamic_group(group_details("h")),
        lambda: here.update_dynamic_group(group.id, UpdateDynamicGroupDetails(description="e")),
        lambda: here.delete_dynamic_group(group.id),
        lambda: here.create_policy(
            CreatePolicyDetails(compartment_id=TENANCY_ID, name="q", description="d", statements=statements)
        ),
        lambda: here.update_policy(policy.id, UpdateDynamicGroupDetails(description="e")),
        lambda: here.delete_policy(policy.id),
    ):
        error = refusal(change)
        assert (error.status, error.code) == (403, "NotAllowed")
        assert error.message == "Please go to your home region LA2 to execute CREATE, UPDATE and DELETE operations."
    assert here.get_dynamic_group(group.id).data.description == "d"
    assert here.get_tenancy(TENANCY_ID).data.home_region_key == "LA2"
    subscriptions = here.list_region_subscriptions(TENANCY_ID).data
    assert [r.region_name for r in subscriptions if r.is_home_region] == [FURTHER_REGION]


def test_an_endpoint_without_a_region_counts_as_the_home_region(
    lab: Running, regional: Callable[[str], Any], identity: Any
) -> None:
    regional(REGION)
    lab.cloud.iam.home_region = FURTHER_REGION
    assert identity.create_dynamic_group(group_details()).data.name == "g"


# ---- identity domains ----


def new(name: str, **fields: Any) -> DynamicResourceGroup:
    return DynamicResourceGroup(schemas=[SCHEMA], display_name=name, matching_rule=RULE, **fields)


def test_a_dynamic_group_of_an_identity_domain_is_invisible_to_the_classic_api(identity: Any, domain: Any) -> None:
    made = domain.create_dynamic_resource_group(dynamic_resource_group=new("g", description="d")).data
    assert made.ocid.startswith("ocid1.dynamicgroup.")
    assert identity.list_dynamic_groups(TENANCY_ID).data == []
    assert refusal(identity.get_dynamic_group, made.ocid).status == 404
    assert refusal(identity.delete_dynamic_group, made.ocid).status == 404
    assert identity.create_dynamic_group(group_details()).data.name == "g"


def test_the_matching_rule_is_returned_only_if_the_request_asks_for_that_attribute(domain: Any) -> None:
    made = domain.create_dynamic_resource_group(dynamic_resource_group=new("g")).data
    assert (made.display_name, made.matching_rule) == ("g", None)
    assert domain.get_dynamic_resource_group(made.id).data.matching_rule is None
    asked = domain.get_dynamic_resource_group(made.id, attributes="matchingRule").data
    assert (asked.matching_rule, asked.description, asked.display_name) == (RULE, None, "g")
    assert domain.get_dynamic_resource_group(made.ocid, attribute_sets=["all"]).data.matching_rule == RULE
    both = domain.get_dynamic_resource_group(made.id, attribute_sets=["default", "request"]).data
    assert (both.matching_rule, both.tenancy_ocid) == (RULE, TENANCY_ID)
    listed = domain.list_dynamic_resource_groups(attributes="matchingRule").data
    assert [g.matching_rule for g in listed.resources] == [RULE]


def test_an_identity_domains_dynamic_group_is_found_by_a_quoted_name_and_can_be_updated_but_not_renamed(domain):
    name, listed, put = 'b "two"', domain.list_dynamic_resource_groups, domain.put_dynamic_resource_group
    for each in ("a", name):
        domain.create_dynamic_resource_group(dynamic_resource_group=new(each, description="d"))
    (group,) = listed(filter=r'displayName eq "b \"two\""').data.resources
    assert put(group.id, dynamic_resource_group=new(name), attribute_sets=["all"]).data.description == ""
    assert refusal(put, group.id, dynamic_resource_group=new("h")).status == 400
    assert refusal(listed, filter="displayName").status == refusal(listed, count=-1).status == 400


@pytest.mark.parametrize(
    ("group", "status", "detail"),
    [
        (new("G"), 409, "same displayName G already exists"),
        (DynamicResourceGroup(schemas=["x"], display_name="h", matching_rule=RULE), 400, "schemas must be"),
        (DynamicResourceGroup(schemas=[SCHEMA], display_name="h"), 400, "matchingRule is missing"),
        (DynamicResourceGroup(schemas=[SCHEMA], display_name="h", matching_rule="?"), 400, "Invalid matching rule"),
    ],
)
def test_an_identity_domain_returns_errors_in_the_scim_format(
    domain: Any, group: DynamicResourceGroup, status: int, detail: str
) -> None:
    domain.create_dynamic_resource_group(dynamic_resource_group=new("g"))
    error = refusal(domain.create_dynamic_resource_group, dynamic_resource_group=group)
    assert error.status == status
    assert detail in error.args[0]["detail"]
