# SPDX-License-Identifier: GPL-3.0-or-later
"""The module files, run as Ansible runs it."""

from __future__ import annotations

import json
import os
import pwd
import stat
import subprocess
import sys
import zipfile
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils import _program
from ansible_collections.cloudvip.ha.plugins.modules import files

from tests.unit.plugins.plugin_utils._provisioning import running

pytestmark = pytest.mark.ansible

ROOT = Path(__file__).parents[4]
MODULE = "ansible_collections.cloudvip.ha.plugins.modules.files"
FILES = {"__init__.py": "", "a.py": "x = 1\n", "sub/b.py": "y = 2\n"}


def run(path: Path, files: dict[str, str], *, check: bool = False, mode: str = "0644") -> dict[str, Any]:
    """Make a directory hold exactly the given files."""
    entries = [{"path": f"{path}/{name}", "content": text, "mode": mode} for name, text in files.items()]
    return run_module({"files": entries, "exact": [str(path)]}, check=check)


def run_module(options: dict[str, Any], *, check: bool = False) -> dict[str, Any]:
    # A strict umask exposes any file mode that the module does not set explicitly.
    umask = os.umask(0o077)
    try:
        return running.run_module("files", options, check)
    finally:
        os.umask(umask)


def run_in_a_process(arguments: dict[str, Any], **environment: str) -> None:
    subprocess.run(
        [sys.executable, "-W", "ignore", "-m", MODULE],
        input=json.dumps({"ANSIBLE_MODULE_ARGS": arguments}),
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
        cwd=ROOT / "collections",
        env={**os.environ, **environment},
    )


def content(path: Path) -> dict[str, str]:
    return {p.relative_to(path).as_posix(): p.read_text() for p in path.rglob("*") if p.is_file()}


def test_the_journal_gets_the_paths_and_not_the_contents(tmp_path: Path) -> None:
    # A fake of systemd's Python library.
    (tmp_path / "systemd").mkdir()
    journal = f"def sendv(): pass\ndef send(**entry): print(entry, file=open({str(tmp_path / 'journal')!r}, 'a'))\n"
    (tmp_path / "systemd/journal.py").write_text(journal)
    (tmp_path / "systemd/daemon.py").write_text("def booted(): return True\n")

    run_in_a_process(
        {"files": [{"path": f"{tmp_path}/motd", "content": "Welcome"}], "absent": [f"{tmp_path}/old"]},
        PYTHONPATH=str(tmp_path),
    )

    logged = (tmp_path / "journal").read_text()
    assert f"{tmp_path}/motd" in logged
    assert f"{tmp_path}/old" in logged
    assert "Welcome" not in logged


def test_a_fully_managed_directory_is_created_with_the_listed_files_and_modes(tmp_path: Path) -> None:
    target = tmp_path / "new" / "tree"

    first, second = run(target, FILES), run(target, FILES)

    assert (first["changed"], second["changed"]) == (True, False)
    assert content(target) == FILES
    assert {stat.S_IMODE(p.stat().st_mode) for p in target.rglob("*") if p.is_file()} == {0o644}
    assert stat.S_IMODE((target / "sub").stat().st_mode) == 0o755


def test_unlisted_files_except_python_bytecode_are_removed_from_a_fully_managed_directory(tmp_path: Path) -> None:
    run(tmp_path, FILES)
    (tmp_path / "__pycache__").mkdir()
    (tmp_path / "__pycache__" / "a.pyc").write_text("compiled")

    result = run(tmp_path, {"a.py": "x = 1\n"})

    assert result["files"] == [str(tmp_path / "__init__.py"), str(tmp_path / "sub/b.py")]
    assert content(tmp_path) == {"a.py": "x = 1\n", "__pycache__/a.pyc": "compiled"}
    assert not (tmp_path / "sub").exists()


def test_files_listed_as_absent_are_removed_and_other_files_are_kept(tmp_path: Path) -> None:
    gone, other = tmp_path / "conf.d" / "90-ours.conf", tmp_path / "other.conf"
    gone.parent.mkdir()
    gone.write_text("ours\n")
    other.write_text("theirs\n")
    options = {"files": [], "absent": [str(gone), str(tmp_path / "never.conf")]}

    predicted = run_module(options, check=True)
    assert gone.exists()
    first, second = run_module(options), run_module(options)

    assert predicted["files"] == first["files"] == [str(gone)]
    assert (first["diff"][0]["before"], first["diff"][0]["after"]) == ("ours\n", "")
    assert (first["changed"], second["changed"]) == (True, False)
    assert other.exists()
    assert gone.parent.is_dir()


def test_removing_the_last_file_removes_its_empty_parents_below_the_top_directory(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    parents: Any = type(tmp_path.parents)
    item = parents.__getitem__

    def before_3_10(self: Any, index: Any) -> Any:
        """Imitate Python before 3.10, where `Path.parents` cannot be sliced."""
        if isinstance(index, slice):
            raise TypeError("'<' not supported between instances of 'slice' and 'int'")
        return item(self, index)

    monkeypatch.setattr(parents, "__getitem__", before_3_10)
    file = tmp_path / "a" / "b" / "c.py"
    file.parent.mkdir(parents=True)
    file.touch()

    files.remove(file, tmp_path)

    assert list(tmp_path.iterdir()) == []


def test_check_mode_predicts_the_same_and_does_nothing(tmp_path: Path) -> None:
    run(tmp_path, FILES)
    wanted = {"a.py": "x = 9\n"}

    predicted = run(tmp_path, wanted, check=True)
    assert content(tmp_path) == FILES

    done = run(tmp_path, wanted)
    assert (predicted["changed"], predicted["files"], predicted["diff"]) == (True, done["files"], done["diff"])
    assert {"before": "x = 1\n", "after": "x = 9\n"}.items() <= predicted["diff"][0].items()


def test_check_mode_creates_no_files_or_zip_archives_on_a_fresh_node(tmp_path: Path) -> None:
    target = tmp_path / "none"

    assert run(target, FILES, check=True)["changed"] is True
    assert program(target, SOURCES, check=True)["changed"] is True
    assert not target.exists()


@pytest.mark.parametrize("path", ["etc/passwd", "/a/../../x"])
def test_a_relative_path_or_one_with_dot_dot_is_refused(path: str) -> None:
    result = run_module({"files": [{"path": path, "content": "x"}]})

    assert result["failed"] is True
    assert path in result["msg"]


def test_a_mode_that_is_not_octal_is_refused(tmp_path: Path) -> None:
    result = run(tmp_path, FILES, mode="rwx")

    assert result["failed"] is True
    assert "'rwx'" in result["msg"]


def test_a_single_file_is_written_with_its_mode_and_other_files_in_its_directory_are_kept(tmp_path: Path) -> None:
    (tmp_path / "neighbour").write_text("stays")
    entry = {"path": str(tmp_path / "bin" / "command"), "content": "#!/bin/sh\n", "mode": "0755"}

    assert run_module({"files": [entry]})["changed"] is True
    assert run_module({"files": [entry]})["changed"] is False

    assert stat.S_IMODE((tmp_path / "bin" / "command").stat().st_mode) == 0o755
    assert content(tmp_path) == {"neighbour": "stays", "bin/command": "#!/bin/sh\n"}


def test_the_error_names_a_directory_that_cannot_be_created(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("x")

    result = run(tmp_path / "file" / "tree", FILES)

    assert result["failed"] is True
    assert str(tmp_path / "file") in result["msg"]


def test_a_secret_is_never_in_a_file_that_others_may_read(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    modes: set[int] = set()

    def watched(call: Any) -> Any:
        def look_first(*arguments: Any, **options: Any) -> Any:
            modes.update(stat.S_IMODE(p.stat().st_mode) for p in tmp_path.iterdir())
            return call(*arguments, **options)

        return look_first

    for name in ("chmod", "fchmod", "fsync"):
        monkeypatch.setattr(os, name, watched(getattr(os, name)))

    files.write(tmp_path / "secret", b"canary", 0o600)

    assert modes == {0o600}


def test_a_failed_write_leaves_no_temporary_file_with_the_content(tmp_path: Path) -> None:
    (tmp_path / "secret").mkdir()

    result = run_module({"files": [{"path": f"{tmp_path}/secret", "content": "canary", "mode": "0600"}]})

    assert result["failed"] is True
    assert [p.name for p in tmp_path.iterdir()] == ["secret"]
    assert "canary" not in json.dumps(result)


@pytest.mark.parametrize(("old", "new"), [("0600", "0600"), ("0640", "0644"), ("0644", "0600")])
def test_the_diff_never_shows_the_content_of_a_file_that_is_not_world_readable(
    tmp_path: Path, old: str, new: str
) -> None:
    run(tmp_path, {"a": "canary 1"}, mode=old)

    results = [
        run(tmp_path, {"a": "canary 2"}, mode=new),
        run(tmp_path, {"a": "canary 3"}, mode="0600"),
        run(tmp_path, {}),
        run(tmp_path, {"a": "canary 4"}, mode="0600"),
    ]

    assert all(result["files"] == [f"{tmp_path}/a"] and result["diff"] for result in results)
    assert "canary" not in json.dumps(results)


SOURCES = {"pkg/__init__.py": "", "pkg/main.py": '"""Docs."""\n\n\ndef answer():\n    """Docs."""\n    return 42\n'}


def program(path: Path, sources: dict[str, str], *, check: bool = False, python: str = sys.executable) -> Any:
    """Pack the sources into `pkg.zip` as the only file of the directory."""
    entry = {"path": str(path / "pkg.zip"), "sources": sources, "python": python}
    return run_module({"files": [], "programs": [entry], "exact": [str(path)]}, check=check)


def answer(path: Path, *parts: str, python: str = sys.executable) -> str:
    """Import the program from these directories of its archive, and return its output."""
    script = f"import sys; sys.path[:0] = {[f'{path}/pkg.zip/{part}' for part in parts]}; import pkg.main as m; "
    script += "print(m.answer(), m.__file__)"
    done = subprocess.run([python, "-IS", "-c", script], capture_output=True, text=True, timeout=60, check=True)
    return done.stdout.strip()


def test_python_sources_are_packed_into_one_zip_archive_with_precompiled_bytecode(tmp_path: Path) -> None:
    first, second = program(tmp_path, SOURCES), program(tmp_path, SOURCES)

    assert (first["changed"], second["changed"]) == (True, False)
    assert [p.name for p in tmp_path.iterdir()] == ["pkg.zip"]
    tag = sys.implementation.cache_tag
    assert answer(tmp_path, tag, "src") == f"42 {tmp_path}/pkg.zip/{tag}/pkg/main.pyc"
    assert "return 42" not in json.dumps(second), "the program is sent back to the controller"


def test_python_files_listed_as_uncompiled_are_zipped_without_bytecode(tmp_path: Path) -> None:
    entry = {"path": str(tmp_path / "pkg.zip"), "sources": SOURCES, "python": sys.executable}
    options = {"files": [], "programs": [{**entry, "uncompiled": ["pkg/ma*.py"]}]}
    program(tmp_path, SOURCES)

    first, second = run_module(options), run_module(options)

    assert (first["changed"], second["changed"]) == (True, False)
    with zipfile.ZipFile(tmp_path / "pkg.zip") as archive:
        tag = sys.implementation.cache_tag
        assert set(archive.namelist()) == {f"{tag}/pkg/__init__.pyc", "src/pkg/__init__.py", "src/pkg/main.py"}


def test_the_python_zip_archive_is_rebuilt_if_the_sources_or_the_interpreter_change(tmp_path: Path) -> None:
    program(tmp_path, SOURCES)
    changed = {"pkg/__init__.py": "", "pkg/main.py": "def answer():\n    return 43\n"}
    other = tmp_path / "python"
    other.write_text(f'#!/bin/sh\ncase $2 in *cache_tag*) echo cpython-26;; *) exec {sys.executable} "$@";; esac\n')
    other.chmod(0o755)
    archive = tmp_path / "program"

    program(archive, SOURCES)
    predicted = program(archive, changed, check=True)
    done = program(archive, changed)
    upgraded = program(archive, changed, python=str(other))

    assert (predicted["changed"], predicted["diff"]) == (True, done["diff"])
    (diff,) = done["diff"]
    assert diff["before"] != diff["after"]
    assert (diff["after_header"], diff["after"].count("\n")) == (f"{archive}/pkg.zip", 1)
    assert answer(archive, "src").startswith("43 ")
    assert upgraded["changed"] is True
    assert answer(archive, "cpython-26").startswith("43 ")
    assert program(archive, changed, python=str(other))["changed"] is False


def test_a_corrupt_zip_archive_of_python_code_is_rebuilt(tmp_path: Path) -> None:
    (tmp_path / "pkg.zip").write_bytes(b"PK\x03\x04 and then nothing")

    assert program(tmp_path, SOURCES)["changed"] is True
    assert answer(tmp_path, "src").startswith("42 ")


def interpreter(path: Path, script: str) -> files.Program:
    """Return a program without sources whose interpreter is the given shell script."""
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)
    return files.Program({}, str(path))


def test_an_interpreter_that_hangs_times_out_and_is_named_in_the_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_program, "_TIMEOUT", 0.2)
    hanging = interpreter(tmp_path / "python", "exec sleep 30")

    with pytest.raises(OSError, match=r"did not finish within 0\.2 s") as raised:
        hanging.parts()

    assert raised.value.filename == hanging.python


def test_the_interpreter_runs_in_the_c_locale_and_keeps_the_rest_of_the_environment(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LC_ALL", "de_DE.UTF-8")
    monkeypatch.setenv("KEPT", "kept")

    assert "C-kept/" in interpreter(tmp_path / "python", 'echo "$LC_ALL-$KEPT"').parts()


@pytest.mark.parametrize(
    ("options", "named"), [({"python": "/nowhere/python"}, "/nowhere/python"), ({"sources": {"x.py": "("}}, "x.py")]
)
def test_the_installed_zip_archive_is_kept_if_the_new_python_sources_cannot_be_compiled(
    tmp_path: Path, options: dict[str, Any], named: str
) -> None:
    program(tmp_path, SOURCES)

    result = program(tmp_path, **{"sources": {"y.py": ""}, **options})

    assert result["failed"] is True
    assert named in result["msg"]
    assert answer(tmp_path, "src").startswith("42 ")


@pytest.mark.parametrize("old", ['{"elector": "old-canary", "vips": 1}', "damaged old-canary", '["old-canary"]'])
def test_the_diff_of_a_json_file_omits_the_values_of_the_keys_in_hidden_keys(tmp_path: Path, old: str) -> None:
    path = tmp_path / "config.json"
    path.write_text(old)
    entry = {"path": str(path), "content": '{"elector": "new-canary", "vips": 2}\n', "mode": "0640"}

    (diff,) = run_module({"files": [{**entry, "hidden_keys": ["elector"]}]})["diff"]

    assert '"vips": 2' in diff["after"]
    assert "canary" not in str(diff)


@pytest.mark.parametrize("mode", ["0640", "0644", None])
def test_the_diff_hides_a_secret_that_an_earlier_version_left_world_readable(tmp_path: Path, mode: str | None) -> None:
    path = tmp_path / "checks.json"
    path.write_text('{"checks": [{"name": "db", "command": "/bin/ask -pold-canary"}]}')
    path.chmod(0o644)
    entry = {"path": str(path), "content": '{"checks": []}', "mode": mode, "hidden_keys": ["command"]}

    (diff,) = run_module({"files": [entry]} if mode else {"files": [], "absent": [str(path)]})["diff"]

    assert "canary" not in str(diff)
    assert ('"name": "db"' in diff["before"]) == bool(mode)


def test_a_file_gets_the_group_of_its_reader_once_that_user_exists(tmp_path: Path) -> None:
    # Only root may give a file to a foreign group.
    path, user = tmp_path / "checks.json", pwd.getpwuid(os.getuid() or pwd.getpwnam("nobody").pw_uid)

    def write(reader: str) -> bool:
        entry = {"path": str(path), "content": "{}", "mode": "0640", "reader": reader}
        return bool(run_module({"files": [entry]})["changed"])

    assert (write("no-such-user"), write("no-such-user")) == (True, False)
    write(user.pw_name)
    assert (path.stat().st_gid, write(user.pw_name)) == (user.pw_gid, False)
