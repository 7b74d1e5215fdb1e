# SPDX-License-Identifier: GPL-3.0-or-later
"""A project in OpenStack: an address answers where Neutron allows it, and nobody can take one that is not allowed."""

import pytest

from lab import paths
from lab.openstack import clouds
from tests.lab.conftest import wait_until
from tests.lab.sites import NODES, Pair, ask
from tests.lab.test_failover import check
from tests.lab.test_l2 import announce
from tests.lab.turns import turn

VIP, MORE = "10.30.1.50", "10.30.1.52"


class Project:
    """Neutron, as a member of the nodes' project sees it."""

    def __init__(self):
        self.network = clouds.connect_as(paths.STATE / "openstack/clouds.yaml", "member").network

    def port(self, address):
        (port,) = self.network.ports(fixed_ips=f"ip_address={address}")
        return port

    def revisions(self):
        """How often each port was changed, by its id."""
        return {port.id: port.revision_number for port in self.network.ports()}

    def allow(self, node, *addresses):
        """Let the node's port send from these addresses, besides its own."""
        pairs = [{"ip_address": address} for address in addresses]
        self.network.update_port(self.port(f"10.30.1.1{node[-1]}").id, allowed_address_pairs=pairs)


@pytest.fixture
def pair(lab, tmp_path):
    """The cluster with keepalived. test_fencing_openstack.py has Pacemaker."""
    return Pair(lab, tmp_path, "openstack", "keepalived").restore()


def test_the_vips_survive_a_power_cut(pair):
    check(pair.lab.drill("kill"))


@pytest.mark.thorough
def test_a_planned_move_loses_no_packet(pair):
    pair.move()


@pytest.mark.thorough
@turn("OpenStack's ports and teardown")
def test_a_second_run_changes_nothing_a_vip_is_added_and_teardown_leaves_nothing(pair):
    lab, project = pair.lab, Project()
    before = project.revisions()
    again = pair.run("site.yml")
    assert again.changed == {"n1": 0, "n2": 0}, again.output
    assert project.revisions() == before

    added = pair.add({"name": "mail", "address": MORE, "prefix": 24, "public_ip": True})
    (public,) = project.network.ips(fixed_ip_address=MORE)
    assert f"VIP mail {MORE} has the new public address {public.floating_ip_address}" in added.output
    assert ask("neighbour", MORE) == pair.holder

    old = pair.holder
    pair.move()
    # The address would otherwise stop lingering by itself before the teardown ends.
    lab.sh(old, f"ip address change {MORE}/32 dev lo scope host valid_lft 600 preferred_lft 0")
    pair.tear_down()

    assert [node for node in NODES if f" {MORE}/" in lab.sh(node, "ip address")] == []
    assert [port.name for port in project.network.ports() if not port.device_id or port.allowed_address_pairs] == []
    assert [group.name for group in project.network.security_groups() if group.name.startswith("cloudvip")] == []


@pytest.mark.thorough
@turn("OpenStack's ports and teardown")
def test_the_lab_enforces_address_pairs_and_security_groups(lab):
    def reply():
        """curl's error for a port of n1 where nobody listens."""
        return lab.sh("n2", "curl --silent --show-error --max-time 1 http://10.30.1.11:8080 2>&1", check=False)

    lab.run("up", "--preinstalled", "--cloud", "openstack")
    lab.reset()
    project = Project()
    lab.sh("n1", f"ip address add {VIP}/32 dev eth0")
    assert ask("neighbour", VIP) is None
    project.allow("n1", VIP)
    wait_until("an answer from n1", lambda: ask("neighbour", VIP) == "n1")

    lab.sh("n2", f"ip address add {VIP}/32 dev eth0")
    announce(lab, "n2", VIP)
    assert ask("neighbour", VIP) == "n1"
    project.allow("n2", VIP)
    announce(lab, "n2", VIP)
    wait_until("an answer from n2", lambda: ask("neighbour", VIP) == "n2")
    project.allow("n2")
    assert ask("neighbour", VIP) is None

    assert "timed out" in reply()
    (group,) = project.port("10.30.1.11").security_group_ids
    project.network.create_security_group_rule(
        security_group_id=group, direction="ingress", protocol="tcp", port_range_min=8080, port_range_max=8080
    )
    assert "Connection refused" in reply() or "Couldn't connect" in reply()

    lab.reset()
    assert project.port("10.30.1.11").allowed_address_pairs == []
