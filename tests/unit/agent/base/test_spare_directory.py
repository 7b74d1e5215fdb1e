# SPDX-License-Identifier: GPL-3.0-or-later
"""The state works on while /run takes no more data."""

import errno
import json
import os

import pytest
from cloudvip.base.state import BusyError, State


class Run:
    """A state directory whose `error` is raised for each new file, and if it is EROFS, for each other change too."""

    def __init__(self, directory, monkeypatch):
        self.path, self.error = directory / "run", 0
        self.state = State(str(self.path))
        self.state.spare = str(directory / "spare")
        for name, index in (("open", 0), ("unlink", 0), ("symlink", 1)):
            monkeypatch.setattr(os, name, self._guarded(getattr(os, name), index))

    def _guarded(self, function, index):
        def call(*arguments, **options):
            path = str(arguments[index])
            is_new = function.__name__ == "open" and not os.path.exists(path)
            if os.path.dirname(path) == str(self.path) and self.error and (is_new or self.error == errno.EROFS):
                raise OSError(self.error, os.strerror(self.error))
            return function(*arguments, **options)

        return call


@pytest.fixture
def run(tmp_path, monkeypatch):
    return Run(tmp_path, monkeypatch)


@pytest.mark.parametrize("error", [errno.ENOSPC, errno.EROFS])
def test_files_are_written_removed_and_locked_and_return_when_there_is_space(run, error):
    state = run.state
    for name in ("claimed-old", "changed"):
        state.write(name, {"number": 1})
    run.error = error

    state.remove("claimed-old")
    for name in ("claimed-new", "changed"):
        state.write(name, {"number": 2})
    with state.lock("main") as lock, pytest.raises(BusyError):
        state.mark_released("main") or (lock.released() and state.lock("main"))

    assert (state.claimed_groups(), state.has_claim("old"), state.read("changed")) == (["new"], False, {"number": 2})

    run.error = 0
    state.write("changed", {"number": 3})
    for name in ("claimed-new", "claimed-old"):
        state.remove(name)

    assert (state.names(), state.read("changed")) == (["changed"], {"number": 3})


def test_other_programs_find_a_claim_that_a_full_directory_has_not_taken(run):
    run.error = errno.ENOSPC

    run.state.write("claimed-main", {"number": 1})

    assert json.loads((run.path / "claimed-main.json").read_text()) == {"number": 1}


def test_a_track_file_changes_without_free_space(run):
    run.state.overwrite("weight-main", -254)
    run.error = errno.ENOSPC

    run.state.overwrite("weight-main", 0)

    assert (run.path / "weight-main.json").read_text() == "0\n"


def test_a_user_without_permission_gets_the_error_and_no_spare_directory(run):
    run.error = errno.EACCES

    with pytest.raises(PermissionError):
        run.state.write("token", {})
    assert not os.path.exists(run.state.spare)


def test_a_spare_directory_of_another_user_is_neither_read_nor_written(run, monkeypatch):
    State(run.state.spare).write("claimed-main", {"number": 1})
    monkeypatch.setattr(os, "geteuid", lambda: os.getuid() + 1)
    run.error = errno.ENOSPC

    with pytest.raises(OSError, match="No space"):
        run.state.write("token", {})
    assert (run.state.read("claimed-main"), run.state.names()) == (None, [])
