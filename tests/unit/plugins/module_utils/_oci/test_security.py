# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCI client for security groups, with the real SDK against the emulated API."""

from __future__ import annotations

import oci
import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import OciError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.security import rule_of
from ansible_collections.cloudvip.ha.plugins.module_utils._security_rules import SecurityRule

from lab.cloud.names import COMPARTMENT_ID
from tests.unit.plugins.world import World


def rule(*fields, **more):
    return rule_of(SecurityRule(*fields), **more)


PCSD = rule("ingress", "6", "self", (2224, 2224), "pcsd")
COROSYNC = rule("egress", "17", "self", (5405, 5412))
PING = rule("ingress", "1", "0.0.0.0/0")
VRRP = rule("egress", "112", "10.0.0.0/8")


def vcn_id(world: World) -> str:
    return world.cloud.network.subnet(world.topology.subnet("pod1").id).vcn_id


def create(world: World, name: str = "web") -> str:
    return world.cloud.security.create_group(COMPARTMENT_ID, vcn_id(world), name)


@pytest.fixture
def key(world: World) -> str:
    """The OCID of a new group."""
    return create(world)


def rules_of(world: World, group_id: str) -> dict[str, SecurityRule]:
    groups = world.cloud.security.groups(COMPARTMENT_ID, vcn_id(world))
    return dict(next(g.rules for g in groups if g.id == group_id))


def test_creating_a_security_group_in_an_unknown_vcn_fails_and_names_the_required_permissions(world: World) -> None:
    with pytest.raises(OciError, match="NETWORK_SECURITY_GROUP_CREATE, VCN_ATTACH"):
        world.cloud.security.create_group(COMPARTMENT_ID, "ocid1.vcn.oc99.lab.nowhere", "web")


def test_a_hundred_security_rules_can_be_added_read_back_and_removed(world: World, key: str) -> None:
    many = [PCSD, COROSYNC, PING, VRRP, *(rule("ingress", str(n), "10.0.0.0/8") for n in range(96))]

    world.cloud.security.add_rules(key, many)
    assert list(rules_of(world, key).values()) == many

    world.cloud.security.remove_rules(key, list(rules_of(world, key)))
    assert rules_of(world, key) == {}


def test_a_rule_that_names_a_deleted_group_admits_nobody(world: World, key: str) -> None:
    clients = create(world, "clients")
    models = oci.core.models
    named = models.AddSecurityRuleDetails(
        direction="INGRESS", protocol="6", source=clients, source_type="NETWORK_SECURITY_GROUP"
    )
    details = models.AddNetworkSecurityGroupSecurityRulesDetails(security_rules=[named])
    config = oci.config.from_file(str(world.lab.sdk_config_file))
    network = oci.core.VirtualNetworkClient(config, service_endpoint=world.lab.url)
    network.add_network_security_group_security_rules(key, details)
    assert [each.peer for each in world.cloud.security.group_rules(key, ())[1]] == [clients]

    world.cloud.security.delete_group(clients)

    assert world.cloud.security.group_rules(key, ()) == ("web", [])


def test_a_vnic_that_someone_else_changed_meanwhile_is_left_alone(world: World) -> None:
    first, second, vnic_id = create(world), create(world, "other"), world.vnic("vr1", "ens3")
    read = world.cloud.network.vnic(vnic_id)
    world.cloud.network.update_vnic(read, {"nsg_ids": [second]})

    with pytest.raises(OciError) as caught:
        world.cloud.network.update_vnic(read, {"nsg_ids": [first]})

    assert (caught.value.kind, world.cloud.network.vnic(vnic_id).group_ids) == ("changed", (second,))


def test_deleting_a_security_group_that_still_has_a_vnic_fails(world: World, key: str) -> None:
    world.cloud.network.update_vnic(world.cloud.network.vnic(world.vnic("vr1", "ens3")), {"nsg_ids": [key]})

    with pytest.raises(OciError) as caught:
        world.cloud.security.delete_group(key)

    assert caught.value.status == 412


# ---- lost responses, eventual consistency, and rules that the modules cannot express ----


@pytest.mark.parametrize("lost", [{}, {"status": 500}])
def test_security_rules_are_added_only_once_if_the_api_response_is_lost(
    world: World, key: str, lost: dict[str, int]
) -> None:
    world.lab.fault(effect="apply_then_fail", method="POST", count=1, **lost)

    world.cloud.security.add_rules(key, [PCSD, COROSYNC])

    assert list(rules_of(world, key).values()) == [PCSD, COROSYNC]


def test_removing_security_rules_succeeds_if_the_api_response_is_lost(world: World, key: str) -> None:
    world.cloud.security.add_rules(key, [PCSD, COROSYNC])
    world.lab.fault(effect="apply_then_fail", method="POST", count=1)

    world.cloud.security.remove_rules(key, list(rules_of(world, key)))

    assert rules_of(world, key) == {}


def test_deleting_a_security_group_is_retried_while_oci_still_reports_members(world: World, key: str) -> None:
    world.lab.fault(effect="status", status=412, code="PreconditionFailed", method="DELETE", count=2)

    world.cloud.security.delete_group(key)

    assert world.cloud.security.groups(COMPARTMENT_ID, vcn_id(world)) == []


def test_security_rules_with_options_that_our_modules_cannot_set_can_still_be_read(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    models = oci.core.models
    ports = models.PortRange(min=1, max=1023)
    # The emulator does not accept such rules, so the response is faked.
    listed = [
        models.SecurityRule(
            id="1",
            direction="INGRESS",
            protocol="1",
            source="0.0.0.0/0",
            is_stateless=True,
            icmp_options=models.IcmpOptions(type=3),
        ),
        models.SecurityRule(
            id="2",
            direction="EGRESS",
            protocol="6",
            destination="oci-iad-objectstorage",
            tcp_options=models.TcpOptions(source_port_range=ports),
        ),
    ]
    answer = oci.Response(200, {}, listed, None)
    method = "list_network_security_group_security_rules"
    monkeypatch.setattr(oci.core.VirtualNetworkClient, method, lambda *_, **__: answer)

    assert rules_of(world, create(world)) == {
        "1": rule("ingress", "1", "0.0.0.0/0", is_stateless=True, icmp="3"),
        "2": rule("egress", "6", "oci-iad-objectstorage", source_ports=(1, 1023)),
    }
