# SPDX-License-Identifier: GPL-3.0-or-later
"""Emulated network security groups: the API through the unmodified SDK, and the rules passed to the fabric."""

from __future__ import annotations

from collections.abc import Callable
from ipaddress import IPv4Network
from typing import Any

import oci
import pytest
from oci.core.models import (
    AddNetworkSecurityGroupSecurityRulesDetails,
    AddSecurityRuleDetails,
    CreateNetworkSecurityGroupDetails,
    IngressSecurityRule,
    PortRange,
    RemoveNetworkSecurityGroupSecurityRulesDetails,
    TcpOptions,
    UdpOptions,
    UpdateNetworkSecurityGroupDetails,
    UpdateNetworkSecurityGroupSecurityRulesDetails,
    UpdateSecurityListDetails,
    UpdateSecurityRuleDetails,
    UpdateVnicDetails,
)

from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.cloud.state import NullEffects
from lab.cloud.testing import Running
from lab.fabric.view import Admission, View
from lab.topology import ocid
from tests.unit.lab.cloud.test_api import let, principal, refusal, vnic

ANYWHERE = {"direction": "INGRESS", "source": "0.0.0.0/0", "source_type": "CIDR_BLOCK"}


def create(lab: Running, network: Any, name: str = "cluster") -> Any:
    details = {"compartment_id": COMPARTMENT_ID, "vcn_id": lab.cloud.vcn_id, "display_name": name}
    return network.create_network_security_group(CreateNetworkSecurityGroupDetails(**details))


def add(network: Any, group_id: str, *rules: dict[str, Any]) -> list[Any]:
    details = AddNetworkSecurityGroupSecurityRulesDetails(security_rules=[AddSecurityRuleDetails(**r) for r in rules])
    added = network.add_network_security_group_security_rules(group_id, details).data.security_rules
    return list(added)


def join(network: Any, vnic_id: str, *group_ids: str) -> Any:
    return network.update_vnic(vnic_id, UpdateVnicDetails(nsg_ids=list(group_ids)))


def admitted(lab: Running, instance: str) -> tuple[Admission, ...]:
    """Return the ingress rules that the fabric last received for the instance's primary VNIC."""
    assert isinstance(lab.effects, NullEffects)
    view: View = lab.effects.views[-1]
    return next(p.admits for p in view.ports if p.vnic_id == vnic(lab, instance))


# ---- groups ----


def test_a_new_security_group_is_provisioning_in_the_response_and_available_on_the_next_read(
    lab: Running, network: Any
) -> None:
    created = create(lab, network)

    found = network.get_network_security_group(created.data.id)

    assert (created.data.lifecycle_state, found.data.lifecycle_state) == ("PROVISIONING", "AVAILABLE")
    assert (found.data.display_name, found.data.vcn_id) == ("cluster", lab.cloud.vcn_id)
    assert found.headers["etag"] == created.headers["etag"]


def test_deleting_a_security_group_with_a_stale_etag_is_refused(lab: Running, network: Any) -> None:
    created = create(lab, network)
    details = UpdateNetworkSecurityGroupDetails(display_name="renamed", freeform_tags={"a": "b"})
    stale = created.headers["etag"]

    renamed = network.update_network_security_group(created.data.id, details, if_match=stale).data

    assert (renamed.display_name, renamed.freeform_tags) == ("renamed", {"a": "b"})
    late = network.delete_network_security_group
    assert refusal(lambda: late(created.data.id, if_match=stale)) == (412, "NoEtagMatch")


def test_security_groups_are_listed_by_name_vcn_and_compartment(lab, network):
    create(lab, network)
    other, listed = create(lab, network, "other").data, network.list_network_security_groups
    assert [g.id for g in listed(compartment_id=COMPARTMENT_ID, display_name="other").data] == [other.id]
    assert listed(compartment_id=COMPARTMENT_ID, vcn_id="none").data == listed(compartment_id=TENANCY_ID).data == []
    assert refusal(listed) == (400, "MissingParameter")


# ---- members ----


def test_updating_other_attributes_of_a_vnic_keeps_its_security_group_memberships(lab: Running, network: Any) -> None:
    group = create(lab, network).data.id
    join(network, vnic(lab, "vr1"), group)
    members = network.list_network_security_group_vnics(group).data

    changed = network.update_vnic(vnic(lab, "vr1"), UpdateVnicDetails(skip_source_dest_check=True)).data

    assert changed.nsg_ids == [group]
    join(network, vnic(lab, "vr1"), create(lab, network).data.id, group)
    assert network.list_network_security_group_vnics(group).data == members


def test_a_vnic_can_be_in_at_most_five_security_groups(lab: Running, network: Any) -> None:
    groups = [create(lab, network).data.id for _ in range(6)]

    assert len(join(network, vnic(lab, "vr1"), *groups[:5]).data.nsg_ids) == 5
    assert refusal(lambda: join(network, vnic(lab, "vr1"), *groups)) == (400, "InvalidParameter")
    assert refusal(lambda: join(network, vnic(lab, "vr1"), "ocid1.none")) == (404, "NotAuthorizedOrNotFound")


# ---- rules ----


def test_security_rules_are_added_changed_and_removed_by_their_ids(lab: Running, network: Any) -> None:
    group = create(lab, network).data.id
    ports = TcpOptions(destination_port_range=PortRange(min=2224, max=2224))
    peers = {"direction": "INGRESS", "source": group, "source_type": "NETWORK_SECURITY_GROUP"}

    pcsd, vrrp = add(
        network,
        group,
        {**peers, "protocol": "6", "tcp_options": ports, "description": "pcsd"},
        {**ANYWHERE, "protocol": "112"},
    )
    assert (pcsd.direction, pcsd.source, pcsd.is_stateless, pcsd.is_valid) == ("INGRESS", group, None, True)
    assert (pcsd.tcp_options, pcsd.description) == (ports, "pcsd")

    narrower = UpdateSecurityRuleDetails(id=vrrp.id, protocol="112", is_stateless=True, **peers)
    details = UpdateNetworkSecurityGroupSecurityRulesDetails(security_rules=[narrower])
    (changed,) = network.update_network_security_group_security_rules(group, details).data.security_rules
    assert (changed.id, changed.source, changed.is_stateless) == (vrrp.id, group, True)

    gone = RemoveNetworkSecurityGroupSecurityRulesDetails(security_rule_ids=[pcsd.id])
    network.remove_network_security_group_security_rules(group, gone)
    listed = network.list_network_security_group_security_rules(group)
    assert [r.id for r in listed.data] == [vrrp.id]
    remove = network.remove_network_security_group_security_rules
    assert refusal(lambda: remove(group, gone)) == (404, "NotAuthorizedOrNotFound")


def test_security_rules_are_listed_by_direction(lab: Running, network: Any) -> None:
    group = create(lab, network).data.id
    out = {"direction": "EGRESS", "destination": "10.0.0.0/8", "destination_type": "CIDR_BLOCK", "protocol": "all"}
    add(network, group, {**ANYWHERE, "protocol": "all"}, out)

    (found,) = network.list_network_security_group_security_rules(group, direction="EGRESS").data

    assert (found.destination, found.source, found.protocol) == ("10.0.0.0/8", None, "all")


def test_a_security_group_accepts_at_most_120_rules_and_25_in_one_request(lab: Running, network: Any) -> None:
    group = create(lab, network).data.id
    rules = [{**ANYWHERE, "protocol": str(n)} for n in range(121)]
    for start in range(0, 120, 24):
        add(network, group, *rules[start : start + 24])

    with pytest.raises(oci.exceptions.ServiceError) as caught:
        add(network, group, rules[120])
    assert (caught.value.status, caught.value.code) == (400, "InvalidParameter")
    assert caught.value.message == "Total security rules count 121 cannot be greater than 120."
    assert refusal(lambda: add(network, create(lab, network).data.id, *rules[:26])) == (400, "InvalidParameter")


@pytest.mark.parametrize(
    ("rule", "answer"),
    [
        ({**ANYWHERE, "protocol": "tcp"}, (400, "InvalidParameter")),
        ({**ANYWHERE}, (400, "MissingParameter")),
        ({**ANYWHERE, "protocol": "6", "source": "10.0.0.1/8"}, (400, "InvalidParameter")),
        ({**ANYWHERE, "protocol": "6", "destination": "10.0.0.0/8"}, (400, "InvalidParameter")),
        ({**ANYWHERE, "protocol": "6", "source_type": "SERVICE_CIDR_BLOCK"}, (400, "InvalidParameter")),
        ({**ANYWHERE, "protocol": "6", "udp_options": UdpOptions()}, (400, "InvalidParameter")),
        (
            {**ANYWHERE, "protocol": "17", "udp_options": UdpOptions(destination_port_range=PortRange(min=9, max=8))},
            (400, "InvalidParameter"),
        ),
        (
            {**ANYWHERE, "protocol": "all", "source_type": "NETWORK_SECURITY_GROUP", "source": "ocid1.none"},
            (404, "NotAuthorizedOrNotFound"),
        ),
    ],
)
def test_an_invalid_security_rule_is_refused_and_not_stored(
    lab: Running, network: Any, rule: dict[str, Any], answer: tuple[int, str]
) -> None:
    group = create(lab, network).data.id

    assert refusal(lambda: add(network, group, rule)) == answer
    assert network.list_network_security_group_security_rules(group).data == []


def test_a_rule_that_refers_to_a_deleted_security_group_becomes_invalid(lab: Running, network: Any) -> None:
    group, other = create(lab, network).data.id, create(lab, network).data.id
    add(network, group, {**ANYWHERE, "source": other, "source_type": "NETWORK_SECURITY_GROUP", "protocol": "all"})

    network.delete_network_security_group(other)

    (rule,) = network.list_network_security_group_security_rules(group).data
    assert rule.is_valid is False
    add(network, group, {**ANYWHERE, "protocol": "all"})


# ---- security lists, and the rules that the fabric enforces ----


def test_the_security_list_of_a_subnet_can_be_read_through_the_api(network: Any) -> None:
    (list_id,) = network.get_subnet(ocid("subnet", "transit")).data.security_list_ids

    found = network.get_security_list(list_id).data

    ssh, _, too_big, *_, vendor = (r for r in found.ingress_security_rules if r.protocol in ("6", "1", "all"))
    assert (ssh.source, ssh.tcp_options.destination_port_range.max, ssh.is_stateless) == ("0.0.0.0/0", 22, False)
    assert (too_big.icmp_options.type, too_big.icmp_options.code) == (3, 4)
    assert (vendor.source_type, vendor.is_stateless) == ("CIDR_BLOCK", True)
    assert (found.egress_security_rules[0].destination, found.egress_security_rules[0].protocol) == ("0.0.0.0/0", "all")


def test_a_rule_appended_to_a_security_list_takes_effect_and_is_returned_unchanged(lab, network) -> None:
    list_id = ocid("securitylist", "transit")
    before = network.get_security_list(list_id)
    answers = UdpOptions(source_port_range=PortRange(min=53, max=53))
    new = IngressSecurityRule(
        source="192.0.2.0/24", source_type="CIDR_BLOCK", protocol="17", udp_options=answers, is_stateless=True
    )
    ingress, egress = [*before.data.ingress_security_rules, new], before.data.egress_security_rules
    details = UpdateSecurityListDetails(ingress_security_rules=ingress, egress_security_rules=egress)

    network.update_security_list(list_id, details, if_match=before.headers["etag"])

    after = network.get_security_list(list_id).data
    assert (after.ingress_security_rules, after.egress_security_rules) == (ingress, egress)
    assert admitted(lab, "vr1")[-1] == Admission(IPv4Network("192.0.2.0/24"), 17, None, (53, 53), stateless=True)
    with pytest.raises(oci.exceptions.ServiceError, match="NoEtagMatch"):
        network.update_security_list(list_id, details, if_match=before.headers["etag"])


def test_updating_only_the_ingress_rules_keeps_the_egress_rules_and_a_reset_restores_the_list(lab, network) -> None:
    list_id = ocid("securitylist", "transit")
    before = network.get_security_list(list_id).data

    after = network.update_security_list(list_id, UpdateSecurityListDetails(ingress_security_rules=[])).data
    lab.reset()

    assert (after.ingress_security_rules, after.egress_security_rules) == ([], before.egress_security_rules)
    assert network.get_security_list(list_id).data == before


def test_a_subnet_combines_the_rules_of_up_to_five_security_lists(lab, network) -> None:
    lists = [ocid("securitylist", subnet.name) for subnet in lab.cloud.topology.subnets]

    subnet = network.update_subnet(ocid("subnet", "transit"), {"securityListIds": lists}).data

    assert subnet.security_list_ids == lists
    assert len(admitted(lab, "vr1")) == sum(len(subnet.ingress) for subnet in lab.cloud.topology.subnets)
    with pytest.raises(oci.exceptions.ServiceError, match="from 1 to 5"):
        network.update_subnet(subnet.id, {"securityListIds": [*lists, lists[0]]})


def test_the_fabric_gets_the_ingress_rules_of_the_security_list_and_the_security_groups(
    lab: Running, network: Any
) -> None:
    group = create(lab, network).data.id
    peers = {"direction": "INGRESS", "source": group, "source_type": "NETWORK_SECURITY_GROUP"}
    corosync = UdpOptions(destination_port_range=PortRange(min=5405, max=5412))
    out = {"direction": "EGRESS", "destination": group, "destination_type": "NETWORK_SECURITY_GROUP", "protocol": "all"}
    add(network, group, {**peers, "protocol": "17", "udp_options": corosync}, out)
    add(network, group, {**ANYWHERE, "source": "10.0.0.0/8", "protocol": "112"})

    for name in ("vr1", "vr2"):
        join(network, vnic(lab, name), group)

    members = frozenset({vnic(lab, "vr1"), vnic(lab, "vr2")})
    assert admitted(lab, "vr1") == (
        *admitted(lab, "vr3"),
        Admission(members, 17, (5405, 5412)),
        Admission(IPv4Network("10.0.0.0/8"), 112),
    )
    assert len(admitted(lab, "vr3")) == len(lab.cloud.topology.subnet("transit").ingress)


# ---- permissions ----


UPDATE_RULES = "NETWORK_SECURITY_GROUP_UPDATE_SECURITY_RULES"
ASSOCIATE = ("VNIC_UPDATE", "NETWORK_SECURITY_GROUP_UPDATE_MEMBERS", "VNIC_ASSOCIATE_NETWORK_SECURITY_GROUP")


@pytest.mark.parametrize(
    ("granted", "allowed"),
    [
        ((UPDATE_RULES,), {"cidr"}),
        ((UPDATE_RULES, "NETWORK_SECURITY_GROUP_INSPECT"), {"cidr", "group"}),
        (("NETWORK_SECURITY_GROUP_CREATE",), set()),
        (("NETWORK_SECURITY_GROUP_CREATE", "VCN_ATTACH"), {"create"}),
        (("NETWORK_SECURITY_GROUP_LIST_MEMBERS",), {"vnics"}),
        (("NETWORK_SECURITY_GROUP_READ",), {"list"}),
        (ASSOCIATE, {"join"}),
        (ASSOCIATE[:2], set()),
        (ASSOCIATE[1:], set()),
    ],
)
def test_each_security_group_operation_needs_all_permissions_that_oracles_policy_reference_lists(
    lab, network, identity, monkeypatch, granted, allowed
):
    group = create(lab, network).data.id
    as_node = principal(lab, monkeypatch, "vr1")
    let(lab, identity, "vr1", f"{{{', '.join(granted)}}} in compartment id {COMPARTMENT_ID}")
    peers = {**ANYWHERE, "protocol": "all", "source": group, "source_type": "NETWORK_SECURITY_GROUP"}
    operations: dict[str, Callable[[], Any]] = {
        "list": lambda: as_node.list_network_security_groups(compartment_id=COMPARTMENT_ID),
        "create": lambda: create(lab, as_node),
        "cidr": lambda: add(as_node, group, {**ANYWHERE, "protocol": "all"}),
        "group": lambda: add(as_node, group, peers),
        "vnics": lambda: as_node.list_network_security_group_vnics(group),
        "join": lambda: join(as_node, vnic(lab, "vr1"), group),
    }

    for name, act in operations.items():
        if name in allowed:
            act()
        else:
            assert refusal(act) == (404, "NotAuthorizedOrNotFound"), name
