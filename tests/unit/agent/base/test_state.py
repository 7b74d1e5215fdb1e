# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's state files and group locks in /run."""

from __future__ import annotations

import os
import stat
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from cloudvip.base.model import Claim, Vip
from cloudvip.base.state import BusyError, State

from tests.unit.agent.fakes import POD1


def test_a_failed_write_keeps_the_old_content_and_leaves_no_temporary_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    state = State(str(tmp_path))
    state.write("x", {"a": 1})

    def fail(*_: object) -> None:
        raise OSError("no")

    monkeypatch.setattr(os, "replace", fail)
    with pytest.raises(OSError, match="no"):
        state.write("x", {"a": 2})

    assert state.read("x") == {"a": 1}
    assert [p.name for p in tmp_path.iterdir()] == ["x.json"]


def test_concurrent_writes_leave_one_complete_version(tmp_path: Path) -> None:
    state = State(str(tmp_path))
    contents = [{"addresses": ["a" * 500 * n]} for n in range(16)]

    with ThreadPoolExecutor(len(contents)) as pool:
        for _ in range(20):
            list(pool.map(lambda content: state.write("x", content), contents))
            assert state.read("x") in contents
    assert [p.name for p in tmp_path.iterdir()] == ["x.json"]


def test_a_claim_written_by_a_version_without_subnet_ids_is_still_valid(tmp_path: Path) -> None:
    state = State(str(tmp_path))
    state.write_claim(Claim("main", "r1", True, (Vip.from_json(POD1),), {}, {}))
    data = state.read("claimed-main")
    assert data is not None
    del data["vips"][0]["subnet_id"]
    state.write("claimed-main", data)

    claim = state.claim("main")

    assert claim is not None
    assert claim.vips[0].is_same(Vip.from_json(POD1))
    assert Vip.from_json(POD1).is_same(claim.vips[0])
    assert not Vip.from_json({**POD1, "private_ip_id": "ocid1.privateip.x.new"}).is_same(claim.vips[0])


def test_a_vip_group_s_lock_admits_one_process_at_a_time(tmp_path: Path) -> None:
    state = State(str(tmp_path / "run"))

    with state.lock("main") as lock:
        with pytest.raises(BusyError, match="another cloudvip process is at work on group main on this node"):
            state.lock("main")
        with state.lock("other"):
            assert lock.released() == ""
    with state.lock("main") as lock:
        assert lock.released() == ""
    assert stat.S_IMODE((tmp_path / "run" / "lock-main").stat().st_mode) == 0o600


def test_the_vip_group_lock_is_released_when_its_process_dies(tmp_path: Path) -> None:
    script = "import sys, os; from cloudvip.base.state import State; lock = State(sys.argv[1]).lock('main'); os.abort()"
    package = str(Path(__file__).parents[4] / "agent")

    died = subprocess.run(
        [sys.executable, "-c", script, str(tmp_path)], env={"PYTHONPATH": package}, timeout=60, check=False
    )

    assert died.returncode < 0
    with State(str(tmp_path)).lock("main"):
        assert (tmp_path / "lock-main").exists()


def test_a_thread_that_outlives_its_lock_is_told_to_stop(tmp_path: Path) -> None:
    state = State(str(tmp_path))
    with state.lock("main") as lock:
        pass

    assert lock.released()
    # The next lock gets the same file descriptor.
    with state.lock("main"):
        assert lock.released()
