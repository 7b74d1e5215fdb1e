# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock in real runs, which renew it in the background."""

import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import lock

from tests.integration.playing import play
from tests.unit.interpreter import ROOT
from tests.unit.lock_nodes import Node

pytestmark = pytest.mark.ansible
COLLEAGUE = lock.PlaybookRun("elsewhere", "7", "colleague@laptop")
# Ansible imports the callbacks beside a playbook. This one makes the run renew its lease four times a second.
SHORT_TERM = """
from ansible.plugins.callback import CallbackBase as CallbackModule
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import lock

lock.TERM = 1
"""


def locking(state, **variables):
    return {"import_tasks": str(ROOT / "playbooks/tasks/lock.yml"), "vars": {"lock_state": state, **variables}}


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


class Cluster:
    def __init__(self, folder):
        self._folder = folder
        self.nodes = self.a, self.b, self.c = [Node(folder / name) for name in "abc"]

    def play(self, *tasks, present="cab", arguments=()):
        hosts = {name: {"ansible_ssh_executable": str(self._folder / name / "shell")} for name in "cab"}
        variables = {"cloudvip_cluster": "web", "cloudvip_nodes": list(hosts), "cloudvip_present_nodes": list(present)}
        plays = [{"hosts": present[0], "gather_facts": False, "tasks": list(tasks)}]
        return play(self._folder, plays, {"all": {"hosts": hosts}}, *arguments, ansible_become=False, **variables)

    @contextmanager
    def long_task(self):
        """Run the block during a task that connects to no node. The run's result is in `played` afterwards."""
        (self._folder / "callback_plugins").mkdir()
        (self._folder / "callback_plugins/short_term.py").write_text(SHORT_TERM)
        busy = self._folder / "busy"
        task = {"raw": f"touch {busy}; while test -e {busy}; do sleep 0.05; done", "delegate_to": "localhost"}
        with ThreadPoolExecutor() as pool:
            tasks = locking("taken"), task, locking("renewed"), locking("released")
            run = pool.submit(self.play, *tasks, arguments=["-vvv"])
            try:
                wait_until(lambda: busy.exists() or run.done())
                assert busy.exists(), run.result().output
                yield lock.PlaybookRun(*self.a.file.read_text().split()[2:5])
            finally:
                busy.unlink(missing_ok=True)
        self.played = run.result()


@pytest.fixture
def cluster(tmp_path):
    return Cluster(tmp_path)


def forks_of(pid):
    """Return the PIDs of a run's forked processes that have detached from it, with only /dev/null open."""
    found = []
    arguments = Path(f"/proc/{pid}/cmdline").read_bytes(), Path(f"/proc/{pid}/environ").read_bytes()
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            is_fork = ((process / "cmdline").read_bytes(), (process / "environ").read_bytes()) == arguments
            if is_fork and {os.readlink(each) for each in (process / "fd").iterdir()} == {os.devnull}:
                found.append(int(process.name))
    return found


def test_the_lock_holds_through_a_long_task_and_a_reboot(cluster):
    with cluster.long_task():
        cluster.a.power_off()
        for node in cluster.nodes:
            node.wait(3600)
        wait_until(lambda: cluster.b.is_locked() and cluster.c.is_locked())
        cluster.a.reboot()
        wait_until(cluster.a.is_locked)

    assert cluster.played.good, cluster.played.output
    assert not any(node.file.exists() for node in cluster.nodes)


def test_a_run_whose_lock_was_taken_over_stops_even_after_the_other_run_has_ended(cluster):
    with cluster.long_task() as run:
        cluster.b.lease(COLLEAGUE).take(run.label)
        cluster.b.lease(COLLEAGUE).release()

    assert not cluster.played.good
    assert "This run has lost the cluster's lock" in cluster.played.output


def test_nothing_renews_the_lock_of_a_killed_run(cluster):
    with cluster.long_task() as run:
        wait_until(lambda: forks_of(run.pid))
        renewers = forks_of(run.pid)
        os.kill(int(run.pid), signal.SIGKILL)
        wait_until(lambda: not any(map(lock.is_running, renewers)))


def test_a_run_that_finds_one_node_locked_locks_no_further_node(cluster):
    cluster.a.lease(COLLEAGUE).take()

    played = cluster.play(locking("taken"))

    assert played.output.count("Another run works on this cluster") == 1, played.output
    assert not cluster.b.file.exists()


def test_a_run_respects_another_runs_lock_that_is_only_on_a_node_listed_as_absent(cluster):
    cluster.a.power_off()
    cluster.c.lease(COLLEAGUE).take()

    assert "Another run works on this cluster" in cluster.play(locking("taken"), present="b").output


def test_an_absent_node_that_is_broken_does_not_stop_the_run(cluster):
    cluster.a.file.parent.rmdir()

    assert cluster.play(locking("taken"), present="bc").good
    assert cluster.c.is_locked()


def test_taking_the_run_lock_fails_with_a_dead_node_unless_lock_despite_dead_nodes_is_set(cluster):
    cluster.a.power_off()

    assert not cluster.play(locking("taken")).good
    assert cluster.play(locking("taken", lock_despite_dead_nodes=True), locking("renewed")).good
    assert cluster.b.is_locked()


def test_check_mode_takes_no_lock(cluster):
    cluster.b.lease(COLLEAGUE).take()

    assert cluster.play(locking("taken"), arguments=["--check"]).good
    assert not cluster.a.file.exists()


def lock_states(tasks, folder):
    for task in tasks:
        for key in ("tasks", "block", "always"):
            yield from lock_states(task.get(key, []), folder)
        name = next((task[key] for key in task if key.endswith(("import_tasks", "import_playbook"))), "")
        # A templated name is a quoted file name with a filter.
        name = name.split("'")[1] if "{{" in name else name
        if name.endswith("lock.yml"):
            yield task["vars"]["lock_state"]
        elif name:
            yield from lock_states(yaml.safe_load((folder / name).read_text()), (folder / name).parent)


def test_every_playbook_that_changes_a_cluster_takes_and_releases_the_lock():
    without = set()
    for file in (ROOT / "playbooks").glob("*.yml"):
        states = list(lock_states(yaml.safe_load(file.read_text()), file.parent))
        if states[:1] + states[-1:] != ["taken", "released"]:
            without.add(file.stem)

    assert without == {"doctor", "explain", "fence_agent", "history", "report", "status"}
