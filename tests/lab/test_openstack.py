# SPDX-License-Identifier: GPL-3.0-or-later
"""A project in OpenStack: an address answers where Neutron allows it, and nobody can take one that is not allowed."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from openstack.network.v2._proxy import Proxy
from openstack.network.v2.port import Port

from lab import paths
from lab.openstack import clouds
from tests.lab.conftest import ENGINES, Asker, Lab, wait_until
from tests.lab.inventories import extra
from tests.lab.test_failover import check
from tests.lab.test_l2 import Cluster, announce

INVENTORY = "inventory/lab-openstack"
VIP = "10.30.1.50"
VIPS = [{"name": "web", "address": VIP, "prefix": 24}, {"name": "db", "address": "10.30.1.51", "prefix": 24}]
MORE = {"name": "mail", "address": "10.30.1.52", "prefix": 24}
NODES = {"n1": "10.30.1.11", "n2": "10.30.1.12"}


@pytest.fixture(scope="module")
def bare(lab: Lab) -> Lab:
    """Two bare nodes in a project."""
    lab.standing = ""
    lab.run("up", "--cloud", "openstack")
    lab.reset()
    return lab


@pytest.fixture
def neighbour() -> Iterator[Asker]:
    """Another server in the nodes' network."""
    asker = Asker("neighbour")
    yield asker
    asker.close()


class Project:
    """Neutron, as a member of the nodes' project sees it."""

    def __init__(self) -> None:
        self.network: Proxy = clouds.connect_as(paths.STATE / "openstack/clouds.yaml", "member").network

    def port(self, address: str) -> Port:
        (port,) = self.network.ports(fixed_ips=f"ip_address={address}")
        return port

    def revisions(self) -> dict[str, int]:
        """How often each port was changed, by its id."""
        return {port.id: port.revision_number for port in self.network.ports()}

    def allow(self, node: str, *addresses: str) -> None:
        """Have the node's port send from these addresses, besides its own."""
        pairs = [{"ip_address": address} for address in addresses]
        self.network.update_port(self.port(NODES[node]).id, allowed_address_pairs=pairs)


@pytest.fixture(scope="module")
def project(bare: Lab) -> Project:
    """The nodes' project, as long as the lab is up."""
    assert bare.control.status().cloud == "openstack"
    return Project()


def test_a_vip_answers_while_its_pair_is_there(bare: Lab, project: Project, neighbour: Asker) -> None:
    bare.sh("n1", f"ip address add {VIP}/32 dev eth0")
    assert neighbour.ask(VIP) is None
    assert bare.holders() == {VIP: None}

    project.allow("n1", VIP)
    # Who has asked in vain asks again after a second.
    wait_until("an answer from n1", lambda: neighbour.ask(VIP) == "n1")
    assert bare.holders() == {VIP: "n1"}

    project.allow("n1")
    assert neighbour.ask(VIP) is None


def test_a_node_cannot_announce_what_it_is_not_allowed(bare: Lab, project: Project, neighbour: Asker) -> None:
    bare.sh("n1", f"ip address replace {VIP}/32 dev eth0")
    project.allow("n1", VIP)
    # Who has asked in vain asks again after a second.
    wait_until("an answer from n1", lambda: neighbour.ask(VIP) == "n1")

    bare.sh("n2", f"ip address replace {VIP}/32 dev eth0")
    announce(bare, "n2", VIP)
    assert neighbour.ask(VIP) == "n1"

    project.allow("n2", VIP)
    announce(bare, "n2", VIP)
    wait_until("an answer from n2", lambda: neighbour.ask(VIP) == "n2")


def test_a_security_group_decides_what_gets_in(bare: Lab, project: Project) -> None:
    def reply() -> str:
        """What n2 gets from a port of n1 where nobody listens."""
        return bare.sh("n2", f"curl --silent --show-error --max-time 1 http://{NODES['n1']}:8080 2>&1", check=False)

    assert "timed out" in reply()
    (group,) = project.port(NODES["n1"]).security_group_ids
    project.network.create_security_group_rule(
        security_group_id=group, direction="ingress", protocol="tcp", port_range_min=8080, port_range_max=8080
    )
    assert "Connection refused" in reply() or "Couldn't connect" in reply()


def test_a_reset_gives_the_project_back_as_it_was(bare: Lab, project: Project) -> None:
    before = project.port(NODES["n1"]).revision_number
    project.allow("n1", VIP)
    bare.reset()
    port = project.port(NODES["n1"])
    assert port.allowed_address_pairs == []
    assert port.revision_number < before


@pytest.fixture(scope="module", params=[pytest.param("pacemaker", marks=pytest.mark.thorough), "keepalived"])
def cluster(bare: Lab, request: pytest.FixtureRequest) -> Cluster:
    bare.reset()
    # Another lab runs beside this one, and the timers of the profile `fast` need an idle machine.
    cluster = Cluster(bare, INVENTORY, request.param, extra(cloudvip_profile="balanced"))
    cluster.converge()
    return cluster


def test_a_vip_is_added_without_a_loss_and_all_survive_a_power_cut(
    cluster: Cluster, project: Project, neighbour: Asker
) -> None:
    before = project.revisions()
    again = cluster.converge()
    assert again.changed == {"n1": 0, "n2": 0}, again.output
    assert project.revisions() == before

    cluster.add(MORE, VIPS, [neighbour])
    check(cluster.lab.drill("kill"))


@pytest.mark.thorough
@pytest.mark.parametrize("kind", ["stop", "freeze", "hang", "linkdown", "partition", "move"])
def test_the_holder_fails_and_the_vips_are_on_the_other_node(cluster: Cluster, kind: str) -> None:
    report = cluster.lab.drill(kind)
    check(report)
    assert {v["holder_moved"] for v in report["vips"]}.isdisjoint({v["holder_before"] for v in report["vips"]})


@pytest.mark.thorough
def test_teardown_leaves_nothing(cluster: Cluster, project: Project) -> None:
    options = (*ENGINES[cluster.engine], *cluster.options, *extra(cloudvip_teardown="tenancy"))
    cluster.lab.converge(INVENTORY, *options, playbook="playbooks/teardown.yml")

    ports = list(project.network.ports())
    assert [port.name for port in ports if not port.device_id or port.allowed_address_pairs] == []
    assert [group.name for group in project.network.security_groups() if group.name.startswith("cloudvip")] == []
