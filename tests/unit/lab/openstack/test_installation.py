# SPDX-License-Identifier: GPL-3.0-or-later
"""What is made once on a machine is made once, and whole."""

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


def test_of_two_who_need_it_at_once_one_makes_it_and_the_other_waits(home: Path) -> None:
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


def test_what_was_not_finished_is_made_anew() -> None:
    def fail(directory: Path) -> None:
        (directory / "half").touch()
        installation.run("sh", "-c", "echo no network >&2; exit 1")

    with pytest.raises(installation.OpenStackError, match="no network"):
        installation.once("it", fail)
    assert not (installation.once("it", lambda _: None) / "half").exists()


def test_a_user_who_may_not_write_there_has_it_in_the_own_cache(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.undo()
    monkeypatch.setattr(paths, "STATE", home / "state")
    monkeypatch.setenv("XDG_CACHE_HOME", str(home))
    monkeypatch.setattr("os.access", lambda *_: False)
    assert installation.home() == home / "cloudvip-lab/openstack"
