# SPDX-License-Identifier: GPL-3.0-or-later
"""Detach VNICs in the emulated Oracle Cloud, as the `destroy` of a POD does, and see what that costs."""

from lab.cloud.names import COMPARTMENT_ID
from lab.topology import ocid
from tests.lab.support.lab import wait_until


def detach_pod(cluster, subnet):
    """Detach the VNICs in a subnet from all nodes, and wait until their interfaces are gone.

    The holder's goes last, or the group would rightly move to a standby that still has its own.
    """
    cluster.spoil()
    nodes = [*cluster.standbys, cluster.holder]
    compute, status = cluster.lab.compute(), cluster.control.status()
    attachments = compute.list_vnic_attachments(COMPARTMENT_ID).data
    attached = {each.vnic_id: each.id for each in attachments if each.subnet_id == ocid("subnet", subnet)}
    vnics = {node: next(each for each in status.node(node).vnics if each.vnic_id in attached) for node in nodes}
    for vnic in vnics.values():
        compute.detach_vnic(attached[vnic.vnic_id])
    for node, vnic in vnics.items():
        is_gone = f"test ! -e /sys/class/net/{vnic.interface}"
        wait_until(f"{vnic.interface} to leave {node}", lambda n=node, c=is_gone: cluster.succeeds(n, c))


def pending(cluster, node):
    """Return why VIPs of the group `main` are pending on a node, by address."""
    vips = cluster.status(node)["groups"]["main"]["vips"]
    return {vip["address"]: vip["pending"] for vip in vips if vip["pending"]}
