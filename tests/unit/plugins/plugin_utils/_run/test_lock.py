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
# Above the highest pid of Linux.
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


def test_of_many_runs_at_once_one_gets_it(node):
    leases = [node.lease(OWN._replace(user=f"user $(false) {number}")) for number in range(8)]

    with ThreadPoolExecutor(8) as pool:
        assert sum(pool.map(gets_it, leases)) == 1


def test_a_release_leaves_nothing(node):
    node.lease(OWN).take()
    node.lease(OWN).release()

    assert list(node.file.parent.iterdir()) == []


def test_it_expires_by_the_uptime_of_the_node_unless_it_is_renewed(node):
    node.lease(COLLEAGUE).take()
    node.wait(lock.TERM + 1)
    node.lease(COLLEAGUE).renew()
    node.wait(lock.TERM - 1)
    with pytest.raises(RefusalError, match="process 7 of colleague@laptop"):
        node.lease(OWN).take()

    node.wait(1)
    assert gets_it(node.lease(OWN))


def test_a_run_of_the_same_controller_frees_it_when_it_exits(node):
    with subprocess.Popen(["sleep", "600"]) as process:
        node.lease(lock.PlaybookRun.of(process.pid)).take()
        is_refused = not gets_it(node.lease(OWN))
        process.kill()
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)

        assert is_refused
        assert gets_it(node.lease(OWN))


def test_the_refusal_says_how_to_break_the_lock_of_that_run_only(node):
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


def test_a_run_notices_another_one_that_has_come_and_gone(node):
    node.lease(OWN).take()
    node.wait(lock.TERM)
    node.lease(COLLEAGUE).take()
    node.lease(COLLEAGUE).release()

    with pytest.raises(RefusalError, match="lost the cluster's lock"):
        node.lease(OWN).renew()


def test_it_is_restored_after_a_reboot_only_while_it_is_valid_on_some_node(node, tmp_path, monkeypatch):
    other = Node(tmp_path / "b")
    for each in (node, other):
        each.lease(OWN).take()
    node.reboot()
    later = time.time() + 600
    monkeypatch.setattr(lock.time, "time", lambda: later)
    with pytest.raises(RefusalError, match="lost the cluster's lock"):
        node.lease(OWN).renew()

    other.lease(OWN).renew()
    # A run that the other node is about to refuse.
    node.lease(COLLEAGUE).take()
    node.lease(OWN).renew()

    assert not gets_it(node.lease(COLLEAGUE))
    node.file.unlink()
    with pytest.raises(RefusalError, match="lost the cluster's lock"):
        node.lease(OWN).renew()


@pytest.mark.parametrize(("session", "age", "is_free"), [(1, 600, False), (GONE, 0, True), (1, 3600, True)])
def test_the_lock_of_an_older_controller_counts_while_that_is_connected(node, session, age, is_free):
    node.file.write_text(f"{session} {time.time() - age:.0f} elsewhere 7 colleague@laptop\n")

    assert gets_it(node.lease(OWN)) is is_free


def test_for_an_older_controller_the_lease_is_a_lock_that_ends_with_the_term(node):
    began = int(time.time())
    node.lease(OWN).take()

    session, date, holder = node.file.read_text().splitlines()[0].split(maxsplit=2)

    assert (session, holder) == ("1", " ".join(OWN))
    assert began <= int(date) + 1800 - lock.TERM <= time.time()


@pytest.mark.parametrize("text", ["", "what is this\n", "1 2 elsewhere 7 colleague@laptop\nsoon enough\n"])
def test_a_damaged_file_is_no_lock(node, text):
    node.file.write_text(text)

    assert gets_it(node.lease(OWN))


def test_a_lease_that_cannot_be_written_is_a_failure(node):
    node.file.with_name(f"{node.file.name}.new").symlink_to("missing/file")

    with pytest.raises(RefusalError, match="cannot be used"):
        node.lease(OWN).take()
