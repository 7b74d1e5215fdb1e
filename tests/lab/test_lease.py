# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock of a run, over real SSH. tests/unit/playbooks/test_lock.py has its other cases."""

import contextlib
import re
import shutil
import subprocess

import pytest
import yaml

from tests.lab.conftest import BIN, ENVIRONMENT, wait_until
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, pytest.mark.parametrize("engine", ["keepalived"]), turn("lock over SSH")]

FILE, BUSY = "/run/cloudvip-run.lock", "/run/long-task"


@contextlib.contextmanager
def colleague(cluster, folder):
    """Run a long task on n2 from another controller, under the lock and with no persistent connection."""
    playbooks = cluster.checkout / "playbooks"
    shutil.copytree(playbooks / "group_vars", folder / "group_vars")
    taken, renewed = (
        {"import_tasks": str(playbooks / "tasks/lock.yml"), "vars": {"lock_state": state}}
        for state in ("taken", "renewed")
    )
    task = {"raw": f"touch {BUSY}; while test -e {BUSY}; do sleep 0.2; done", "when": "inventory_hostname == 'n2'"}
    plays = [{"hosts": "cloudvip", "gather_facts": False, "become": True, "tasks": [taken, task, renewed]}]
    (folder / "play.yml").write_text(yaml.safe_dump(plays))
    # A controller is identified by its host name, among other things.
    elsewhere = ["unshare", "--uts", "sh", "-c", 'hostname laptop && exec "$@"', "sh"]
    with subprocess.Popen(
        [*elsewhere, BIN / "ansible-playbook", folder / "play.yml", "-i", cluster.inventory],
        env=ENVIRONMENT | {"ANSIBLE_SSH_ARGS": "-o ControlPath=none"},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as run:
        try:
            wait_until("the long task", lambda: cluster.lab.sh("n2", f"ls {BUSY}", check=False), 90)
            yield run
        finally:
            cluster.lab.sh("n2", f"rm -f {BUSY}")


def test_the_lock_is_renewed_during_a_long_task_and_after_a_reboot_until_it_is_broken(two, tmp_path):
    lab = two.lab
    with colleague(two, tmp_path) as run:
        first = lab.sh("n2", f"cat {FILE}")
        two.reboot("n1")
        wait_until("the lock after the reboot", lambda: lab.sh("n1", f"ls {FILE}", check=False), 60)
        wait_until("a later expiry", lambda: lab.sh("n2", f"cat {FILE}") != first)
        two.wait_until_well()

        refused = two.play("playbooks/move.yml")
        assert "Another run works on this cluster" in refused.output, refused.story
        two.run("playbooks/vips.yml", "-e", re.search(r"cloudvip_break_lock=\S+", refused.output)[0])
        lab.sh("n2", f"rm {BUSY}")

        assert "This run has lost the cluster's lock" in run.communicate(timeout=90)[0]
    two.everywhere(f"! ls {FILE}*")
