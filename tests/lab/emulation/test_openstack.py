# SPDX-License-Identifier: GPL-3.0-or-later
"""In the lab's OpenStack, an address answers only where Neutron allows it."""

from tests.lab.clouds.story import Project
from tests.lab.support.lab import wait_until
from tests.lab.support.traffic import announce, ask

VIP = "10.30.1.50"


def test_the_lab_enforces_address_pairs_and_security_groups(lab):
    def reply():
        """Return curl's error when n2 connects to a closed port of n1."""
        return lab.sh("n2", "curl --silent --show-error --max-time 1 http://10.30.1.11:8080 2>&1", check=False)

    lab.up("--preinstalled", "--cloud", "openstack")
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
