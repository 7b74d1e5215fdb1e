# SPDX-License-Identifier: GPL-3.0-or-later
"""The role creates the cloud objects that a cluster needs, and grants only the documented permissions."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.control import Control, Status
from tests.lab.support.lab import Lab

PERMISSIONS = Path(__file__).parents[3] / "docs/oracle.md"
# The VIPs of inventory/lab-pair.
VIPS = {"10.10.1.50"}


@pytest.fixture
def lab() -> Lab:
    """API clients with the rights of the cloud's administrator."""
    return Lab()


def test_the_vips_are_reserved() -> None:
    lifetimes = {vip["address"]: vip["lifetime"] for vip in Control().raw_status()["private_ips"]}
    assert lifetimes == dict.fromkeys(VIPS, "RESERVED")


def test_the_dynamic_group_has_the_nodes_and_no_other_instance(lab: Lab, cloud: Status) -> None:
    (listed,) = lab.identity().list_dynamic_groups(TENANCY_ID).data
    group = lab.identity().get_dynamic_group(listed.id).data
    condition = r"instance\.id = '([^']+)'"
    assert set(re.findall(condition, group.matching_rule)) == {node.instance_id for node in cloud.nodes}
    assert re.fullmatch(rf"ANY {{{condition}(, {condition})*}}", group.matching_rule, re.IGNORECASE)


def test_the_policy_grants_what_the_documentation_says_and_nothing_else(lab: Lab) -> None:
    (group,) = lab.identity().list_dynamic_groups(TENANCY_ID).data
    (policy,) = lab.identity().list_policies(COMPARTMENT_ID).data
    promised = re.search(r"begin of the statements for move,.*\n\n((?:    .+\n)+)", PERMISSIONS.read_text("utf-8"))
    assert promised
    statements = re.sub(r"\bCOMPARTMENT\b", COMPARTMENT_ID, re.sub(r"\bGROUP\b", group.id, promised[1])).splitlines()
    assert sorted(policy.statements) == sorted(statement.strip() for statement in statements)
    assert not any("manage" in statement for statement in policy.statements)


def test_the_security_group_lets_in_the_nodes_and_nobody_else(lab: Lab, cloud: Status) -> None:
    network = lab.network()
    (group,) = network.list_network_security_groups(compartment_id=COMPARTMENT_ID).data
    members = {vnic.vnic_id for vnic in network.list_network_security_group_vnics(group.id).data}
    assert members == {node.vnics[0].vnic_id for node in cloud.nodes}
    rules = network.list_network_security_group_security_rules(group.id, direction="INGRESS").data
    assert {(rule.source_type, rule.source) for rule in rules} == {("NETWORK_SECURITY_GROUP", group.id)}
    assert all(rule.protocol != "all" for rule in rules)
