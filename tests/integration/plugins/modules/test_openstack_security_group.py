# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `openstack_security_group` with a real Neutron."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._peers import peer_rules
from ansible_collections.cloudvip.ha.plugins.modules.openstack_security_group import main
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import ENGINES

from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.tenant import Tenant

NODES = ("172.16.0.11", "172.16.0.12")


class Group:
    """Runs the module for a cluster's security group, and reads the group directly from Neutron."""

    def __init__(self, tenant: Tenant, run: Run) -> None:
        self.tenant, self.run = tenant, run
        self.name = f"{tenant.cluster}-peers"
        self.nodes = [tenant.node(address) for address in NODES]
        self.neutron = tenant.plane.connect("member").network

    def __call__(self, cloud: str = "controller", check: bool = False, **options: Any) -> dict[str, Any]:
        given = {"rules": peer_rules(ENGINES["pacemaker"].traffic), "ports": self.nodes, **options}
        return self.run(
            main, check=check, name=self.name, cluster=self.tenant.cluster, **given, **self.tenant.access(cloud)
        )

    @property
    def there(self) -> list[Any]:
        return list(self.neutron.security_groups(name=self.name))

    def groups_of(self, address: str) -> list[str]:
        port = self.tenant.at(address)
        assert port is not None
        return list(port.security_group_ids)


@pytest.fixture
def group(tenant: Tenant, run: Run) -> Group:
    return Group(tenant, run)


def test_the_nodes_join_and_leave_the_security_group_and_keep_their_other_groups(group: Group) -> None:
    others = group.groups_of(NODES[0])

    predicted = group(check=True)
    assert group.there == []
    answer = group()

    (made,) = group.there
    rules = list(group.neutron.security_group_rules(security_group_id=made.id))
    assert predicted["diff"] == answer["diff"]
    assert predicted["security_group"] == {**answer["security_group"], "id": None}
    assert answer["security_group"]["rules"] == sorted(
        peer_rules(ENGINES["pacemaker"].traffic), key=lambda rule: rule["direction"]
    )
    assert {(r.direction, r.protocol, r.port_range_min, r.port_range_max, r.remote_group_id) for r in rules} == {
        ("ingress", "17", 5405, 5412, made.id),
        ("egress", "17", 5405, 5412, made.id),
    }
    assert [sorted(group.groups_of(address)) for address in NODES] == [sorted([*others, made.id])] * 2

    again = group()
    assert (again["changed"], again["security_group"]) == (False, answer["security_group"])

    group(ports=group.nodes[:1])
    assert [made.id in group.groups_of(address) for address in NODES] == [True, False]

    removed = group(state="absent", ports=None, rules=None)
    assert (removed["changed"], removed["security_group"], group.there) == (True, None, [])


def test_the_default_rules_are_removed_from_a_security_group_that_an_interrupted_run_has_created(group: Group) -> None:
    group.neutron.create_security_group(name=group.name, description=f"cloudvip-cluster={group.tenant.cluster}")

    group(purge_rules=False)

    (made,) = group.there
    assert {rule["remote_group_id"] for rule in made.security_group_rules} == {made.id}


def test_an_engine_switch_adds_vrrp_security_rules_and_removes_those_of_corosync_only_on_request(group: Group) -> None:
    group()

    both = group(rules=peer_rules(ENGINES["keepalived"].traffic), purge_rules=False)
    old = [{**rule, "state": "absent"} for rule in peer_rules(ENGINES["pacemaker"].traffic)]
    one = group(rules=old, purge_rules=False, ports=None)

    assert {rule["protocol"] for rule in both["security_group"]["rules"]} == {"udp", "vrrp"}
    assert {rule["protocol"] for rule in one["security_group"]["rules"]} == {"vrrp"}
    assert len(one["security_group"]["port_ids"]) == 2


def test_an_administrator_makes_the_security_group_in_the_project_of_the_nodes(group: Group) -> None:
    assert group("admin")["changed"] is True
    assert group()["changed"] is False

    (made,) = group.there
    assert made.project_id == group.tenant.project_id


def test_an_untagged_security_group_with_the_same_name_is_refused_with_the_command_that_adopts_it(group: Group) -> None:
    other = group.neutron.create_security_group(name=group.name)

    (problem,) = group()["problems"]

    assert problem.endswith(f"openstack security group set --tag cloudvip-cluster={group.tenant.cluster} {other.id}")


def test_a_security_group_that_also_contains_a_foreign_servers_port_is_refused_and_not_changed(group: Group) -> None:
    theirs = group.neutron.create_security_group(name=group.name)
    group.neutron.set_tags(theirs, [f"cloudvip-cluster={group.tenant.cluster}"])
    group.tenant.node("172.16.0.13", security_group_ids=[theirs.id])

    (problem,) = group()["problems"]

    assert "expected a group for this cluster alone" in problem
    assert group(state="absent")["changed"] is False
    assert group.groups_of("172.16.0.13") == [theirs.id]


def test_a_port_without_port_security_is_in_no_security_group(group: Group) -> None:
    port = group.tenant.at(NODES[0])
    assert port is not None
    group.tenant.plane.connect("admin").network.update_port(port, security_group_ids=[], is_port_security_enabled=False)

    assert len(group()["security_group"]["port_ids"]) == 1
    assert group()["changed"] is False


def test_a_read_only_credential_gets_an_error_that_explains_the_403(group: Group) -> None:
    answer = group("reader")

    assert "403" in answer["msg"]
    assert "a reader may change nothing" in answer["msg"]
