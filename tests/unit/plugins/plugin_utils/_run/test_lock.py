# SPDX-License-Identifier: GPL-3.0-or-later
"""The lease of a run, with directories as nodes. tests/integration/playbooks/test_lock.py has whole runs."""

import os
import re
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import lock

from tests.unit.lock_nodes import Node

OWN, COLLEAGUE = lock.PlaybookRun.of(os.getpid()), lock.PlaybookRun("elsewhere", "7", "colleague@laptop")
# A PID above Linux's maximum, so that no process has it.
GONE = 2**22 + 1


@pytest.fixture
def node(tmp_path):
    return Node(tmp_path / "a")


def gets_it(lease, breaking=""):
    try:
        lease.take(breaking)
    except RefusalError:
        return False
    return True


def test_only_one_of_many_concurrent_playbook_runs_gets_the_lock(node):
    leases = [node.lease(OWN._replace(user=f"user $(false) {number}")) for number in range(8)]

    with ThreadPoolExecutor(8) as pool:
        assert sum(pool.map(gets_it, leases)) == 1


def test_releasing_the_lease_leaves_no_file(node):
    node.lease(OWN).take()
    node.lease(OWN).release()

    assert list(node.file.parent.iterdir()) == []


def test_a_lease_expires_by_the_nodes_uptime_unless_it_is_renewed(node):
    node.lease(COLLEAGUE).take()
    node.wait(lock.TERM + 1)
    node.lease(COLLEAGUE).renew()
    node.wait(lock.TERM - 1)
    with pytest.raises(RefusalError, match="process 7 of colleague@laptop"):
        node.lease(OWN).take()

    node.wait(1)
    assert gets_it(node.lease(OWN))


def test_the_lease_of_an_exited_run_on_the_same_controller_is_free_at_once(node):
    with subprocess.Popen(["sleep", "600"]) as process:
        node.lease(lock.PlaybookRun.of(process.pid)).take()
        is_refused = not gets_it(node.lease(OWN))
        process.kill()
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)

        assert is_refused
        assert gets_it(node.lease(OWN))


def test_the_error_for_a_locked_cluster_gives_an_option_that_breaks_only_the_current_lock(node):
    node.lease(COLLEAGUE).take()
    with pytest.raises(RefusalError) as refusal:
        node.lease(OWN).take()
    label = re.search(r"-e cloudvip_break_lock=(\S+)", str(refusal.value))[1]

    assert gets_it(node.lease(OWN), label)
    assert not gets_it(node.lease(COLLEAGUE._replace(pid="8")), label)
    with pytest.raises(RefusalError, match=f"lost the cluster's lock.*process {OWN.pid}"):
        node.lease(COLLEAGUE).renew()
    node.lease(COLLEAGUE).release()
    node.lease(OWN).renew()


def test_a_renewal_fails_if_another_run_has_taken_and_released_the_lease_meanwhile(node):
    node.lease(OWN).take()
    node.wait(lock.TERM)
    node.lease(COLLEAGUE).take()
    node.lease(COLLEAGUE).release()

    with pytest.raises(RefusalError, match="lost the cluster's lock"):
        node.lease(OWN).renew()


def test_a_run_regains_its_lock_on_a_rebooted_node_only_while_it_still_holds_it_on_another_node(
    node, tmp_path, monkeypatch
):
    other = Node(tmp_path / "b")
    for each in (node, other):
        each.lease(OWN).take()
    node.reboot()
    later = time.time() + 600
    monkeypatch.setattr(lock.time, "time", lambda: later)
    with pytest.raises(RefusalError, match="lost the cluster's lock"):
        node.lease(OWN).renew()

    other.lease(OWN).renew()
    # A second run gets the lease on the rebooted node, but the other node will refuse it.
    node.lease(COLLEAGUE).take()
    node.lease(OWN).renew()

    assert not gets_it(node.lease(COLLEAGUE))
    node.file.unlink()
    with pytest.raises(RefusalError, match="lost the cluster's lock"):
        node.lease(OWN).renew()


@pytest.mark.parametrize(("session", "age", "is_free"), [(1, 600, False), (GONE, 0, True), (1, 3600, True)])
def test_the_lock_of_an_older_release_is_respected_while_it_is_recent_and_its_session_lives(
    node, session, age, is_free
):
    node.file.write_text(f"{session} {time.time() - age:.0f} elsewhere 7 colleague@laptop\n")

    assert gets_it(node.lease(OWN)) is is_free


def test_an_older_release_reads_the_lease_as_a_lock_that_expires_at_the_same_time(node):
    began = int(time.time())
    node.lease(OWN).take()

    session, date, holder = node.file.read_text().splitlines()[0].split(maxsplit=2)

    assert (session, holder) == ("1", " ".join(OWN))
    assert began <= int(date) + 1800 - lock.TERM <= time.time()


@pytest.mark.parametrize("text", ["", "what is this\n", "1 2 elsewhere 7 colleague@laptop\nsoon enough\n"])
def test_a_damaged_lock_file_does_not_block_a_run(node, text):
    node.file.write_text(text)

    assert gets_it(node.lease(OWN))


def test_a_lease_that_cannot_be_written_is_a_failure(node):
    node.file.with_name(f"{node.file.name}.new").symlink_to("missing/file")

    with pytest.raises(RefusalError, match="cannot be used"):
        node.lease(OWN).take()
