# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs that must not do harm: a second one, one whose trial fails, and one that would change too much."""

import contextlib
import re
import shutil
import signal
import subprocess
import time

import pytest
import yaml

from tests.lab.conftest import BIN, ENVIRONMENT, wait_until
from tests.lab.inventories import extra
from tests.lab.routers import ADDRESSES, EVERYTHING
from tests.lab.test_interruptions import FAILING_TRIAL

pytestmark = pytest.mark.thorough

FILE, BUSY = "/run/cloudvip-run.lock", "/run/long-task"
REFUSED = "Another run works on this cluster"
# Longer than the term of the lease.
LONG = 70


@contextlib.contextmanager
def colleague(cluster, folder):
    """Run a long task on the last node from another controller, under the lock and with no persistent connection."""
    playbooks = cluster.checkout / "playbooks"
    shutil.copytree(playbooks / "group_vars", folder / "group_vars")
    taken, renewed = (
        {"import_tasks": str(playbooks / "tasks/lock.yml"), "vars": {"lock_state": state}}
        for state in ("taken", "renewed")
    )
    task = {"raw": f"touch {BUSY}; while test -e {BUSY}; do sleep 0.2; done", "when": "inventory_hostname == 'vr3'"}
    plays = [{"hosts": "cloudvip", "gather_facts": False, "become": True, "tasks": [taken, task, renewed]}]
    (folder / "play.yml").write_text(yaml.safe_dump(plays))
    cluster.save()
    # A controller is identified by its host name, among other things.
    elsewhere = ["unshare", "--uts", "sh", "-c", 'hostname laptop && exec "$@"', "sh"]
    environment = {"ANSIBLE_CONFIG": str(cluster.checkout / "ansible.cfg"), "ANSIBLE_SSH_ARGS": "-o ControlPath=none"}
    with subprocess.Popen(
        [*elsewhere, BIN / "ansible-playbook", folder / "play.yml", "-i", cluster.inventory],
        env=ENVIRONMENT | environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as run:
        try:
            wait_until("the long task", lambda: cluster.lab.sh("vr3", f"ls {BUSY}", check=False), 90)
            yield run
        finally:
            cluster.lab.sh("vr3", f"rm -f {BUSY}")


def test_the_lock_outlasts_a_long_task_and_a_reboot_until_it_is_broken(three, tmp_path):
    with colleague(three, tmp_path) as run:
        began = time.monotonic()
        assert REFUSED in three.play("playbooks/vips.yml").output
        three.lab.sh("vr1", "touch /run/before-the-reboot; systemctl --no-block reboot", check=False)
        restored = f"test ! -e /run/before-the-reboot && ls {FILE}"
        wait_until("the lock after the reboot", lambda: three.lab.sh("vr1", restored, check=False), 120)
        time.sleep(max(0, began + LONG - time.monotonic()))
        three.wait_until_well()

        refused = three.play("playbooks/move.yml")
        assert REFUSED in refused.output, refused.story
        three.run("playbooks/vips.yml", "-e", re.search(r"cloudvip_break_lock=\S+", refused.output)[0])
        three.lab.sh("vr3", f"rm {BUSY}")

        assert "This run has lost the cluster's lock" in run.communicate(timeout=90)[0]
    assert [node for node in three.nodes if three.lab.sh(node, f"ls {FILE}*", check=False)] == []


def test_the_lock_of_a_killed_run_expires(three, tmp_path):
    with colleague(three, tmp_path) as run:
        run.send_signal(signal.SIGKILL)
    assert REFUSED in three.play("playbooks/vips.yml").output
    expired = f'test "$(tail -1 {FILE})" -le "$(cut -d. -f1 /proc/uptime)" && echo expired'

    wait_until("the expiry", lambda: all(three.lab.sh(node, expired, check=False) for node in three.nodes), LONG)

    three.run("playbooks/vips.yml")


def test_nothing_is_closed_before_the_trial_has_passed(three):
    def settings():
        rules = "for policy in allow-host-ipv6 cloudvip-peers; do firewall-cmd --policy $policy --list-rich-rules; done"
        files = "/etc/firewalld/policies/cloudvip-*.xml /etc/sysctl.d/zz-cloudvip.conf"
        return set(three.lab.sh(three.holder, f"{rules}; grep -hv '^#' {files}", check=False).splitlines())

    *staying, last = three.settings["cloudvip_vips"]
    without_pod = extra(cloudvip_vips=[*staying, {**last, "state": "absent"}])
    without_port = extra(cloudvip_sync_connections=False)
    before = settings()
    try:
        for playbook, change in (("playbooks/vips.yml", without_pod), ("site.yml", without_port)):
            failed = three.play(playbook, *change, *FAILING_TRIAL)
            assert "Nothing was switched" in failed.output, failed.story
            assert before - settings() == set()
        assert three.reached() == EVERYTHING

        three.run("site.yml", *without_port)
        assert [line for line in settings() if "3780" in line or "nf_conntrack_events" in line] == []
    finally:
        three.run("site.yml")


@pytest.mark.parametrize("standing", ["pacemaker"], indirect=True)
def test_a_removal_together_with_a_new_quorum_device_is_refused(three, tmp_path):
    (tmp_path / "witness.yml").write_text(f"all: {{hosts: {{witness: {{ansible_host: {ADDRESSES['vendor']}}}}}}}")
    change = extra(cloudvip_removed_node="vr3", cloudvip_quorum_device="witness")

    refused = three.play("playbooks/remove_node.yml", "--check", "-i", str(tmp_path / "witness.yml"), *change)

    assert "1. remove vr3 with playbooks/remove_node.yml" in refused.output, refused.story
    assert "2. set cloudvip_quorum_device" in refused.output
    assert set(refused.changed.values()) == {0}
