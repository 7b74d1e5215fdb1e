# SPDX-License-Identifier: GPL-3.0-or-later
"""A file share in a plain network whose nodes fence each other by IPMI, set up by the example of docs/fencing.md."""

import json
import time
from pathlib import Path

import pytest

from lab import bmc
from lab.probe import Probe, plan_targets
from tests.lab.canary import traces
from tests.lab.conftest import example, other, wait_until
from tests.lab.inventories import extra
from tests.lab.scene import FORGET_FAILURES
from tests.lab.test_share import remove_disk, smb
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("fence devices")]
NODES, VIP = ("n1", "n2"), "10.20.1.50"
VARIABLES = Path("/var/tmp/cloudvip-share.yml")
SHARE = ("inventory/lab-l2", "-e", f"@{VARIABLES}", "--diff", "-vv")
OPTIONS = {"ip": "{{ bmc_address }}", "username": bmc.USER, "password": bmc.PASSWORD, "lanplus": True}


@pytest.fixture(scope="module")
def share(lab):
    """The cluster of the example, with a file on the share."""
    lab.down()
    try:
        example("docs/fencing.md", "a file share with IPMI")
        lab.sh(holder(lab), smb("put /etc/hostname found", VIP))
        yield lab
        lab.down()
    finally:
        remove_disk()
        VARIABLES.unlink(missing_ok=True)


def holder(lab):
    return wait_until("a holder", lambda: lab.holders().get(VIP))


def ended(lab, since):
    """The nodes whose power has gone off, in order."""
    return [e["node"] for e in lab.control.events(since) if e["kind"] == "power" and e["state"] == "STOPPED"]


def wait_for_standby(lab):
    def would_take_over(node):
        said = lab.sh(node, "cloudvip status --json", check=False)
        return said and json.loads(said)["would_take_over"] and not json.loads(said)["unheard"]

    wait_until("both nodes to be ready", lambda: all(map(would_take_over, NODES)), 120)


def has_share(lab, node):
    return "found" in lab.sh(node, "ls /srv", check=False) and "found" in lab.sh(node, smb("ls", VIP), check=False)


def test_a_split_ends_with_the_other_node_off_and_the_holder_untouched(share):
    wait_for_standby(share)
    serving, since = holder(share), time.monotonic_ns()
    share.sh(serving, FORGET_FAILURES)
    process = share.sh(serving, "systemctl show --property=MainPID smbd")
    targets = plan_targets(share.control.status())
    with Probe(targets) as probe:
        share.control.nemesis("partition", serving)
        wait_until("a node off", lambda: ended(share, since), 60)
        share.control.nemesis("heal", serving)
        wait_for_standby(share)
    assert ended(share, since) == [other(serving)]
    assert share.sh(serving, "systemctl show --property=MainPID smbd") == process
    assert [probe.measure(target).lost for target in targets] == [0] * len(targets)


def test_a_wrong_password_is_refused_before_anything_changes_and_the_right_one_is_shown_nowhere(share):
    device = {"agent": "fence_ipmilan", "options": {**OPTIONS, "password": "canary-wrong"}}

    refused = share.play(*SHARE, *extra(cloudvip_fence_device=device))
    again = share.converge(*SHARE)

    assert "n1 cannot read its power" in refused.output
    assert (refused.returncode != 0, {*refused.changed.values(), *again.changed.values()}) == (True, {0})
    assert "canary-wrong" not in refused.output
    assert bmc.PASSWORD not in again.output + share.sh("n1", "cibadmin --query")
    assert [traces(share, node, secret) for node in NODES for secret in (bmc.PASSWORD, "canary-wrong")] == [[]] * 4


def test_the_disk_moves_only_when_a_holder_that_hangs_is_off(share):
    wait_for_standby(share)
    old, since = holder(share), time.monotonic_ns()

    share.control.nemesis("freeze", old)

    wait_until("the share on the other node", lambda: has_share(share, other(old)), 90)
    assert ended(share, since) == [old]


def test_teardown_switches_nothing_off_and_leaves_no_password(share):
    since = time.monotonic_ns()

    share.converge(*SHARE, "-e", "cloudvip_teardown=lan", playbook="playbooks/teardown.yml")

    assert ended(share, since) == []
    assert [share.sh(node, f"grep -rls {bmc.PASSWORD} /etc /var/lib /run", check=False) for node in NODES] == ["", ""]
