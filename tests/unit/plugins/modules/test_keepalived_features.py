# SPDX-License-Identifier: GPL-3.0-or-later
"""The module keepalived_features with a stand-in for keepalived on the PATH."""

from __future__ import annotations

import os
import sys
from pathlib import Path

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.modules import keepalived_features

from tests.unit.plugins.modules.conftest import Run

KEYWORDS = ["down_timer_adverts", "timer_expired_backup"]
# A fake keepalived that knows only the keywords in `known`, and prints the messages of real releases.
KEEPALIVED = """#!{python}
import sys
if sys.argv[1] == "--version":
    sys.exit("{version}")
option, path = sys.argv[2].split("=")
assert (sys.argv[1], option) == ("--config-test", "--use-file")
for number, line in enumerate(open(path), 1):
    word = line.split()[0]
    if word not in {known!r} + ["vrrp_instance", "}}"]:
        print("({where}Line %d) Unknown keyword '%s'" % (number, word), file=sys.stderr)
print("(probe) the virtual router id must be set", file=sys.stderr)
sys.exit({status})
"""


@pytest.fixture
def path(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The only directory on the PATH, so that the module finds only a keepalived that a test installs there."""
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(AnsibleModule, "get_bin_path", find)
    return tmp_path


def find(_module: object, name: str) -> str | None:
    found = Path(os.environ["PATH"], name)
    return str(found) if found.exists() else None


def install(
    path: Path, *known: str, version: str = "Keepalived v2.2.7 (01/16,2022)", where: str = "", status: int = 5
) -> None:
    program = path / "keepalived"
    program.write_text(
        KEEPALIVED.format(python=sys.executable, version=version, known=list(known), where=where, status=status)
    )
    program.chmod(0o755)


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize(
    ("release", "known", "where", "status"),
    [
        ("v2.1.5 (07/13,2020)", [], "/tmp/keepalived.conf: ", 0),
        ("v2.2.7 (01/16,2022)", KEYWORDS[:1], "", 5),
        ("v2.3.3 (03/30,2025)", KEYWORDS, "/tmp/keepalived.conf: ", 5),
    ],
)
def test_the_version_and_the_supported_keywords_are_detected_for_each_release(
    path: Path, run: Run, release: str, known: list[str], where: str, status: int, check: bool
) -> None:
    install(path, *known, version=f"Keepalived {release}", where=where, status=status)

    answer = run(keepalived_features.main, check=check, keywords=KEYWORDS)

    assert (answer["changed"], answer["keywords"]) == (False, known)
    assert answer["version"] == release.split()[0].removeprefix("v")


@pytest.mark.usefixtures("path")
def test_a_node_without_keepalived_reports_no_version_and_no_keywords(run: Run) -> None:
    answer = run(keepalived_features.main, check=True, keywords=KEYWORDS)

    assert (answer["version"], answer["keywords"]) == (None, [])
    assert answer["msg"] == "keepalived is not installed"


def test_detection_fails_if_keepalived_accepts_even_a_nonexistent_keyword(path: Path, run: Run) -> None:
    install(path, *KEYWORDS, keepalived_features.NO_KEYWORD)

    answer = run(keepalived_features.main, keywords=KEYWORDS)

    assert "expected keepalived to call the keyword cloudvip_no_keyword unknown" in answer["msg"]
    assert "the virtual router id must be set" in answer["msg"]


def test_detection_fails_if_the_program_prints_no_keepalived_version(path: Path, run: Run) -> None:
    install(path, version="usage: keepalived FILE")

    assert "but it printed: usage: keepalived FILE" in run(keepalived_features.main, keywords=KEYWORDS)["msg"]


@pytest.mark.parametrize(
    ("manager", "printed", "release", "known"),
    [
        ("apt-cache", "Package: keepalived\nVersion: 1:2.1.5-0.2+deb11u1", "2.1.5", []),
        ("apt-cache", "Package: keepalived\nVersion: 1:2.2.3-1", "2.2.3", KEYWORDS[:1]),
        ("dnf", "Version: 2.10.0", "2.10.0", KEYWORDS),
        ("dnf", "Error: Failed to download metadata", None, []),
    ],
)
def test_check_mode_answers_for_the_release_that_a_run_would_install(
    path: Path, run: Run, manager: str, printed: str, release: str | None, known: list[str]
) -> None:
    (path / manager).write_text(f"#!/bin/sh\necho '{printed}'\n")
    (path / manager).chmod(0o755)
    introduced = dict(zip(KEYWORDS, ("2.2.3", "2.3.0"), strict=True))

    answer = run(keepalived_features.main, check=True, keywords=KEYWORDS, introduced=introduced)

    assert (answer["version"], answer["keywords"]) == (release, known)
