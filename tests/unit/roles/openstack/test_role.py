# SPDX-License-Identifier: GPL-3.0-or-later
"""The role `openstack`, against real Keystone and Neutron.

The nodes have no machines: the role works on the controller only.
"""

from __future__ import annotations

import json
import re
import uuid
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.objects import Request, do_step
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds.preview import succeeded
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.review import vip_model
from ansible_collections.cloudvip.ha.plugins.plugin_utils._problems import RefusalError
from openstack.connection import Connection

from lab.openstack import clouds
from lab.openstack.instances import launch
from lab.openstack.plane import Plane
from tests.unit.hypervisor import Hypervisor
from tests.unit.interpreter import ROOT
from tests.unit.playing import Played, play
from tests.unit.plugins.plugin_utils._clouds.running import run_module

NODES = {"web1": "192.0.2.11", "web2": "192.0.2.12"}
SHOP, BLOG = "192.0.2.50", "192.0.2.51"
THEIRS = "192.0.2.99"
# The protocols of the engines, UDP and VRRP.
COROSYNC, VRRP = "17", "112"


@dataclass
class Player:
    """Plays the role for a cluster of its own, in a network of its own.

    :param owner: whose network it is, by the cloud of clouds.yaml; an operator's is for all projects
    """

    plane: Plane
    folder: Path
    owner: str = "member"
    cluster: str = field(default_factory=lambda: f"c{uuid.uuid4().hex[:8]}")

    def __post_init__(self) -> None:
        owner = self.plane.connect(self.owner).network
        self.network = owner.create_network(name=self.cluster, **({} if self.owner == "member" else {"shared": True}))
        self.subnet = owner.create_subnet(
            network_id=self.network.id, ip_version=4, cidr="192.0.2.0/24", gateway_ip="192.0.2.1", enable_dhcp=False
        )
        self.ports = {node: launch(self.plane, self.network, address).id for node, address in NODES.items()}

    @property
    def me(self) -> Connection:
        return self.plane.connect("member")

    def run(self, module: str, options: Mapping[str, Any], check: bool) -> dict[str, Any]:
        return succeeded(
            run_module(module, {"cloud": "controller", "config_file": str(self.plane.clouds), **options}, check)
        )

    def build(self, *vips: Mapping[str, Any], engine: str = "pacemaker", security: bool = True) -> None:
        """Do what the entry point `main` does, without Ansible. Raises RefusalError."""
        facts = self.facts()
        model = vip_model(
            list(vips), cluster=self.cluster, nodes=list(NODES), vnics=facts, cloud="openstack", engine=engine
        )
        settings = {"cluster": self.cluster, "security_group": f"cloudvip-{self.cluster}", "external_network": None}
        do_step(Request("openstack", model, facts, {**settings, "security": security}), "main", {}, self.run)

    def refusal(self, *vips: Mapping[str, Any]) -> str:
        with pytest.raises(RefusalError) as refused:
            self.build(*vips)
        return str(refused.value)

    def credential(self, rules: list[dict[str, str]]) -> Path:
        """A clouds.yaml with the cloud `daily`, an application credential that may do only this."""
        file, known = self.folder / "clouds.yaml", yaml.safe_load(self.plane.clouds.read_text())["clouds"]["member"]
        user = clouds.password(known["auth"]["auth_url"].removesuffix("/v3"), "member", "member", clouds.PROJECT)
        identity: Any = clouds.connect(user).identity
        made = identity.create_application_credential(self.me.current_user_id, name=self.cluster, access_rules=rules)
        secret = {"application_credential_id": made.id, "application_credential_secret": made.secret}
        daily = {**known, "auth": {"auth_url": known["auth"]["auth_url"], **secret}}
        file.write_text(yaml.safe_dump({"clouds": {"daily": daily}}))
        return file

    def lead_out(self) -> None:
        """Connect the network to one from which floating IPs come."""
        physical = {"provider_network_type": "flat", "provider_physical_network": self.cluster}
        admin = self.plane.connect("admin").network
        public = admin.create_network(name=f"{self.cluster}-public", is_router_external=True, **physical)
        admin.create_subnet(network_id=public.id, ip_version=4, cidr="203.0.113.0/24", is_dhcp_enabled=False)
        router = self.me.network.create_router(external_gateway_info={"network_id": public.id})
        self.me.network.add_interface_to_router(router, subnet=self.subnet.id)

    def pairs(self) -> dict[str, list[str]]:
        """The addresses that each node may use beside its own."""
        ports = {node: self.me.network.get_port(port_id) for node, port_id in self.ports.items()}
        return {n: sorted(pair["ip_address"] for pair in p.allowed_address_pairs) for n, p in ports.items()}

    def reserved(self) -> dict[str, Any]:
        """The cluster's ports without a device, by address."""
        ports = self.me.network.ports(network_id=self.network.id)
        return {port.fixed_ips[0]["ip_address"]: port for port in ports if not port.device_id}

    def revisions(self) -> dict[str, int]:
        return {port.id: port.revision_number for port in self.me.network.ports(network_id=self.network.id)}

    def public(self) -> list[str]:
        """The addresses with a floating IP."""
        return [ip.fixed_ip_address for ip in self.me.network.ips() if self.cluster in str(ip.tags)]

    def group(self) -> Any:
        return self.me.network.find_security_group(f"cloudvip-{self.cluster}")

    def let_through(self) -> set[str]:
        """The protocols that the nodes, and nobody else, may use to each other."""
        group = self.group()
        for port_id in self.ports.values():
            assert group.id in self.me.network.get_port(port_id).security_group_ids
        rules = [rule for rule in self.me.network.security_group_rules(security_group_id=group.id) if rule.protocol]
        assert {rule.remote_group_id for rule in rules} == {group.id}
        return {rule.protocol for rule in rules}

    def facts(self) -> dict[str, Any]:
        """What the nodes say of themselves."""
        ports = {node: self.me.network.get_port(port_id) for node, port_id in self.ports.items()}
        return {
            node: {
                "instance_id": port.device_id,
                "tenancy_id": port.project_id,
                "region": "",
                "vnics": [
                    {
                        "vnic_id": port.mac_address,
                        "mac": port.mac_address,
                        "private_ip": NODES[node],
                        "subnet_cidr": "192.0.2.0/24",
                        "virtual_router_ip": "192.0.2.1",
                        "interface": "eth0",
                    }
                ],
            }
            for node, port in ports.items()
        }

    def play(
        self,
        *vips: Mapping[str, Any],
        tasks: tuple[str, ...] = ("main", "references", "absent"),
        arguments: tuple[str, ...] = (),
        cloud: str = "controller",
        engine: str = "pacemaker",
        players: str = "web1",
        fencing: str = "",
        **variables: Any,
    ) -> Played:
        """Play entry points of the role for these VIPs, as the site playbook does.

        :param tasks: entry points of the role, or files with tasks
        :param arguments: those of ansible-playbook
        :param cloud: the account, by its name in clouds.yaml
        :param fencing: the account that the nodes get for fencing
        :param players: for whom they are played: the first node works for all, and the other costs as much time
        """
        facts = self.facts()
        fenced = {"fencing": "openstack", "fencing_cloud": fencing} if fencing else {}
        model = vip_model(
            list(vips), cluster=self.cluster, nodes=list(NODES), vnics=facts, cloud="openstack", engine=engine, **fenced
        )
        settings = {
            "cloudvip_cloud": "openstack",
            "cloudvip_vips": list(vips),
            "cloudvip_engine": engine,
            "cloudvip_model": model,
            "cloudvip_cluster": self.cluster,
            "cloudvip_nodes": list(NODES),
            "cloudvip_openstack_config_file": str(self.plane.clouds),
            "cloudvip_openstack_cloud": cloud,
            "cloudvip_fencing_cloud": fencing,
            **variables,
        }
        hosts = {node: {"ansible_host": "192.0.2.1", "test_vnic": fact} for node, fact in facts.items()}
        # As an inventory has it whose user is not root; on the controller nothing is to run as somebody else.
        become = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": "/nonexistent"}
        inventory = {"all": {"vars": become, "children": {self.cluster: {"hosts": hosts, "vars": settings}}}}
        fact = {"ansible.builtin.set_fact": {"cloudvip_vnic": "{{ test_vnic }}", "cacheable": True}}
        roles = [
            {"ansible.builtin.include_tasks": entry}
            if "/" in entry
            else {"ansible.builtin.include_role": {"name": "cloudvip.ha.openstack", "tasks_from": entry}}
            for entry in tasks
        ]
        common = {"gather_facts": False, "become": True}
        playbook = [{"hosts": "all", "tasks": [fact], **common}, {"hosts": players, "tasks": roles, **common}]
        return play(self.folder, playbook, inventory, *arguments)


def vip(name: str, address: str, **more: Any) -> dict[str, Any]:
    return {"name": name, "address": address, "prefix": 24, **more}


@pytest.fixture(scope="module")
def only_player(control_plane: Plane, tmp_path_factory: pytest.TempPathFactory) -> Player:
    """Made once. Neutron's state with just its network and nodes is saved as `nodes`."""
    control_plane.restore()
    player = Player(control_plane, tmp_path_factory.mktemp("player"))
    control_plane.save("nodes")
    return player


@pytest.fixture
def player(only_player: Player) -> Player:
    only_player.plane.restore("nodes")
    return only_player


@pytest.fixture(scope="module")
def only_built(only_player: Player) -> Player:
    """Creates the VIPs `shop` and `blog`. What Neutron has then is saved as `built`."""
    only_player.plane.restore("nodes")
    only_player.build(vip("shop", SHOP), vip("blog", BLOG))
    only_player.plane.save("built")
    return only_player


@pytest.fixture
def built(only_built: Player) -> Player:
    only_built.plane.restore("built")
    return only_built


def test_what_check_mode_predicts_is_done_once_and_removed_without_a_trace(player: Player) -> None:
    player.lead_out()
    vips = vip("shop", SHOP), vip("blog", BLOG, public_ip=True)

    predicted = player.play(*vips, arguments=("--check", "--diff"))
    assert (predicted.good, predicted.changes) == (True, 2), predicted.output
    assert (player.reserved(), player.pairs()) == ({}, {"web1": [], "web2": []})

    made = player.play(*vips, players="all")
    assert (made.good, made.changes) == (True, 2), made.output
    assert set(player.reserved()) == {SHOP, BLOG}
    assert player.pairs() == {"web1": [SHOP, BLOG], "web2": [SHOP, BLOG]}
    assert (player.public(), player.let_through()) == ([BLOG], {COROSYNC})
    before = player.revisions()

    again = player.play(*vips, __cloudvip_assume_drift=True)
    assert (again.good, again.changes) == (True, 0), again.output
    assert player.revisions() == before

    removed = player.play(*({**one, "state": "absent"} for one in vips), tasks=("members", "removable", "remove"))
    assert (removed.good, removed.changes) == (True, 1), removed.output
    assert (player.reserved(), player.public(), player.group()) == ({}, [], None)
    assert player.pairs() == {"web1": [], "web2": []}


@pytest.mark.thorough
def test_only_an_absent_vip_loses_its_port_while_pairs_and_rules_go_with_their_lines(built: Player) -> None:
    pairs = [{"ip_address": address} for address in (SHOP, BLOG, THEIRS)]
    built.me.network.update_port(built.ports["web1"], allowed_address_pairs=pairs)

    played = built.play(vip("shop", SHOP, state="absent"), engine="keepalived")

    assert (played.good, played.changes) == (True, 2), played.output
    assert built.pairs() == {"web1": [THEIRS], "web2": []}
    assert (set(built.reserved()), built.let_through()) == ({BLOG}, {VRRP})
    assert re.search(rf"- {{name: old1, address: \W+{BLOG}/24\W+, state: absent}}", played.output), played.output


def test_a_run_and_doctor_warn_of_a_distributed_router(built: Player) -> None:
    admin = built.plane.connect("admin").network
    router = admin.create_router(is_distributed=True, project_id=built.me.current_project_id)
    admin.add_interface_to_router(router, subnet=built.subnet.id)

    played = built.play(vip("shop", SHOP), vip("blog", BLOG), tasks=("main", "permissions"))

    assert (played.good, played.changes) == (True, 0), played.output
    assert played.output.count("Warn of distributed routers") == 2
    assert f"has the distributed router {router.id}" in played.output


def test_all_problems_are_reported_before_anything_is_created(player: Player) -> None:
    launch(player.plane, player.network, SHOP)

    played = player.play(vip("blog", BLOG), vip("shop", SHOP), fencing="member")

    assert (played.good, played.changes) == (False, 0), played.output
    assert f"cloudvip_vips (shop).address = '{SHOP}': expected an address that nothing uses" in played.output
    assert "The cloud 'member' of clouds.yaml: the credential has no access rules" in played.output
    assert player.reserved() == {}


def test_the_secret_of_the_nodes_is_in_no_output(player: Player, hypervisor: Hypervisor) -> None:
    hypervisor.reset({node: fact["instance_id"] for node, fact in player.facts().items()})
    stored = player.folder / "stored.yml"
    stored.write_text("- ansible.builtin.assert: {that: openstack_fencing_credential.secret | length == 5}\n")

    played = player.play(vip("shop", SHOP), tasks=("main", str(stored)), arguments=("-vvv", "--diff"), fencing="power")

    assert played.good, played.output
    assert "openstack_credential_info" in played.output
    # The secret itself is only the word `power`.
    assert not re.search(r"""secret\\?["']: \\?["']power""", played.output)


def test_a_vip_that_replaces_another_one_needs_room_beside_it(player: Player) -> None:
    others = [f"10.9.0.{number}" for number in range(9)]
    full = [{"ip_address": address} for address in (*others, BLOG)]
    player.me.network.update_port(player.ports["web1"], allowed_address_pairs=full)

    refusal = player.refusal(vip("shop", SHOP), vip("blog", BLOG, state="absent"))

    assert f"expected room for {SHOP} among its allowed address pairs" in refusal


def test_the_rules_of_the_previous_engine_stay_until_absent(built: Player) -> None:
    built.build(vip("shop", SHOP), vip("blog", BLOG), engine="keepalived")

    assert built.let_through() == {COROSYNC, VRRP}


def test_a_switch_leaves_security_to_the_user(player: Player) -> None:
    player.build(vip("shop", SHOP), security=False)

    assert (player.group(), set(player.reserved())) == (None, {SHOP})


def test_doctor_names_the_node_that_may_not_use_an_address(built: Player) -> None:
    built.me.network.update_port(built.ports["web2"], allowed_address_pairs=[{"ip_address": BLOG}])
    report = str(ROOT / "playbooks/tasks/report.yml")

    # The nodes themselves have found nothing.
    variables = {"vip_agent_failures": [], "__cloudvip_cloud": {"role": "openstack"}}
    after = built.play(vip("shop", SHOP), vip("blog", BLOG), tasks=(report,), players="all", **variables)

    assert ("fatal: [web1]" in after.output, "fatal: [web2]" in after.output) == (False, True), after.output
    assert f"{SHOP}: Neutron drops what this node sends from it: its port {built.ports['web2']} has no" in after.output
    assert BLOG not in after.output
    assert built.pairs()["web2"] == [BLOG]


@pytest.mark.thorough
def test_the_documented_credential_can_add_and_remove_vips(player: Player) -> None:
    shop, blog = vip("shop", SHOP), vip("blog", BLOG)
    player.build(shop)
    page = (ROOT / "docs/permissions.md").read_text(encoding="utf-8")
    (rules,) = re.findall(r"--access-rules '(.+?)'", page, re.DOTALL)
    file = player.credential(json.loads(rules))

    played = player.play({**shop, "state": "absent"}, blog, cloud="daily", cloudvip_openstack_config_file=str(file))

    assert played.good, played.output
    assert (player.pairs(), set(player.reserved())) == ({"web1": [BLOG], "web2": [BLOG]}, {BLOG})


def test_on_an_operator_s_network_the_run_says_what_the_operator_has_to_do(
    control_plane: Plane, tmp_path: Path
) -> None:
    control_plane.restore()
    player = Player(control_plane, tmp_path, owner="admin")
    shop, operator = vip("shop", SHOP), control_plane.connect("admin").network

    refusal = player.refusal(shop)

    assert f"openstack port create --project {player.me.current_project_id}" in refusal
    for port_id in player.ports.values():
        assert f"openstack port set --allowed-address ip-address={SHOP} {port_id}" in refusal

    address = [{"subnet_id": player.subnet.id, "ip_address": SHOP}]
    project = {"project_id": player.me.current_project_id, "network_id": player.network.id}
    operator.create_port(**project, fixed_ips=address, is_admin_state_up=False, security_group_ids=[])
    for port_id in player.ports.values():
        operator.update_port(port_id, allowed_address_pairs=[{"ip_address": SHOP}])
    player.build(shop)
    assert player.reserved()[SHOP].tags
