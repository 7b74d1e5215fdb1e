# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the OpenStack installation are built once per machine, and a partial build is never used."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from lab import paths
from lab.openstack import installation


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(installation, "home", lambda: tmp_path)
    return tmp_path


def test_concurrent_callers_build_a_directory_only_once_and_both_wait_for_it(home: Path) -> None:
    made = []
    waiting = threading.Barrier(2)

    def make(directory: Path) -> None:
        made.append(directory)
        (directory / "half").touch()

    def need() -> bool:
        waiting.wait()
        return (installation.once("it", make) / "half").exists()

    with ThreadPoolExecutor() as together:
        assert [f.result() for f in [together.submit(need), together.submit(need)]] == [True, True]
    assert made == [home / "it"]


def test_a_directory_whose_build_failed_is_rebuilt_from_scratch() -> None:
    def fail(directory: Path) -> None:
        (directory / "half").touch()
        installation.run("sh", "-c", "echo no network >&2; exit 1")

    with pytest.raises(installation.OpenStackError, match="no network"):
        installation.once("it", fail)
    assert not (installation.once("it", lambda _: None) / "half").exists()


def test_a_user_without_write_access_to_the_state_directory_installs_into_the_xdg_cache(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.undo()
    monkeypatch.setattr(paths, "STATE", home / "state")
    monkeypatch.setenv("XDG_CACHE_HOME", str(home))
    monkeypatch.setattr("os.access", lambda *_: False)
    assert installation.home() == home / "cloudvip-lab/openstack"
