# SPDX-License-Identifier: GPL-3.0-or-later
"""A Samba share follows its VIP together with its disk. The disk is a file of this machine, so no lab saves it."""

from pathlib import Path

import pytest
import yaml

from lab import bmc
from tests.lab.lan import story as lan
from tests.lab.manual.story import blocks
from tests.lab.pair import story as pair
from tests.lab.support.canary import traces
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on, soak
from tests.lab.support.traffic import without_loss

DISK, VARIABLES = Path("/var/tmp/cloudvip-disk"), Path("/var/tmp/cloudvip-share.yml")
PREPARE, IN_A_CLOUD = blocks("services.md", "Example: a file share on a disk")
(WITH_IPMI,) = blocks("fencing.md", "Example: a file share with IPMI")


@pytest.fixture(autouse=True)
def _disk(lab):
    yield
    # The disk is in use until the nodes are gone.
    lab.down()
    lab.shell(f"losetup --associated {DISK} --noheadings --output NAME | xargs --no-run-if-empty losetup --detach")
    DISK.unlink(missing_ok=True)
    VARIABLES.unlink(missing_ok=True)


def smb(cluster, command):
    return f"smbclient --no-pass //{cluster.vips[0]['address'].partition('/')[0]}/files --command '{command}'"


def wait_for_the_share(cluster, node, seconds):
    has_file = f"test -e /srv/found && {smb(cluster, 'ls')} | grep found"
    wait_until(f"the share on {node}", lambda: cluster.succeeds(node, has_file), seconds)


def share(cluster, fencing):
    """Run the example's commands, except for the first one: the lab is up already."""
    cluster.spoil()
    cluster.lab.shell(PREPARE.partition("\n")[2] + fencing)


def share_with_ipmi(cluster):
    share(cluster, WITH_IPMI)
    cluster.settings |= yaml.safe_load(VARIABLES.read_text()) | {
        "cloudvip_profile": "fast",
        "firewall_provider": "firewalld",
    }
    cluster.sh(cluster.holder, smb(cluster, "put /etc/hostname found"))
    cluster.wait_until_well()


@on(lan.PACEMAKER)
def test_nodes_that_fence_by_ipmi_keep_the_disk_on_one_node(cluster, subtests):
    share_with_ipmi(cluster)
    holder, standby = cluster.holder, cluster.standby

    with subtests.test("a split fences the standby, and does not disturb the holder"), without_loss(cluster):
        process = cluster.sh(holder, "systemctl show --property=MainPID smbd")
        cluster.hit("partition", holder)
        wait_until("a node off", cluster.powered_off, 60)
        cluster.heal()
        cluster.wait_until_well()
        assert cluster.powered_off() == [standby]
        assert cluster.sh(holder, "systemctl show --property=MainPID smbd") == process

    with subtests.test("the disk moves only when a frozen holder is off"):
        cluster.begin()
        cluster.control.nemesis("freeze", holder)
        wait_for_the_share(cluster, standby, 90)
        assert cluster.powered_off() == [holder]

    with subtests.test("a teardown fences nobody, and leaves no password"):
        cluster.wait_until_well()
        cluster.begin()
        cluster.tear_down()
        assert cluster.powered_off() == []
        assert cluster.everywhere(f"grep -rls {bmc.PASSWORD} /etc /var/lib /run", check=False) == ["", ""]


@on(soak(lan.PACEMAKER))
def test_a_wrong_ipmi_password_is_refused_before_any_change_and_no_password_leaks(cluster):
    share_with_ipmi(cluster)
    device = {"agent": "fence_ipmilan", "options": {**lan.IPMI, "password": "canary-wrong"}}

    refused = cluster.play("site.yml", "--diff", "-vv", *extra(cloudvip_fence_device=device))
    again = cluster.run("site.yml", "--diff", "-vv")

    assert "n1 cannot read its power" in refused.output
    assert (refused.returncode != 0, {*refused.changed.values(), *again.changed.values()}) == (True, {0})
    assert "canary-wrong" not in refused.output
    assert bmc.PASSWORD not in again.output + cluster.sh("n1", "cibadmin --query")
    assert [traces(cluster, node, secret) for node in cluster.nodes for secret in (bmc.PASSWORD, "canary-wrong")] == [
        []
    ] * 4


@on(soak(pair.PACEMAKER))
def test_the_files_follow_a_power_cut_in_oracle_cloud(cluster):
    share(cluster, IN_A_CLOUD)
    old = cluster.holder
    cluster.sh(old, smb(cluster, "put /etc/hostname found"))

    cluster.hit("kill", old)

    wait_for_the_share(cluster, cluster.wait_for_move(old, 90), 60)
