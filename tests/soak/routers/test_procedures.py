# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's procedures for a clone, a new shape and another compartment, with a pair of routers."""

import asyncio
from dataclasses import replace

import yaml

from lab import trees
from lab.cloud.names import SPARE_COMPARTMENT_ID
from lab.nodes import disk, podman
from lab.topology import ocid
from tests.lab.oci.story import WIDE, permit_all_instances
from tests.lab.routers.story import ALLOWED_PATHS, KEEPALIVED, reachable
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare
from tests.lab.support.traffic import without_loss

SPARE, SPARE_ADDRESS = "vr3", "172.20.136.133"
# This unit renames the interfaces at each boot, as udev does after a change of the instance's shape.
RENAME = r"""cat >/etc/systemd/system/rename.service <<'END'
[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
ExecStart=sh -c 'for n in 5 6; do ip link set ens$$n name enp$${n}s0; done'
[Install]
WantedBy=sysinit.target
END
systemctl enable rename"""


def without_the_spare(inventory):
    hosts = yaml.safe_load((inventory / "hosts.yml").read_text())
    del hosts["cloudvip"]["children"]["vrouters"]["hosts"][SPARE]
    (inventory / "hosts.yml").write_text(yaml.safe_dump(hosts))


def permit_the_clone(cluster):
    permit_all_instances(cluster.lab, "OCIVIP", WIDE)


VRRP_PAIR = replace(
    KEEPALIVED,
    name="vrrp-routers",
    settings=KEEPALIVED.settings | {"firewall_provider": "firewalld"},
    edit=without_the_spare,
    prepare=permit_the_clone,
)
FENCED_PAIR = replace(
    VRRP_PAIR,
    name="fenced-routers",
    settings=VRRP_PAIR.settings | {"cloudvip_engine": "pacemaker", "cloudvip_fencing": "oci"},
)


def boot_a_clone(cluster, node):
    """Start the spare machine from a copy of a running node's disk."""
    cluster.control.nemesis("kill", SPARE)
    source, target = (asyncio.run(podman.layer(each)) for each in (node, SPARE))
    copy = cluster.inventory.parent / "disk"
    disk.Mirror(source, copy).update()
    trees.empty(target)
    disk.fill(target, copy)
    cluster.control.nemesis("start", SPARE)
    wait_until("the clone to boot", lambda: cluster.succeeds(SPARE, "systemctl is-active cloudvip-health"), 180)


def move_the_instances(cluster):
    for node in cluster.nodes:
        target = {"compartmentId": SPARE_COMPARTMENT_ID}
        cluster.lab.compute().change_instance_compartment(ocid("instance", node), target)


@on_bare(FENCED_PAIR, VRRP_PAIR)
def test_routers_survive_a_new_compartment_a_new_shape_and_a_replacement_by_a_clone(cluster):
    cluster.converge()
    cluster.begin()
    first, second = cluster.holder, cluster.standby

    with without_loss(cluster):
        cluster.sh(second, f"cloudvip maintenance on && {RENAME}")
        move_the_instances(cluster)
        cluster.reboot(second)
        cluster.run("site.yml")
        cluster.sh(second, "cloudvip maintenance off && ip link show enp5s0")
    cluster.sh(first, "cloudvip move")
    wait_until("the customers to be served", lambda: reachable() == ALLOWED_PATHS)
    assert cluster.holder == second

    with without_loss(cluster):
        boot_a_clone(cluster, second)
        assert cluster.stays(45)
        assert "may be a clone" in cluster.command(SPARE, "cloudvip doctor")[1]
        assert cluster.lab.addresses(SPARE).isdisjoint(cluster.lab.addresses(second))
        cluster.everywhere("cloudvip doctor")

        cluster.sh(first, "systemctl --no-block poweroff", check=False)
        wait_until(f"{first} to be off", lambda: cluster.control.power(first) == "STOPPED", 120)
        cluster.hosts[first]["ansible_host"], cluster.nodes[cluster.nodes.index(first)] = SPARE_ADDRESS, SPARE
        assert "All is well" in cluster.run("site.yml").output

    cluster.cut_the_power()
    wait_until("the clone to serve the customers", lambda: reachable() == ALLOWED_PATHS)
    assert cluster.holder == SPARE
    if cluster.engine == "pacemaker":
        wait_until("the fencing to restart the holder", lambda: cluster.control.power(second) == "RUNNING", 120)
