# SPDX-License-Identifier: GPL-3.0-or-later
"""The emulated OCI API, called through the unmodified SDK."""

from __future__ import annotations

import socket
import time
from collections.abc import Callable
from dataclasses import replace
from email.utils import parsedate_to_datetime
from functools import partial
from typing import Any

import httpx
import oci
import pytest
import requests
from oci.core.models import (
    CreateIpv6Details,
    CreatePrivateIpDetails,
    CreatePublicIpDetails,
    GetPublicIpByPrivateIpIdDetails,
    UpdateIpv6Details,
    UpdatePrivateIpDetails,
    UpdatePublicIpDetails,
    UpdateVnicDetails,
)
from oci.identity.models import CreateDynamicGroupDetails, CreatePolicyDetails

from lab.cloud.names import COMPARTMENT_ID, COMPARTMENTS, FURTHER_COMPARTMENT_ID, TENANCY_ID
from lab.cloud.state import IPV6_PER_VNIC
from lab.cloud.testing import Running
from tests.unit.agent.fakes import until

VIP = "172.20.136.140"


def vnic(lab: Running, instance: str, index: int = 0) -> str:
    return lab.cloud.topology.instance(instance).vnics[index].id


def reserve(lab: Running, network: Any, **details: Any) -> Any:
    subnet = lab.cloud.topology.subnet("transit").id
    given = {"subnet_id": subnet, "lifetime": "RESERVED", "ip_address": VIP, **details}
    return network.create_private_ip(CreatePrivateIpDetails(**given))


def refusal(act: Callable[[], Any]) -> tuple[int, str]:
    with pytest.raises(oci.exceptions.ServiceError) as caught:
        act()
    return caught.value.status, caught.value.code


def let(lab: Running, identity: Any, instance: str, *grants: str, compartment_id: str = COMPARTMENT_ID) -> None:
    """Add a dynamic group and a policy in the compartment that give the instance these additional grants."""
    name = f"{instance}-{len(lab.cloud.iam.policies)}"
    group = identity.create_dynamic_group(
        CreateDynamicGroupDetails(
            compartment_id=TENANCY_ID,
            name=name,
            description="d",
            matching_rule=f"ALL {{instance.id = '{lab.cloud.topology.instance(instance).id}'}}",
        )
    ).data
    identity.create_policy(
        CreatePolicyDetails(
            compartment_id=compartment_id,
            name=name,
            description="d",
            statements=[f"allow dynamic-group id {group.id} to {g}" for g in grants],
        )
    )


MOVE = (
    f"use private-ips in compartment id {COMPARTMENT_ID} where any "
    "{request.permission='PRIVATE_IP_READ', request.permission='PRIVATE_IP_UPDATE'}",
    f"use vnics in compartment id {COMPARTMENT_ID} where any "
    "{request.permission='VNIC_READ', request.permission='VNIC_ASSIGN', request.permission='VNIC_UNASSIGN'}",
)


# ---- private IPs ----


def test_listing_private_ips_applies_filters_and_refuses_conflicting_parameters(lab: Running, network: Any) -> None:
    created = reserve(lab, network).data
    subnet = lab.cloud.topology.subnet("transit").id
    found = network.list_private_ips(subnet_id=subnet, ip_address=VIP).data
    assert [p.id for p in found] == [created.id]
    assert len(network.list_private_ips(subnet_id=subnet).data) == 4
    assert [p.id for p in network.list_private_ips(subnet_id=subnet, lifetime="RESERVED").data] == [created.id]
    assert [p.is_primary for p in network.list_private_ips(vnic_id=vnic(lab, "vr1")).data] == [True]
    assert network.list_private_ips(vnic_id=vnic(lab, "vr1")).data[0].availability_domain == "CvIp:LAB-EMU-1-AD-1"
    both = {"vnic_id": vnic(lab, "vr1"), "ip_address": VIP}
    assert refusal(lambda: network.list_private_ips(**both)) == (400, "InvalidParameter")
    for wrong in ({}, {"subnet_id": subnet, "page": "?"}, {"subnet_id": subnet, "limit": 1001}):
        assert refusal(partial(network.list_private_ips, **wrong)) == (400, "InvalidParameter")
    assert refusal(lambda: network.list_private_ips(vnic_id="ocid1.vnic.none")) == (404, "NotAuthorizedOrNotFound")


def test_the_response_to_moving_a_private_ip_lacks_the_vnic_id_and_has_another_etag_than_the_next_get(lab, network):
    created = reserve(lab, network).data

    moved = network.update_private_ip(created.id, UpdatePrivateIpDetails(vnic_id=vnic(lab, "vr1")))
    read = network.get_private_ip(created.id)

    assert (moved.data.vnic_id, read.data.vnic_id) == (None, vnic(lab, "vr1"))
    assert moved.headers["etag"] != read.headers["etag"]


def test_a_paginated_listing_of_private_ips_or_compartments_ends_with_an_empty_page(lab, network, identity):
    for listing in (
        partial(network.list_private_ips, vnic_id=vnic(lab, "vr1")),
        partial(identity.list_compartments, TENANCY_ID),
    ):
        first = listing()
        last = listing(page=first.next_page)
        assert (bool(first.data), last.data, last.has_next_page) == (True, [], False)
    assert not network.list_subnets(COMPARTMENT_ID).has_next_page


def test_only_the_network_api_omits_null_fields(lab, network):
    def read(path):
        return requests.get(f"{lab.url}/20160918/{path}", auth=network.base_client.signer, timeout=10).json()

    assert "vnicId" not in read(f"privateIps/{reserve(lab, network).data.id}")
    assert None not in read(f"subnets?compartmentId={COMPARTMENT_ID}")[0].values()
    assert read(f"vnicAttachments?compartmentId={COMPARTMENT_ID}")[0]["vlanId"] is None


def test_the_effect_all_fields_adds_the_vnic_id_that_old_releases_expect(lab, network):
    lab.fault(effect="all_fields")
    url, signer = f"{lab.url}/20160918/privateIps/{reserve(lab, network).data.id}", network.base_client.signer

    unassigned = requests.get(url, auth=signer, timeout=10).json()
    moved = requests.put(url, json={"vnicId": vnic(lab, "vr1")}, auth=signer, timeout=10).json()

    assert (unassigned["vnicId"], moved["vnicId"]) == (None, vnic(lab, "vr1"))


def test_an_update_that_changes_nothing_keeps_the_etag_of_a_vnic(lab, network):
    def update(skips):
        return network.update_vnic(vnic(lab, "vr1"), UpdateVnicDetails(skip_source_dest_check=skips)).headers["etag"]

    assert network.get_vnic(vnic(lab, "vr1")).headers["etag"] == update(False) != update(True)


def test_a_repeated_request_with_the_same_retry_token_creates_only_one_private_ip(lab, network):
    def create(node):
        return network.create_private_ip(CreatePrivateIpDetails(vnic_id=vnic(lab, node)), opc_retry_token="once")

    assert create("vr1").data.id == create("vr1").data.id
    assert refusal(lambda: create("vr2")) == (409, "InvalidatedRetryToken")


def test_a_region_without_reserved_private_ips_refuses_to_make_an_existing_address_reserved(lab, network):
    lab.cloud.reserved_private_ips = False
    made = network.create_private_ip(CreatePrivateIpDetails(vnic_id=vnic(lab, "vr1"))).data
    reserved = UpdatePrivateIpDetails(lifetime="RESERVED")
    assert refusal(lambda: network.update_private_ip(made.id, reserved)) == (400, "InvalidParameter")


def test_parameters_and_operations_that_are_not_emulated_are_refused(lab: Running, network: Any) -> None:
    created = reserve(lab, network).data
    details = UpdatePrivateIpDetails(route_table_id="ocid1.routetable.x")
    assert refusal(lambda: network.update_private_ip(created.id, details)) == (400, "InvalidParameter")
    assert refusal(lambda: network.list_vlans(COMPARTMENT_ID)) == (404, "NotFound")


# ---- public IPs ----


def publish(network: Any, private_ip_id: str | None = None, **details: Any) -> Any:
    """Create a reserved public IP, and return it after its assignment has finished."""
    given = {"compartment_id": COMPARTMENT_ID, "lifetime": "RESERVED", "private_ip_id": private_ip_id, **details}
    return network.get_public_ip(network.create_public_ip(CreatePublicIpDetails(**given)).data.id)


def public_ip_of(network: Any, private_ip_id: str) -> Any:
    return network.get_public_ip_by_private_ip_id(GetPublicIpByPrivateIpIdDetails(private_ip_id=private_ip_id)).data


def test_deleting_a_private_ip_unassigns_its_public_ip_which_can_then_be_reassigned(lab: Running, network: Any) -> None:
    first, second = reserve(lab, network).data, reserve(lab, network, ip_address="172.20.136.141").data
    public = publish(network, first.id).data
    network.delete_private_ip(first.id)
    lost = network.get_public_ip(public.id).data
    assert (lost.ip_address, lost.lifecycle_state, lost.private_ip_id) == (public.ip_address, "AVAILABLE", None)
    begun = network.update_public_ip(public.id, UpdatePublicIpDetails(private_ip_id=second.id)).data
    assert begun.lifecycle_state == "ASSIGNING"
    assert public_ip_of(network, second.id).lifecycle_state == "ASSIGNED"
    network.update_public_ip(public.id, UpdatePublicIpDetails(private_ip_id=""))
    assert network.get_public_ip(public.id).data.lifecycle_state == "AVAILABLE"
    assert refusal(lambda: public_ip_of(network, second.id)) == (404, "NotAuthorizedOrNotFound")


def test_a_public_ip_is_refused_if_it_is_ephemeral_or_its_private_ip_is_missing_or_has_one(
    lab: Running, network: Any
) -> None:
    vip = reserve(lab, network).data
    publish(network, vip.id)
    assert refusal(lambda: publish(network, vip.id)) == (409, "Conflict")
    assert refusal(lambda: publish(network, "ocid1.privateip.none")) == (404, "NotAuthorizedOrNotFound")
    assert refusal(lambda: publish(network, lifetime="EPHEMERAL")) == (400, "InvalidParameter")


def test_a_vnic_shows_only_the_public_ip_of_its_primary_address_and_listings_are_filtered(
    lab: Running, network: Any
) -> None:
    primary = network.list_private_ips(vnic_id=vnic(lab, "vr1")).data[0]
    vip = reserve(lab, network, vnic_id=vnic(lab, "vr1"), subnet_id=None).data
    publish(network, vip.id)
    assert network.get_vnic(vnic(lab, "vr1")).data.public_ip is None
    address = publish(network, primary.id).data.ip_address
    assert network.get_vnic(vnic(lab, "vr1")).data.public_ip == address
    assert network.list_public_ips("REGION", COMPARTMENT_ID, lifetime="EPHEMERAL").data == []
    for place in (("AVAILABILITY_DOMAIN", COMPARTMENT_ID), ("REGION", TENANCY_ID)):
        assert network.list_public_ips(*place).data == []


# ---- IPv6 ----

VIP6 = "2001:db8:0:a01::140"


def reserve6(lab: Running, network: Any, **details: Any) -> Any:
    subnet = lab.cloud.topology.subnet("transit").id
    given = {"subnet_id": subnet, "lifetime": "RESERVED", "ip_address": VIP6, **details}
    return network.create_ipv6(CreateIpv6Details(**given))


def test_ipv6s_are_found_by_vnic_by_subnet_and_by_address_however_it_is_written(lab: Running, network: Any) -> None:
    created = reserve6(lab, network, vnic_id=vnic(lab, "vr1")).data
    other = network.create_ipv6(CreateIpv6Details(vnic_id=vnic(lab, "vr1"))).data
    subnet = lab.cloud.topology.subnet("transit").id
    assert [p.id for p in network.list_ipv6s(subnet_id=subnet, ip_address="2001:DB8:0:A01:0::140").data] == [created.id]
    assert [p.id for p in network.list_ipv6s(vnic_id=vnic(lab, "vr1")).data] == [created.id, other.id]
    assert [p.id for p in network.list_ipv6s(subnet_id=subnet, lifetime="EPHEMERAL").data] == [other.id]
    assert network.list_ipv6s(vnic_id=vnic(lab, "vr2")).data == []
    both = {"vnic_id": vnic(lab, "vr1"), "ip_address": VIP6}
    assert refusal(lambda: network.list_ipv6s(**both)) == (400, "InvalidParameter")
    assert refusal(network.list_ipv6s) == (400, "InvalidParameter")


def test_a_stale_etag_is_refused_for_each_kind_of_address(lab, network):
    for created, update, details in (
        (reserve(lab, network), network.update_private_ip, UpdatePrivateIpDetails),
        (reserve6(lab, network), network.update_ipv6, UpdateIpv6Details),
        (publish(network), network.update_public_ip, UpdatePublicIpDetails),
    ):
        change = partial(update, created.data.id, if_match=created.headers["etag"])
        change(details(display_name="first"))
        assert refusal(partial(change, details(display_name="late"))) == (412, "NoEtagMatch")
    assert refusal(lambda: network.delete_public_ip(created.data.id, if_match="old")) == (412, "NoEtagMatch")


def test_creating_or_moving_an_ipv6_with_a_taken_address_or_a_wrong_subnet_is_refused(
    lab: Running, network: Any
) -> None:
    created = reserve6(lab, network).data
    assert refusal(lambda: reserve6(lab, network)) == (409, "Conflict")
    assert refusal(lambda: reserve6(lab, network, ip_address="2001:db8:0:a02::1")) == (400, "InvalidParameter")
    assert refusal(lambda: reserve6(lab, network, ip_address=VIP)) == (400, "InvalidParameter")
    assert refusal(lambda: reserve6(lab, network, subnet_id=None)) == (400, "MissingParameter")
    elsewhere = UpdateIpv6Details(vnic_id=vnic(lab, "vr1", 1))
    assert refusal(lambda: network.update_ipv6(created.id, elsewhere)) == (400, "InvalidParameter")


def test_a_vnic_accepts_at_most_32_ipv6_addresses(lab: Running, network: Any) -> None:
    for _ in range(IPV6_PER_VNIC):
        lab.do(lab.cloud.create_ipv6(vnic_id=vnic(lab, "vr1")))
    created = reserve6(lab, network).data
    details = UpdateIpv6Details(vnic_id=vnic(lab, "vr1"))
    assert refusal(lambda: network.update_ipv6(created.id, details)) == (400, "LimitExceeded")


def test_the_subnet_and_the_vcn_show_their_ipv6_prefixes(lab: Running, network: Any) -> None:
    subnet = network.get_subnet(lab.cloud.topology.subnet("transit").id).data
    assert (subnet.ipv6_cidr_block, subnet.ipv6_cidr_blocks) == ("2001:db8:0:a01::/64", ["2001:db8:0:a01::/64"])
    assert network.get_vcn(subnet.vcn_id).data.ipv6_cidr_blocks == ["2001:db8:0:a00::/56"]


# ---- the rest of the network, and instances ----


def test_vnics_attachments_subnets_vcns_and_route_tables_match_the_topology(
    lab: Running, network: Any, compute: Any
) -> None:
    topology = lab.cloud.topology
    node = topology.instance("vr1")
    attached = compute.list_vnic_attachments(COMPARTMENT_ID, instance_id=node.id).data
    assert [a.vnic_id for a in attached] == [v.id for v in node.vnics]
    assert {a.lifecycle_state for a in attached} == {"ATTACHED"}
    assert compute.list_vnic_attachments(TENANCY_ID).data == []
    own = network.get_vnic(node.vnics[1].id).data
    assert (own.private_ip, own.is_primary, own.skip_source_dest_check) == ("10.0.0.5", False, False)
    assert own.mac_address.lower() == node.vnics[1].mac
    subnet = network.get_subnet(own.subnet_id).data
    assert (subnet.cidr_block, subnet.virtual_router_ip) == ("10.0.0.0/28", "10.0.0.1")
    assert {s.id for s in network.list_subnets(COMPARTMENT_ID).data} == {s.id for s in topology.subnets}
    assert network.get_vcn(subnet.vcn_id).data.cidr_blocks == [str(c) for c in topology.cidrs]
    assert [v.id for v in network.list_vcns(COMPARTMENT_ID).data] == [subnet.vcn_id]
    assert network.get_route_table(subnet.route_table_id).data.route_rules == []
    assert len(network.list_route_tables(COMPARTMENT_ID).data) == len(topology.subnets)


def test_the_tenancy_and_its_instances_are_listed(lab, identity, compute):
    assert [r.name for r in identity.list_regions().data] == ["lab-emu-1", "lab-emu-2"]
    assert [c.id for c in identity.list_compartments(TENANCY_ID).data] == [*COMPARTMENTS]
    assert identity.get_compartment(COMPARTMENT_ID).data.compartment_id == TENANCY_ID
    assert len(identity.list_availability_domains(COMPARTMENT_ID).data) == 3
    stopped = lab.call(lab.cloud.set_instance_state, "vr2", "STOPPED")
    assert [i.id for i in compute.list_instances(COMPARTMENT_ID, lifecycle_state="STOPPED").data] == [stopped.id]
    assert refusal(lambda: compute.instance_action(stopped.id, "EXPLODE")) == (400, "InvalidParameter")


# ---- authentication and faults on the wire ----


def test_an_unsigned_request_gets_a_401_in_the_error_format_of_oci(lab: Running) -> None:
    answer = httpx.get(f"{lab.url}/20160918/vnics/x")
    assert answer.status_code == 401
    assert set(answer.json()) == {"code", "message"}
    assert answer.json()["code"] == "NotAuthenticated"
    assert httpx.get(f"{lab.url}/nowhere").json()["code"] == "NotFound"
    assert httpx.delete(f"{lab.url}/20160918/privateIps").json()["code"] == "MethodNotAllowed"


def test_a_dropped_request_changes_nothing_but_apply_then_fail_applies_the_change(lab: Running, network: Any) -> None:
    created = reserve(lab, network).data
    details = UpdatePrivateIpDetails(vnic_id=vnic(lab, "vr1"))
    lab.fault(effect="drop", method="PUT", count=1)
    with pytest.raises(oci.exceptions.RequestException):
        network.update_private_ip(created.id, details)
    assert network.get_private_ip(created.id).data.vnic_id is None
    lab.fault(effect="apply_then_fail", method="PUT", count=1)
    with pytest.raises(oci.exceptions.RequestException):
        network.update_private_ip(created.id, details)
    assert network.get_private_ip(created.id).data.vnic_id == vnic(lab, "vr1")
    lab.fault(effect="apply_then_fail", method="PUT", status=503, count=1)
    other = UpdatePrivateIpDetails(vnic_id=vnic(lab, "vr2"))
    assert refusal(lambda: network.update_private_ip(created.id, other)) == (503, "ServiceUnavailable")
    assert network.get_private_ip(created.id).data.vnic_id == vnic(lab, "vr2")


def test_a_hanging_request_is_in_the_events_as_soon_as_the_cloud_has_hung_up(lab):
    lab.fault(effect="hang")
    with socket.create_connection(("127.0.0.1", lab.plain_port)) as client:
        client.sendall(b"GET /20160918/privateIps HTTP/1.1\r\nHost: lab\r\n\r\n")
        until(lambda: lab.faults.items()[0].hits)

        lab.hang_up()

        assert [event["status"] for event in lab.events] == [0]


def seconds_ahead(headers: Any) -> float:
    """Return how far the server's clock is ahead of the local one, according to the response's Date header."""
    return parsedate_to_datetime(headers["date"]).timestamp() - time.time()


@pytest.mark.parametrize("shift", [-3600, 3600])
def test_a_server_with_clock_skew_refuses_the_signature_and_sends_its_time_in_the_date_header(
    lab: Running, network: Any, shift: int
) -> None:
    assert abs(seconds_ahead(network.get_vnic(vnic(lab, "vr1")).headers)) < 5
    lab.fault(effect="clock", shift_s=shift)
    with pytest.raises(oci.exceptions.ServiceError) as caught:
        network.get_vnic(vnic(lab, "vr1"))
    assert (caught.value.status, caught.value.code) == (401, "NotAuthenticated")
    assert abs(seconds_ahead(caught.value.headers) - shift) < 5
    lab.call(lab.faults.clear)
    network.get_vnic(vnic(lab, "vr1"))


def test_clock_and_metadata_faults_can_be_limited_to_one_node(lab: Running) -> None:
    lab.fault(effect="clock", shift_s=3600, node="vr1")
    lab.fault(effect="status", status=503, service="imds", node="vr2")

    first, second = (
        httpx.get(f"{lab.metadata_url(node)}/instance/id", headers={"Authorization": "Bearer Oracle"})
        for node in ("vr1", "vr2")
    )

    assert (first.status_code, second.status_code) == (200, 503)
    # The API attributes requests from loopback to the user, not to a node.
    for answer, shift in ((first, 3600), (second, 0), (httpx.get(f"{lab.url}/20160918/vnics/x"), 0)):
        assert abs(seconds_ahead(answer.headers) - shift) < 5


# ---- instance principals ----


def principal(lab, monkeypatch, instance, client=oci.core.VirtualNetworkClient):
    monkeypatch.setenv("OCI_METADATA_BASE_URL", lab.metadata_url(instance))
    signer = oci.auth.signers.InstancePrincipalsSecurityTokenSigner(federation_endpoint=lab.federation_endpoint)
    return client({}, signer=signer, service_endpoint=lab.url)


def test_a_node_may_do_what_its_policy_says_and_no_more(
    lab: Running, network: Any, identity: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    created = reserve(lab, network).data
    node = principal(lab, monkeypatch, "vr1")
    here = UpdatePrivateIpDetails(vnic_id=vnic(lab, "vr1"))
    nothing = (404, "NotAuthorizedOrNotFound")
    assert refusal(lambda: node.update_private_ip(created.id, here)) == nothing
    let(lab, identity, "vr1", *MOVE)
    node.update_private_ip(created.id, here)
    assert node.get_private_ip(created.id).data.vnic_id == vnic(lab, "vr1")
    assert node.list_private_ips(vnic_id=vnic(lab, "vr1")).data[1].id == created.id
    assert refusal(lambda: node.delete_private_ip(created.id)) == nothing
    assert refusal(lambda: node.create_private_ip(CreatePrivateIpDetails(vnic_id=vnic(lab, "vr1")))) == nothing
    assert (
        refusal(lambda: node.update_vnic(vnic(lab, "vr1"), UpdateVnicDetails(skip_source_dest_check=True))) == nothing
    )
    assert refusal(lambda: node.private_ip_vnic_detach(created.id)) == nothing
    stranger = principal(lab, monkeypatch, "vr2")
    assert refusal(lambda: stranger.get_private_ip(created.id)) == nothing
    assert {e["instance"] for e in lab.events if e["service"] == "federation"} == {"vr1", "vr2"}
    assert {e["instance"] for e in lab.events if e["method"] == "PUT" and e["status"] == 200} == {"vr1"}


def test_manage_ipv6s_alone_does_not_permit_moving_an_ipv6_or_listing_those_of_a_subnet(
    lab, network, identity, monkeypatch
):
    created, node = reserve6(lab, network).data, principal(lab, monkeypatch, "vr1")
    nothing = (404, "NotAuthorizedOrNotFound")
    assert refusal(lambda: node.delete_ipv6(created.id)) == nothing
    let(lab, identity, "vr1", f"manage ipv6s in compartment id {COMPARTMENT_ID}")
    assert node.update_ipv6(created.id, UpdateIpv6Details(display_name="front")).data.display_name == "front"
    assert refusal(lambda: node.update_ipv6(created.id, UpdateIpv6Details(vnic_id=vnic(lab, "vr1")))) == nothing
    assert refusal(lambda: node.list_ipv6s(subnet_id=created.subnet_id)) == nothing


def test_moving_an_address_in_another_compartments_subnet_needs_a_policy_in_that_compartment(
    lab: Running, network: Any, identity: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    subnet_id = lab.cloud.topology.subnet("transit").id
    lab.cloud.subnets[subnet_id] = replace(lab.cloud.subnets[subnet_id], compartment_id=FURTHER_COMPARTMENT_ID)
    created = reserve(lab, network).data
    node, here = principal(lab, monkeypatch, "vr1"), UpdatePrivateIpDetails(vnic_id=vnic(lab, "vr1"))
    let(lab, identity, "vr1", *MOVE)
    assert refusal(lambda: node.update_private_ip(created.id, here)) == (404, "NotAuthorizedOrNotFound")

    there = [grant.replace(COMPARTMENT_ID, FURTHER_COMPARTMENT_ID) for grant in MOVE]
    let(lab, identity, "vr1", *there, compartment_id=FURTHER_COMPARTMENT_ID)

    assert node.update_private_ip(created.id, here).data.compartment_id == FURTHER_COMPARTMENT_ID
    assert node.get_vnic(vnic(lab, "vr1")).data.compartment_id == FURTHER_COMPARTMENT_ID
    assert [s.id for s in network.list_subnets(FURTHER_COMPARTMENT_ID).data] == [subnet_id]
    assert [t.display_name for t in network.list_route_tables(FURTHER_COMPARTMENT_ID).data] == ["transit"]


def test_moving_a_private_ip_needs_no_permission_on_its_public_ip(
    lab: Running, network: Any, identity: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    vip = reserve(lab, network).data
    published = publish(network, vip.id)
    public = published.data
    node = principal(lab, monkeypatch, "vr1")
    let(lab, identity, "vr1", *MOVE)
    node.update_private_ip(vip.id, UpdatePrivateIpDetails(vnic_id=vnic(lab, "vr1")))
    assert public_ip_of(network, vip.id) == public
    assert network.get_public_ip(public.id).headers["etag"] == published.headers["etag"]
    nothing = (404, "NotAuthorizedOrNotFound")
    assert refusal(lambda: node.get_public_ip(public.id)) == nothing
    assert refusal(lambda: node.list_public_ips("REGION", COMPARTMENT_ID)) == nothing
    assert refusal(lambda: node.update_public_ip(public.id, UpdatePublicIpDetails(private_ip_id=""))) == nothing
    assert refusal(lambda: node.delete_public_ip(public.id)) == nothing
    assert refusal(lambda: publish(node)) == nothing
