# SPDX-License-Identifier: GPL-3.0-or-later
"""The role `oci`, run against the lab's cloud. test_oci_plan.py tests the decisions of its plans."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from types import MappingProxyType
from typing import Any

import pytest

from lab.cloud.names import COMPARTMENT_ID, FURTHER_COMPARTMENT_ID
from lab.cloud.security import SecurityRule
from lab.cloud.testing import Running, running
from lab.topology import REGION, Topology
from tests.integration.playing import Played, play
from tests.integration.roles.oci.cluster import DESTINATION, NAME, NODES, POD1, POD2, ROUTES, TABLE, WEB, Cluster
from tests.unit.interpreter import OCI_SDK

pytestmark = [pytest.mark.slow, pytest.mark.ansible]


@pytest.fixture(scope="module")
def server(topology: Topology, keys: Path) -> Iterator[Running]:
    with running(topology, keys, tls=True) as lab:
        yield lab


@dataclass
class RoleRunner(Cluster):
    """Plays the role for the nodes."""

    folder: Path

    def play(
        self,
        model: dict[str, Any],
        *arguments: str,
        tasks: tuple[str | dict[str, Any], ...] = ("main", "references", "absent"),
        of_nodes: Mapping[str, dict[str, Any]] = MappingProxyType({}),
        players: str = NODES[0],
        answering: str = "all",
        **variables: Any,
    ) -> Played:
        """Play the role with these arguments of ansible-playbook, and with more variables of the inventory.

        :param of_nodes: variables of single nodes
        :param players: the hosts of the play; the first node does the cluster's work, so more only cost time
        :param answering: the nodes that have facts
        """
        hosts = {n: {"ansible_host": "192.0.2.1", "test_vnic": self.facts(n), **of_nodes.get(n, {})} for n in NODES}
        settings = {
            "cloudvip_model": model,
            "cloudvip_cluster": "vrouters",
            "cloudvip_nodes": list(NODES),
            "cloudvip_oci_config_file": str(self.lab.sdk_config_file),
            "cloudvip_oci_endpoint": self.lab.url,
            "cloudvip_oci_ca_bundle": str(self.lab.pki.ca_file),
            # ansible-core 2.21 shows a module's arguments only with this option.
            "ansible_inject_invocation": "true",
            **variables,
        }
        # The inventory's user is not root, and no task on the controller may use sudo.
        become = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": "/nonexistent"}
        inventory = {"all": {"vars": become, "children": {"vrouters": {"hosts": hosts, "vars": settings}}}}
        fact = {"ansible.builtin.set_fact": {"cloudvip_vnic": "{{ test_vnic }}", "cacheable": True}}
        roles = [
            {"ansible.builtin.include_role": {"name": "cloudvip.ha.oci", "tasks_from": e}} if isinstance(e, str) else e
            for e in tasks
        ]
        common = {"gather_facts": False, "become": True}
        playbook = [{"hosts": answering, "tasks": [fact], **common}, {"hosts": players, "tasks": roles, **common}]
        return play(self.folder, playbook, inventory, *arguments, sdk=OCI_SDK)

    def web(self, state: str = "present") -> dict[str, Any]:
        return {**self.vip("web", WEB, "ens5", state), "public_ip": True, "routes": ROUTES}


def regions(played: Played) -> set[str]:
    """The regions with which the modules of a play with -vvv were called."""
    return set(re.findall(r'"module_args": .*?"region": "?([\w-]+)', played.output, re.DOTALL))


@pytest.fixture
def player(server: Running, topology: Topology, tmp_path: Path) -> RoleRunner:
    server.reset()
    return RoleRunner(server, topology, tmp_path)


def test_the_role_creates_what_check_mode_predicts_is_idempotent_and_removes_everything(player: RoleRunner) -> None:
    player.move_to_another_compartment("pod2")
    model, cloud = player.model(player.web(), player.vip("pod2", POD2, "ens6")), player.lab.cloud

    predicted = player.play(model, "--check", "--diff", "-vvv")
    assert (predicted.good, predicted.changes) == (True, 2), predicted.output
    assert regions(predicted) == {REGION}
    assert {event["method"] for event in player.lab.events if "method" in event} == {"GET"}

    made = player.play(model, "-v", players="all")
    assert (made.good, made.changes) == (True, 2), made.output
    assert {a: p.lifetime for a, p in player.addresses().items()} == {WEB: "RESERVED", POD2: "RESERVED"}
    web = player.addresses()[WEB].id
    assert web in made.output.partition("Store the private IPs")[2].partition("oci_completed_model")[2]
    assert [p.private_ip_id for p in cloud.public_ips.values()] == [web]
    assert {str(r.destination): r.network_entity_id for r in cloud.route_tables[TABLE].rules}[DESTINATION] == web
    forwarding = {(v.instance, v.interface) for v in cloud.vnics.values() if v.skip_source_dest_check}
    assert forwarding == {(node, interface) for node in NODES for interface in ("ens5", "ens6")}
    (group,) = cloud.network_security_groups.values()
    assert {(v.instance, v.interface) for v in cloud.vnics.values() if group.id in v.nsg_ids} == {
        (node, "ens3") for node in NODES
    }
    assert {rule.peer for rule in group.rules} == {group.id}
    assert not cloud.iam.groups_of(cloud.instance_named("pod1-client").id)
    for node in (cloud.instance_named(node).id for node in NODES):
        assert [group.name for group in cloud.iam.groups_of(node)] == [NAME]
        for permission in ("PRIVATE_IP_READ", "PRIVATE_IP_UPDATE", "VNIC_READ", "VNIC_ASSIGN", "VNIC_UNASSIGN"):
            assert all(cloud.iam.permitted(node, permission, c, {}) for c in (COMPARTMENT_ID, FURTHER_COMPARTMENT_ID))

    # Before ansible-core 2.19, a default of null arrives as an empty text.
    forced = player.play(model, __cloudvip_assume_drift=True, oci_domain="")
    assert (forced.good, forced.changes) == (True, 0), forced.output

    idle = player.play(model, "-vvv")
    assert (idle.good, idle.changes) == (True, 0), idle.output
    assert re.findall(r"Using module file .*/(\w+)\.py", idle.output) == ["oci_cluster"]

    absent = player.model(player.web("absent"), player.vip("pod2", POD2, "ens6", "absent"))
    removed = player.play(absent, tasks=("removable", "remove"), players="all")
    assert removed.good, removed.output
    assert not any((player.addresses(), cloud.iam.policies, cloud.iam.dynamic_groups, cloud.network_security_groups))


def test_the_cleanup_deletes_an_absent_vip_with_its_public_ip_and_routes_and_the_old_engines_security_rules(
    player: RoleRunner,
) -> None:
    cloud, pod1 = player.lab.cloud, player.vip("pod1", POD1, "ens5")
    before = cloud.route_tables[TABLE].rules
    player.build(player.model(pod1, player.web(), player.vip("dropped", "10.0.0.8", "ens5")))
    (group,) = cloud.network_security_groups.values()
    operators = SecurityRule("INGRESS", "1", "10.0.0.0/8", "CIDR_BLOCK")
    player.lab.do(cloud.set_network_security_groups({group.id: replace(group, rules=(*group.rules, operators))}))
    model = {**player.model(pod1, player.web("absent")), "engine": "keepalived"}

    played = player.play(model, "-vvv", cloudvip_oci_region="eu-frankfurt-1")

    assert (played.good, played.changes) == (True, 2), played.output
    assert regions(played) == {"eu-frankfurt-1"}
    assert (set(player.addresses()), cloud.public_ips) == ({POD1, "10.0.0.8"}, {})
    assert cloud.route_tables[TABLE].rules == before
    assert {rule.protocol for rule in cloud.network_security_groups[group.id].rules} == {"1", "112"}
    assert "{name: old1, address: '10.0.0.8/28', state: absent}" in played.output


def test_two_clusters_are_refused_an_address_only_if_they_have_it_in_the_same_subnet(player: RoleRunner) -> None:
    own = player.model(player.vip("pod1", POD1, "ens5"), player.vip("web", WEB, "ens5"))
    other = player.model(player.vip("shop", POD1, "ens5"), player.vip("blog", WEB, "ens6"))
    other |= {"cluster": "shop", "nodes": ["vr3"], "router": False}
    of_shop = {"cloudvip_cluster": "shop", "cloudvip_nodes": ["vr3"], "cloudvip_model": other}

    played = player.play(
        {**own, "nodes": ["vr1", "vr2"]}, players="all", of_nodes={"vr3": of_shop}, cloudvip_nodes=["vr1", "vr2"]
    )

    assert (played.good, played.changes) == (False, 0), played.output
    assert f"VIP {POD1} of cluster 'shop': expected an address of its own; cluster 'vrouters' has it" in played.output
    assert f"VIP {WEB}" not in played.output


def test_a_missing_permission_is_named_although_the_first_node_does_not_answer(player: RoleRunner) -> None:
    player.move_to_another_compartment("pod1")
    player.build(player.model(player.vip("pod1", POD1, "ens5")))
    iam = player.lab.cloud.iam
    (policy,) = (p for p in iam.policies.values() if p.compartment_id == FURTHER_COMPARTMENT_ID)
    statements = tuple(s.replace("VNIC_UNASSIGN", "VNIC_UPDATE") for s in policy.statements)
    player.lab.call(iam.update_policy, policy.id, {"statements": statements})
    refused = [{"permissions": ["PRIVATE_IP_UPDATE", "VNIC_ASSIGN", "VNIC_UNASSIGN"]}]

    played = player.play(
        {}, "-v", tasks=("permissions",), players="vr2,vr3", answering="vr2,vr3", vip_agent_failures=refused
    )

    assert played.good, played.output
    assert re.search(r'"oci_missing_permissions": \[\s*"VNIC_UNASSIGN"\s*\]', played.output)


def test_a_long_wait_for_the_vnics_of_a_pod_says_what_is_missing(player: RoleRunner) -> None:
    subnet_id = player.topology.subnet("pod3").id
    pods = [{"name": "pod3", "address": "10.0.0.68", "prefix": 28, "subnet_id": subnet_id}]
    # The fault lasts longer than one call of the module.
    player.lab.fault(effect="status", status=503, method="GET", path="/vnicAttachments/", count=6)

    # There are no real nodes that could see their interfaces, so the last task fails.
    played = player.play({}, tasks=("pods",), cloudvip_pods=pods, ansible_connection="local")

    assert re.search(r"waiting, \d+ of at most 120 s: .*GetVnicAttachment failed: 503", played.output), played.output
    assert (played.changes, set(player.addresses())) == (2, {"10.0.0.68"}), played.output
    attached = [v.instance for v in player.lab.cloud.vnics.values() if v.subnet_id == subnet_id and v.instance in NODES]
    assert sorted(attached) == sorted(NODES), played.output


def test_with_iam_false_the_policy_statements_are_printed_only_when_a_node_lacks_a_permission(
    player: RoleRunner,
) -> None:
    installed = {n: {"test_vnic": {**player.facts(n), "site": {"groups": {"pod1": [POD1]}}}} for n in NODES}
    refusal = {"name": "Refuse", "ansible.builtin.set_fact": {"vip_agent_failures": [{"permissions": ["VNIC_ASSIGN"]}]}}
    model = player.model(player.vip("pod1", POD1, "ens5"))

    played = player.play(model, tasks=("main", refusal, "permissions"), of_nodes=installed, cloudvip_oci_iam=False)

    before, _, after = played.output.partition("TASK [Refuse]")
    assert played.good, played.output
    assert ("allow dynamic-group" in before, "allow dynamic-group" in after) == (False, True), played.output
