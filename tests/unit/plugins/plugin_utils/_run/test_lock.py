# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock of a cluster, with this machine as its node."""

import os
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import lock

OWN, LIVING = lock.Run.of(os.getpid()), lock.Run.of(os.getppid())
# Above the highest pid of Linux.
GONE = 2**22 + 1


@pytest.fixture(autouse=True)
def file(tmp_path, monkeypatch):
    monkeypatch.setattr(lock, "FILE", str(tmp_path / "lock"))
    return tmp_path / "lock"


def node(argv):
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    return {"rc": done.returncode, "stdout": done.stdout.strip(), "stderr": done.stderr}


def gets_it(run, may_replace=True):
    try:
        lock.take(node, run, may_replace)
    except RefusalError:
        return False
    return True


def test_of_many_runs_at_once_one_gets_it():
    runs = [OWN._replace(user=f"user $(false) {number}") for number in range(8)]

    with ThreadPoolExecutor(8) as pool:
        assert sum(pool.map(gets_it, runs)) == 1


def test_only_its_owner_renews_and_releases_it(file):
    assert gets_it(LIVING)
    lock.release(node, OWN)
    with pytest.raises(RefusalError, match=f"process {LIVING.pid} of {LIVING.user}"):
        lock.take(node, OWN, may_replace=True)

    assert gets_it(LIVING, may_replace=False)
    lock.release(node, LIVING)
    assert not file.exists()


def test_a_run_that_has_died_blocks_no_new_one_but_ends_one_that_it_has_overtaken():
    assert gets_it(lock.Run.of(GONE))

    assert not gets_it(OWN, may_replace=False)
    assert gets_it(OWN)


@pytest.mark.parametrize(("session", "age", "is_free"), [(1, 0, False), (GONE, 0, True), (1, 3600, True)])
def test_a_run_of_another_controller_counts_while_it_is_connected_and_renews_it(file, session, age, is_free):
    file.write_text(f"{session} {time.time() - age:.0f} elsewhere 7 colleague@laptop\n")

    assert gets_it(OWN) is is_free


def test_a_damaged_file_is_no_lock(file):
    file.write_text("what is this\n")

    assert gets_it(OWN)
