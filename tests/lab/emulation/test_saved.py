# SPDX-License-Identifier: GPL-3.0-or-later
"""`lab save` and `lab restore` bring back the nodes' disks, their power and the cloud."""

import secrets

import pytest
from oci.core.models import AttachVnicDetails, CreatePrivateIpDetails, CreateVnicDetails

from lab import saved, topology

# A new file, a deleted file of the image, a replaced directory of the image, and a file that is always being written.
CHANGES = """
    install --owner opc --mode 0640 /etc/hostname /kept && rm /etc/issue
    rm -r /etc/skel && mkdir /etc/skel && touch /etc/skel/only
    systemd-run --quiet sh -c 'while :; do echo line >>/busy; sleep 0.005; done'
"""
DISK = "stat --format '%U %a' /kept; cat /kept /etc/machine-id; ls -A /etc/skel /etc/issue* /lost*; true"


@pytest.fixture
def name(lab):
    name = f"test-{secrets.token_hex(4)}"
    yield name
    lab.run("forget", name, check=False)


def test_a_saved_lab_is_restored_over_the_same_topology_and_over_another_one(lab, name):
    def lab_state():
        status = lab.control.raw_status()
        return (
            status["nodes"],
            status["private_ips"],
            status["ids"],
            lab.sh("n1", DISK),
            lab.sh("n1", "ls /sys/class/net"),
        )

    first = lab.up("--topology", "pair").node("n1")
    nic = CreateVnicDetails(subnet_id=topology.load("pair").subnet("app").id, assign_public_ip=False)
    lab.network().create_private_ip(CreatePrivateIpDetails(vnic_id=first.vnics[0].vnic_id, ip_address="10.10.1.77"))
    lab.compute().attach_vnic(AttachVnicDetails(instance_id=first.instance_id, create_vnic_details=nic))
    lab.sh("n1", f"set -e{CHANGES}")
    lab.run("power", "cut", "n2")
    before = lab_state()

    lab.run("save", name)

    assert lab_state() == before
    assert "already saved" in lab.run("save", name, check=False).stderr
    lab.reset()
    lab.sh("n1", "touch /lost")
    lab.control.add_fault({"effect": "drop"})

    lab.run("restore", name)

    assert lab_state() == before
    assert lab.control.faults() == []
    lab.up("--cloud", "none", "--nodes", "1")

    lab.run("restore", name)

    assert lab_state() == before
    lab.run("forget", name)
    assert name not in saved.names()
    assert "no lab is saved" in lab.run("restore", name, check=False).stderr
    assert lab_state() == before
